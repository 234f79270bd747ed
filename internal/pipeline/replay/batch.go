package replay

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/platform/wait"
	"custom-vault/internal/store"
	"custom-vault/internal/store/grounds"
	"custom-vault/internal/wazuh/recorded"
)

// Kept is what a daemon has kept of the alerts that it has handled.
type Kept interface {
	Kept(ctx context.Context, keys []alert.Key) (map[alert.Key]store.Alert, error)
}

// Lines gives recorded lines in their order, at most so many at a time; none: there are no more.
type Lines interface {
	Next(most int) ([]recorded.Line, error)
}

// Alerts are parsed some at a time, while those before are decided on.
const atOnce = 512

// batch is alerts in their order, with what the daemon knows of them.
type batch struct {
	alerts []*alert.Alert
	known  map[alert.Key]*known
	faults []recorded.Fault // lines that are no alerts
}

// known is an alert that the daemon has handled.
type known struct {
	store.Alert
	who  *identity.Identity
	went *grounds.Grounds // by which it was decided; nil: an earlier release did not keep them
}

func (b *batch) whoActed(a *alert.Alert) (identity.Identity, bool) {
	if known := b.known[a.Key]; known != nil && known.who != nil {
		return *known.who, true
	}
	return identity.Identity{}, false
}

func (b *batch) recall(key alert.Key) (grounds.Grounds, bool) {
	if known := b.known[key]; known != nil && known.went != nil {
		return *known.went, true
	}
	return grounds.Grounds{}, false
}

// next reads and parses some lines, and asks the daemon's store about them; ok is false where there are no more.
func (t Trial) next(ctx context.Context, lines Lines) (b batch, ok bool, err error) {
	some, err := lines.Next(atOnce)
	if err != nil || len(some) == 0 {
		return batch{}, false, err
	}
	b = parse(some)
	return b, true, t.recall(ctx, &b)
}

// parse reads lines as alerts. What is not ours is left out.
func parse(lines []recorded.Line) batch {
	alerts, errs := make([]*alert.Alert, len(lines)), make([]error, len(lines))
	wait.All(len(lines), func(i int) { alerts[i], errs[i] = alert.Parse(lines[i].Text) })
	var next batch
	for i, a := range alerts {
		switch {
		case errs[i] == nil:
			next.alerts = append(next.alerts, a)
		case !errors.Is(errs[i], alert.ErrNotVault):
			next.faults = append(next.faults, lines[i].Fault(errs[i]))
		}
	}
	return next
}

// recall takes from the store who acted and what was known then, and leaves out what the daemon did itself. What the
// store does not know any more the record tells.
func (t Trial) recall(ctx context.Context, b *batch) error {
	if t.Kept == nil {
		return nil
	}
	keys := make([]alert.Key, len(b.alerts))
	for i, a := range b.alerts {
		keys[i] = a.Key
	}
	kept, err := t.Kept.Kept(ctx, keys)
	if err != nil {
		return err
	}
	b.alerts = slices.DeleteFunc(b.alerts, func(a *alert.Alert) bool { return kept[a.Key].Outcome == "own" })
	rows := make([]*known, 0, len(kept))
	b.known = make(map[alert.Key]*known, len(kept))
	for key, row := range kept {
		rows = append(rows, &known{Alert: row})
		b.known[key] = rows[len(rows)-1]
	}
	errs := make([]error, len(rows))
	wait.All(len(rows), func(i int) { errs[i] = rows[i].read() })
	return cmp.Or(errs...)
}

func (k *known) read() error {
	if k.Identity == "" {
		return nil
	}
	k.who = new(identity.Identity)
	if err := json.Unmarshal([]byte(k.Identity), k.who); err != nil {
		return fmt.Errorf("read who acted in alert %s from the store: %w", k.AlertID, err)
	}
	if len(k.Grounds) == 0 {
		return nil
	}
	went, err := grounds.Read(k.Grounds, k.Key, *k.who)
	k.went = &went
	if err != nil {
		return fmt.Errorf("alert %s: %w", k.AlertID, err)
	}
	return nil
}
