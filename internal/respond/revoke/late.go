package revoke

import (
	"context"
	"encoding/json"
	"errors"
	"time"

	"custom-vault/internal/respond/response"
	"custom-vault/internal/vault/vaultcluster"
)

// lateFor is how long after a revocation it is looked for orphans that the audit log tells of late: whoever expects to
// lose a token makes others right before, and a line takes its time through an agent.
const lateFor = 10 * time.Minute

// revokeLateOrphans has a revocation repeated if something lives on that was made with the token, and that was not
// known then.
func (d *Desk) revokeLateOrphans(ctx context.Context) error {
	plans, err := d.Store.Revocations(ctx, d.Now().Add(-lateFor))
	if len(plans) == 0 {
		clear(d.checked)
	}
	for _, plan := range plans {
		alive, failed := d.livesOn(ctx, plan)
		if failed == nil && alive {
			failed = d.Again(ctx, plan)
		}
		err = errors.Join(err, failed)
	}
	return err
}

// livesOn says whether a token lives on that a plan did not know, and looks at each but once.
func (d *Desk) livesOn(ctx context.Context, plan response.Plan) (alive bool, err error) {
	var work response.Work
	c, err := d.cluster(plan.Cluster)
	if err != nil || json.Unmarshal([]byte(plan.Detail), &work) != nil || work.Acted == nil {
		return false, nil // there is no way to revoke it, or nothing to go by
	}
	tokens := tokensOf(*work.Acted)
	if len(tokens) == 0 {
		return false, nil
	}
	then := &revoking{Desk: d, cluster: c, task: response.Task{Cluster: plan.Cluster}, accessors: tokens[:1], now: *work.Acted}
	if why, err := then.findOffspring(ctx, work.Trigger.Whom.AccessorHash); err != nil || why != "" {
		return false, err
	}
	for _, child := range then.accessors[1:] {
		key := plan.ID + " " + child
		if then.known(aToken+child) || d.checked[key] {
			continue
		}
		who, err := c.Who(ctx, child)
		if err != nil && !errors.Is(err, vaultcluster.ErrGone) && !errors.Is(err, vaultcluster.ErrUnknown) {
			return false, err // it is looked at again
		}
		d.checked[key] = true
		alive = alive || err == nil && madeByToken(who) && c.Spares(who) == ""
	}
	return alive, nil
}
