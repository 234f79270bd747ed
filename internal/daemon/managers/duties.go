package managers

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"time"

	"golang.org/x/sync/errgroup"

	"custom-vault/internal/daemon/api"
	"custom-vault/internal/daemon/service"
	"custom-vault/internal/platform/wait"
	"custom-vault/internal/respond/responder"
	"custom-vault/internal/store/postgres"
)

const (
	callsEvery  = 100 * time.Millisecond
	callsAtOnce = 16
)

// Duties are the parts of the daemon that answer the other managers.
type Duties struct {
	Service *service.Service
	Adopt   func(ctx context.Context, spool []byte) error // responder.Responder.Adopt
}

// Run answers the other managers until ctx ends, which is no error, or the term does.
func (t *Term) Run(ctx context.Context, d Duties) error {
	running, ctx := errgroup.WithContext(ctx)
	running.Go(func() error {
		for wait.For(ctx, callsEvery) {
			if err := t.Over(); err != nil {
				return err
			}
		}
		return nil
	})
	running.Go(func() error { t.adoptSharedSpools(ctx, d); return nil })
	running.Go(func() error { t.answerCalls(ctx, d); return nil })
	running.Go(func() error {
		wait.Every(ctx, syncEvery, func(time.Time) { _, _ = t.readRequests(ctx), t.storeTokens(ctx) }) // the monitor reports the store
		return nil
	})
	return running.Wait()
}

func (t *Term) answerCalls(ctx context.Context, d Duties) {
	var answering errgroup.Group
	answering.SetLimit(callsAtOnce)
	wait.Every(ctx, callsEvery, func(time.Time) {
		taking, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Second) // a call that is taken must be answered
		defer cancel()
		calls, _ := t.db.TakeCalls(taking, t.store.Lease().Fence, callsAtOnce) // the monitor reports the store
		for _, c := range calls {
			answering.Go(func() error { t.answer(ctx, c, d); return nil })
		}
	})
	_ = answering.Wait() // the functions return nil
}

func (t *Term) answer(ctx context.Context, c postgres.Call, d Duties) {
	serving, cancel := context.WithTimeout(ctx, callTime)
	defer cancel()
	text, _ := json.Marshal(d.serve(serving, c.Request)) // a number and bytes cannot fail
	answering, cancel := context.WithTimeout(context.WithoutCancel(ctx), 2*time.Second)
	defer cancel()
	if err := t.db.Answer(answering, c.ID, text); err != nil {
		t.log.WithError(err).Warn("managers: a command was carried out, and its manager could not be told")
	}
}

func (d Duties) serve(ctx context.Context, request []byte) api.Reply {
	var c call
	err := json.Unmarshal(request, &c)
	switch {
	case err == nil && c.V != callVersion:
		err = fmt.Errorf("the call has version %d, which the leading manager's release cannot read", c.V)
	case err == nil && c.Request != nil:
		return c.Request.Serve(ctx, func() *service.Service { return d.Service })
	case err == nil:
		if err = d.Adopt(ctx, c.Spool); err != nil && !errors.Is(err, responder.ErrSpool) {
			return api.Reply{Status: http.StatusServiceUnavailable, Body: []byte(err.Error())}
		}
	}
	if err != nil {
		return api.Reply{Status: http.StatusBadRequest, Body: []byte(err.Error())}
	}
	return api.Reply{Status: http.StatusOK}
}
