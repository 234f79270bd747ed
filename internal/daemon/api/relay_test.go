package api

import (
	"context"
	"errors"
	"testing"

	"custom-vault/internal/daemon/service"
	"custom-vault/internal/domain/access"
)

func TestALeakedValueIsNeverRelayedThroughTheDatabase(t *testing.T) {
	t.Parallel()
	relay := Relay(func(context.Context, Relayed) (Reply, error) {
		t.Error("the request is relayed")
		return Reply{}, ErrNoLeader
	})
	client := relay.Client(access.Principal{Rights: []access.Right{access.Secrets}})
	if _, err := Leak.Call(t.Context(), client, service.Leaked{Value: "hunter2"}); !errors.Is(err, service.ErrHeld) {
		t.Error(err)
	}
}
