package console

import (
	"context"
	"errors"
	"net/http"
	"testing"
)

func TestTheConsoleSaysThatTheDatabaseIsDown(t *testing.T) {
	t.Parallel()
	w := newWorld(t, folder(t), approver("ann", ""))
	ann := w.invited("ann")
	ann.ok(ann.get("/healthz"))
	must(t, w.store.Close())
	w.Ping = func(context.Context) error { return errors.New("connection refused") }
	for _, path := range []string{"/healthz", "/", "/incidents"} {
		if answer := ann.get(path); answer.Code != http.StatusServiceUnavailable {
			t.Errorf("%s: %d\n%s", path, answer.Code, answer.Body)
		}
	}
}
