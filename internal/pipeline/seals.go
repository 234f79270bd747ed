package pipeline

import (
	"context"
	"slices"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/domain/observe"
	"custom-vault/internal/vault/sealwatch"
)

// recordSeals hands on what a batch says of sealing, before anything of the batch is decided: an alert may stand before
// the lines that tell what became of it.
func (p *Pipeline) recordSeals(ctx context.Context, batch []Identified) error {
	if p.deps.Seals == nil {
		return nil
	}
	var seals []sealwatch.Seal
	for _, in := range batch {
		if witness, at := in.sealing(); witness != "" && in.Cluster != "" && !in.Foreign() {
			seals = append(seals, sealwatch.Seal{Cluster: in.Cluster, Agent: in.Alert.Agent.ID, Witness: witness, At: at})
		}
	}
	return p.deps.Seals.RecordSeals(ctx, seals...)
}

// sealing says who tells of a sealing in this alert, and when it was; an empty witness: it is about something else.
func (in *Identified) sealing() (sealwatch.Witness, time.Time) {
	a := in.Alert
	switch {
	case a.Operational != nil:
		if slices.Contains([]string{"marked as sealed", "vault is sealed"}, a.Operational.Message) {
			return sealwatch.ServerLog, a.Timestamp
		}
	case a.Record == nil || a.Record.Cut || a.Record.Path != "sys/seal" || a.Record.Namespace != "" || a.Record.Operation != "update" || !a.Record.HasAuth:
	case slices.Contains(a.Record.Auth.Policies, "root"):
		return sealwatch.Request, a.Record.Time
	case in.Identity.Reach == nil: // the record is the same if it was refused
		return sealwatch.Attempt, a.Record.Time
	case in.Identity.Reach.Has(identity.PowerSeal) || in.Identity.Reach.Has(identity.PowerRoot):
		return sealwatch.Request, a.Record.Time
	}
	return "", time.Time{}
}

// closure is the last time at which the whole cluster is known to have been sealed: by a plan of ours, or otherwise.
func (p *Pipeline) closure(cluster string, planned time.Time) escalation.Closure {
	var standing sealwatch.Status
	if p.deps.Seals != nil {
		standing = p.deps.Seals.Status(cluster)
	}
	// A seal that is dated ahead was made before the clock was set back. It would cover all that happens until then.
	latest := p.deps.Now().Add(observe.Ahead)
	if planned.After(latest) {
		planned = time.Time{}
	}
	if standing.Closed.After(latest) {
		standing.Closed, standing.Why = time.Time{}, ""
	}
	closure := escalation.Closure{At: standing.Closed, Why: standing.Why, Open: standing.Open, Since: standing.Since}
	if planned.After(closure.At) {
		closure.At, closure.Why = planned, "by custom-vault"
	}
	return closure
}
