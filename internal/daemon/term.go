package daemon

import (
	"context"
	"errors"
	"net/http"
	"os"
	"time"

	"custom-vault/internal/daemon/api"
	"custom-vault/internal/daemon/managers"
	"custom-vault/internal/daemon/service"
	"custom-vault/internal/pipeline"
)

// What differs for a daemon that leads several managers: see package managers.

// serveAmongOthers makes a daemon for each term of this manager.
func serveAmongOthers(ctx context.Context, reload <-chan os.Signal, o Options) error {
	return managers.Serve(ctx, reload, managers.Options{
		Load: o.Load, ConfigPath: o.ConfigPath, Version: o.Version, Since: o.Since, Systemd: o.Manager, FeedEvery: o.FeedEvery,
		Stderr: o.Stderr, Engine: o.Seams.Engine,
		Lead: func(ctx context.Context, t *managers.Term) (managers.Leader, error) {
			leading := o
			leading.Load, leading.term = t.Load, t
			return New(ctx, leading)
		},
	})
}

// controlHandler answers at the control socket.
func (d *Daemon) controlHandler() http.Handler {
	handler := api.Handler(d.service, d.auth.Authenticate)
	if d.term != nil {
		return api.Unless(d.term.Failing, handler)
	}
	return handler
}

// useTerm has the pipeline keep its memory where the next leader finds it.
func (inst *instance) useTerm(deps *pipeline.Deps) {
	if inst.term != nil {
		deps.OnCheckpoint, deps.Withheld = inst.term.Trim, inst.term.Withheld
	}
}

func (inst *instance) sharedHalt() service.SharedHalt {
	if inst.term == nil {
		return nil
	}
	return inst.term
}

// runStore ends when the store is this daemon's no longer.
func (inst *instance) runStore(ctx context.Context) error {
	if inst.term == nil {
		return inst.runStoreMark(ctx)
	}
	return inst.term.Run(ctx, managers.Duties{
		Service: inst.service,
		Adopt: func(ctx context.Context, spool []byte) error {
			return inst.responder.Adopt(ctx, spool, inst.store.Issued)
		},
	})
}

func (inst *instance) mayAct() error {
	if inst.store.Lease().Over(time.Now()) {
		return errors.New("another manager may have taken over")
	}
	return inst.store.Check()
}

// databaseError says why the shared database does not answer; nil: it does, or there is none.
func (s *sharedState) databaseError() error {
	if s.term == nil {
		return nil
	}
	return s.term.Unavailable()
}

// pingDatabase is databaseError as of now.
func (s *sharedState) pingDatabase(ctx context.Context) error {
	if s.term == nil {
		return nil
	}
	return s.term.Ping(ctx)
}
