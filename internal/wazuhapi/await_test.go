package wazuhapi

import (
	"net"
	"testing"
	"time"
)

func TestAnAPIThatStartsLateIsAwaited(t *testing.T) {
	first, err := net.Listen("tcp", "127.0.0.77:0") // an address on which no other test takes the port
	if err != nil {
		t.Fatal(err)
	}
	address := first.Addr().String()
	first.Close()
	if AwaitListening(t.Context(), "https://"+address, time.Now().Add(50*time.Millisecond)) {
		t.Error("nobody listens yet")
	}
	time.AfterFunc(300*time.Millisecond, func() {
		if late, err := net.Listen("tcp", address); err == nil {
			defer late.Close()
			<-t.Context().Done()
		}
	})
	if !AwaitListening(t.Context(), "https://"+address, time.Now().Add(time.Minute)) {
		t.Error("it did not wait")
	}
}
