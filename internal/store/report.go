package store

import (
	"context"
	"time"

	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/domain/event"
)

// Report adds the faults that the store's rows show, and returns the backlog that it has read for that.
func (s *Store) Report(ctx context.Context, r *catalog.Report) (Backlog, error) {
	backlog, err := s.Backlog(ctx)
	if err != nil {
		return backlog, err
	}
	backlog.Report(r)
	if err := s.reportQuarantine(ctx, r); err != nil {
		return backlog, err
	}
	events, err := s.LastEvents(ctx, r.Now.Add(-catalog.Recently))
	for _, e := range events {
		e.Report(r)
	}
	return backlog, err
}

// Report adds the responses that wait or run.
func (b Backlog) Report(r *catalog.Report) {
	if old := b.OldestWaiting; b.Waiting > 0 && r.Now.Sub(old) > time.Minute {
		r.Add(catalog.IntentsWaiting, "", "a response was decided and has not begun for %s (waiting: %d)", r.Age(old), b.Waiting).Since = old
	}
	if old := b.OldestAsked; b.Asked > 0 {
		r.Add(catalog.ApprovalWaiting, "", "an approval has been pending for %s (waiting: %d)",
			r.Age(old), b.Asked).Since = old
	}
	if b.Running > 0 {
		r.Add(catalog.PlanRunning, "", "a response has been under way for %s", r.Age(b.OldestRunning)).Since = b.OldestRunning
	}
}

// Report adds the fault that an event stands for during a day. Other kinds are no fault, or a component reports them.
func (e LastEvent) Report(r *catalog.Report) {
	if !r.Recent(e.At) {
		return
	}
	switch at := catalog.Stamp(e.At); e.Kind {
	case string(event.KindGap):
		r.Add(catalog.AlertsLost, e.Cluster, "alerts were lost at %s", at).Since = e.At
	case string(event.KindStore):
		r.Add(catalog.StoreReplaced, "", "the store was lost or is an old copy (found at %s); no alert from before leads to a response",
			at).Since = e.At
	case string(event.KindIntruder):
		r.Add(catalog.Intruder, e.Cluster, "a Vault token that belongs to custom-vault was used by another client, at cluster "+
			"%s (found at %s)",
			e.Cluster, at).Since = e.At
	case string(event.KindOtherManager):
		r.Add(catalog.OtherManager, e.Cluster, "another manager sent commands to agents of cluster %s (found at %s)", e.Cluster, at).Since = e.At
	case string(event.KindForeignSource):
		r.Add(catalog.ForeignSource, e.Cluster,
			"lines that look like Vault's came from a place that is not in clusters[].sources, last reported at %s", at).Since = e.At
	}
}
