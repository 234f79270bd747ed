package probe

import (
	"context"

	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/store/engines"
)

// reportOwnSeal adds that custom-vault has sealed nodes of the cluster, if so: by the word of the daemon, or else by
// the last plan in its store. Without either nothing is known of a seal.
func (v *vault) reportOwnSeal(ctx context.Context, r *catalog.Report) bool {
	name := v.cluster.Name
	for _, f := range v.status.Faults {
		if f.Code == catalog.SealedByUs && f.Of == name {
			r.Add(f.Code, name, "%s", f.Text).Since = f.Since
			return true
		}
	}
	kept, err := engines.OpenReader(ctx, v.Config.Store)
	if err != nil {
		return false
	}
	defer func() { _ = kept.Close() }() // it was only read
	plan, ok, err := kept.LastSeal(ctx, name)
	if err != nil || !ok || !plan.Reopened.IsZero() {
		return false
	}
	if plan.State == response.PlanClosed {
		response.OutcomeOf(plan).Report(r)
	} else if plan.State == response.PlanRunning || r.Recent(plan.Ended) {
		r.Add(catalog.SealedByUs, name, "custom-vault has sent the seal command to the nodes of Vault cluster %s (plan %s)",
			name, plan.ID).Since = plan.Started
	}
	return r.Has(catalog.SealedByUs, name)
}
