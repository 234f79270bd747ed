// Command brokenserve is enrich serve with one promise taken out, so that the torture can be seen to notice:
//
//	brokenserve dedupe|bookmark|torn|fence|keys serve --config FILE
//
// It runs the product's daemon on a wrapped store or source. With the way alone it only checks that there is such a
// one.
package main

import (
	"context"
	"crypto/rand"
	"database/sql"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/signal"
	"slices"
	"syscall"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/daemon"
	"custom-vault/internal/domain/alert"
	"custom-vault/internal/pipeline"
	"custom-vault/internal/platform/process"
	"custom-vault/internal/store"
	"custom-vault/internal/wazuh/source"
)

func main() {
	if err := run(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "brokenserve:", err)
		os.Exit(1)
	}
}

func run(args []string) error {
	ways := map[string]daemon.Seams{"dedupe": withoutDedupe(), "bookmark": withEarlyCursor(), "torn": withJournalAlone(),
		"fence": withoutFence(), "keys": withoutKeys()}
	seams, ok := ways[append(args, "")[0]]
	if !ok {
		return fmt.Errorf("the ways to break the product are %s", slices.Sorted(maps.Keys(ways)))
	}
	if len(args) == 1 {
		return nil
	}
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, os.Interrupt)
	defer stop()
	reload := make(chan os.Signal, 1)
	signal.Notify(reload, syscall.SIGHUP)
	path := args[len(args)-1]
	load := func() (config.Config, error) { return config.Load(path) }
	return daemon.Serve(ctx, reload, daemon.Options{
		Load: load, ConfigPath: path, Version: "broken", Stderr: os.Stderr, Seams: seams, Manager: process.SystemdAt(os.Getenv("NOTIFY_SOCKET")),
	})
}

// withoutFence lets a leader write, and its orders last, whatever has become of its lease.
func withoutFence() daemon.Seams {
	return daemon.Seams{Engine: func(e store.Engine) store.Engine { return unfenced{e} }}
}

type unfenced struct{ store.Engine }

func (unfenced) Check() error { return nil }

func (u unfenced) Fence(ctx context.Context, tx *sql.Tx) error {
	if err := u.Engine.Fence(ctx, tx); !errors.Is(err, store.ErrTakenOver) {
		return err
	}
	return nil
}

func (u unfenced) Lease() store.Lease { return store.Lease{Fence: u.Engine.Lease().Fence} }

// withoutKeys takes each copy of an alert for a new one.
func withoutKeys() daemon.Seams {
	return daemon.Seams{Sources: editing(func(_ context.Context, b *source.Batch) {
		for _, a := range b.Alerts {
			a.Key = alert.KeyOf([]byte(rand.Text()))
		}
	})}
}

// withoutDedupe knows no alert from before, and publishes an event again that the outbox has already.
func withoutDedupe() daemon.Seams {
	return daemon.Seams{Store: func(s pipeline.Store) pipeline.Store { return forgetful{s} }}
}

type forgetful struct{ pipeline.Store }

func (forgetful) Known(context.Context, []*alert.Alert) (map[alert.Key]bool, error) {
	return make(map[alert.Key]bool), nil
}

func (f forgetful) Commit(ctx context.Context, c store.Commit) error {
	c.Events = slices.Clone(c.Events)
	alerts := make([]*alert.Alert, len(c.Alerts))
	for i := range c.Alerts {
		alerts[i] = &alert.Alert{Key: c.Alerts[i].Key, Timestamp: c.Alerts[i].At}
	}
	known, err := f.Store.Known(ctx, alerts)
	if err != nil {
		return err
	}
	for i := range c.Events {
		if known[c.Events[i].Alert] {
			c.Events[i].Alert, c.Events[i].EventID = alert.Key{}, rand.Text() // the id in its body stays
		}
	}
	return f.Store.Commit(ctx, c)
}

// withEarlyCursor commits a cursor as soon as its batch is read, and what the batch led to a moment later.
func withEarlyCursor() daemon.Seams {
	late := new(lateStore)
	return daemon.Seams{
		Store: func(s pipeline.Store) pipeline.Store { late.Store = s; return late },
		Sources: editing(func(ctx context.Context, b *source.Batch) {
			if b.Cursor != "" { // on a full disk the cursor of the next batch follows
				_ = late.Store.Commit(ctx, store.Commit{At: time.Now(), Bookmarks: map[string]string{b.Source: string(b.Cursor)}})
			}
		}),
	}
}

type lateStore struct{ pipeline.Store }

func (l *lateStore) Commit(ctx context.Context, c store.Commit) error {
	time.Sleep(200 * time.Millisecond) // longer than the sources are apart, so that one kill loses an alert in both
	c.Bookmarks = nil
	return l.Store.Commit(ctx, c)
}

// withJournalAlone reads alerts.json only for our own events, so that nothing makes up for a hook that is killed.
func withJournalAlone() daemon.Seams {
	return daemon.Seams{Sources: editing(func(_ context.Context, b *source.Batch) {
		if b.Source == source.Alerts {
			b.Alerts = slices.DeleteFunc(b.Alerts, func(a *alert.Alert) bool { return a.Kind != alert.KindOwn })
		}
	})}
}

// editing wraps sources so that edit sees each batch before the pipeline does.
func editing(edit func(context.Context, *source.Batch)) func([]source.Source) []source.Source {
	return func(sources []source.Source) []source.Source {
		for i, s := range sources {
			sources[i] = edited{s, edit}
		}
		return sources
	}
}

type edited struct {
	source.Source
	edit func(context.Context, *source.Batch)
}

func (e edited) Next(ctx context.Context) (source.Batch, error) {
	batch, err := e.Source.Next(ctx)
	if err == nil {
		e.edit(ctx, &batch)
	}
	return batch, err
}
