package recorder

import (
	"context"
	"errors"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/respond/ledger"
	"custom-vault/internal/respond/response"
)

// lossLookBack is how long before a seal lost alerts make its certificate incomplete: as long as an incident looks
// back.
const lossLookBack = time.Hour

// certifyWithin is how long after a seal it is certified: the daemon may have been stopped meanwhile.
const certifyWithin = 24 * time.Hour

// Certify signs for each cluster that was closed how that is known.
func (r *Recorder) Certify(ctx context.Context) error {
	if r.key.Public == "" {
		return nil
	}
	plans, err := r.store.Uncertified(ctx, time.Now().Add(-certifyWithin))
	if err != nil || len(plans) == 0 {
		return err
	}
	head, err := r.store.LedgerHead(ctx, r.key)
	if err != nil {
		return err
	}
	for _, plan := range plans {
		certificate, err := response.Certificate(plan, head)
		if err != nil {
			return err
		}
		if plan.Ended.After(r.started) { // else the reads may be from after an unseal
			certificate.LastRead = r.lastRead(plan.Cluster)
		}
		certificate.Incomplete = r.losses.Between(plan.Cluster, plan.Started.Add(-lossLookBack), plan.Ended)
		text, err := certificate.Sign(r.key)
		if errors.Is(err, ledger.ErrOpen) { // an earlier release has not kept when each node was proved
			continue
		}
		if err == nil {
			err = r.store.KeepCertificate(ctx, plan, text, time.Now())
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// NoteRead remembers the newest read of a secret at each cluster, for its certificate. The alert must come from a
// source of that cluster.
func (r *Recorder) NoteRead(cluster string, a *alert.Alert) {
	if a.Record == nil || !event.GivesSecret(a.Record) {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if at := escalation.EvidenceTime(a); at.After(r.lastReads[cluster].At) {
		r.lastReads[cluster] = ledger.CertifiedRead{At: at.UTC(), Alert: a.Key.String()}
	}
}

func (r *Recorder) lastRead(cluster string) ledger.CertifiedRead {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.lastReads[cluster]
}
