package console

import (
	"context"
	"net"
	"net/http"
	"sync"
	"testing"
)

func TestATakenAddressIsAFaultUntilItIsFree(t *testing.T) {
	t.Parallel()
	other, err := net.Listen("tcp", "127.0.0.29:0") // no outgoing connection takes a port of this address meanwhile
	must(t, err)
	w := newWorld(t, folder(t))
	w.deps.Config.Console.Listen, w.deps.Config.Console.Proxies = other.Addr().String(), []string{"127.0.0.0/8"}
	w.reload(w.Memory)
	ctx, end := context.WithCancel(t.Context())
	told := make(chan error, 100)
	var running sync.WaitGroup
	running.Go(func() { w.Run(ctx, func(err error) { told <- err }) })
	defer running.Wait()
	defer end()
	if <-told == nil {
		t.Fatal("no fault")
	}
	for other.Close(); <-told != nil; {
	}
	r, err := http.NewRequest("GET", "http://"+other.Addr().String()+"/healthz", nil)
	must(t, err)
	r.Header.Set("X-Forwarded-Proto", "https")
	answer, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(r)
	must(t, err)
	if answer.Body.Close(); answer.StatusCode != http.StatusOK {
		t.Error(answer.Status)
	}
}
