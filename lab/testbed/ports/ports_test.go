package ports

import (
	"context"
	"fmt"
	"os/exec"
	"sync"
	"testing"
)

func TestAPortStaysReservedWhileItsServerIsDown(t *testing.T) {
	port, err := Free()
	if err != nil {
		t.Fatal(err)
	}
	if err := Probe(port); err != nil {
		t.Errorf("its server cannot listen: %v", err)
	}
	if Claim(port) == nil {
		t.Error("the port was given out twice")
	}
}

func TestAServerListensWhileChildProcessesAreStarted(t *testing.T) {
	var children sync.WaitGroup
	defer children.Wait()
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	children.Go(func() {
		for ctx.Err() == nil {
			_ = exec.CommandContext(ctx, "true").Run()
		}
	})
	port, err := Free()
	if err != nil {
		t.Fatal(err)
	}
	for range 2000 {
		listener, err := Listen(fmt.Sprint("127.0.0.1:", port))
		if err != nil {
			t.Fatal(err)
		}
		_ = listener.Close()
	}
}
