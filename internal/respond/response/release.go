package response

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"custom-vault/internal/domain/event"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/respond/ledger"
)

// Release is the end of the watch over a sealed cluster. It takes effect when its entries are in the ledger.
type Release struct {
	Text    string
	Refused bool // the text says why
	Entries []ledger.Entry
	Events  []event.Message
}

// Release prepares the end of the watch over a cluster, in a person's name. of is the incident or the plan that the
// seal belongs to. A seal by hand has no incident, so any incident of its cluster releases it.
func (r *Responder) Release(ctx context.Context, cluster, of, by string) (release Release, err error) {
	lanes, err := r.Store.Lanes(ctx)
	if err != nil {
		return release, err
	}
	if slices.Contains(lanes, SealsOf(cluster)) {
		return Release{Refused: true, Text: "custom-vault is sealing Vault cluster " + cluster + " now: wait until that has ended, or run enrich halt"}, nil
	}
	watched, err := r.Store.ClosedPlans(ctx, r.Now().Add(-closedFor))
	if err != nil {
		return release, err
	}
	named, other := false, ""
	for _, kept := range slices.DeleteFunc(watched, func(p Plan) bool { return p.Cluster != cluster }) {
		plan, _ := r.activePlanOf(kept) // a plan that cannot be read is released, too
		incident := plan.Work.Trigger.Incident
		named, other = named || of == kept.ID || of == incident || incident == "", cmp.Or(other, incident)
		said := fmt.Sprintf("%s has released Vault cluster %s: custom-vault does not watch its seal any more.", display.Line(by, 100), cluster)
		event, err := r.eventOf(plan, stateReleased, nil, "", said, "let the key holders unseal it when the attacker is stopped")
		if err != nil {
			return release, err
		}
		entry := plan.Work.Trigger.entry(kept.Action, cluster, r.Now())
		entry.Kind, entry.ID, entry.Act, entry.By, entry.Text = ledger.Released, "released "+kept.ID, "", by, said // ClosedPlans goes by the id
		release.Entries, release.Events = append(release.Entries, entry), append(release.Events, event)
	}
	if !named && other != "" {
		return Release{Refused: true, Text: fmt.Sprintf("Vault cluster %s was sealed because of another incident: enrich release %s", cluster, other)}, nil
	}
	release.Text = "custom-vault watches no seal of Vault cluster " + cluster + " any more. Only the key holders unseal it"
	return release, nil
}
