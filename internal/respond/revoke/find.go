package revoke

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"strings"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/domain/observe"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/vault/vaultcluster"
)

// ErrSpared says that custom-vault must not take somebody's access away.
var ErrSpared = errors.New("custom-vault does not touch this one")

// Found is whose access a person wants to take away.
type Found struct {
	Action escalation.Action // revoke for a token, disable for an entity
	Who    identity.Identity
	Made   int // tokens and leases that are known to have been made with the token
}

// Find looks up whose access a person means, who has given an accessor or the id of an entity. The error says why it
// cannot be taken away.
func (d *Desk) Find(ctx context.Context, cluster, key string) (Found, error) {
	c, err := d.cluster(cluster)
	if err != nil {
		return Found{}, err
	}
	who, err := c.Who(ctx, key)
	found := Found{Action: escalation.Revoke, Who: who}
	accessor := cmp.Or(who.Accessor, who.AccessorHash)
	if accessor == "" {
		found.Action = escalation.Disable
	}
	gone := errors.Is(err, vaultcluster.ErrGone)
	if err != nil && !gone {
		return found, err
	}
	if why := c.Spares(who); why != "" {
		return found, errors.Join(ErrSpared, errors.New(why))
	}
	if found.Action == escalation.Revoke {
		made, failed := d.Store.OffspringOf(ctx, cluster, accessor)
		if failed != nil {
			return found, failed
		}
		if found.Made = len(made); found.Made > 0 { // a token may be gone, and what was made with it lives on
			err = nil
		}
	}
	return found, err
}

// Whom is whom a response to it is about.
func (f Found) Whom() response.Whom { return WhomOf(f.Who) }

// WhomOf is whose access a response takes away that is about somebody.
func WhomOf(who identity.Identity) response.Whom {
	whom := response.Whom{Accessor: who.Accessor, AccessorHash: who.AccessorHash}
	if who.Entity != nil {
		whom.Entity, whom.Namespace = who.Entity.ID, who.Token.Namespace
	}
	return whom
}

// Remembered are the tokens that earlier processes have revoked, by their plans, the oldest first.
func Remembered(plans []response.Plan) (all []observe.Revocation) {
	for _, plan := range plans {
		var work response.Work
		if err := json.Unmarshal([]byte(plan.Detail), &work); err != nil || work.Acted == nil {
			continue // it was reported when the plan was to go on
		}
		trigger := work.Trigger
		revoked := observe.Revocation{Cluster: plan.Cluster, Subject: trigger.Subject, From: trigger.From, At: plan.Ended, Failed: plan.State != response.PlanClosed}
		if revoked.Accessors = tokensOf(*work.Acted); len(revoked.Accessors) > 0 {
			all = observe.Revocations(all, revoked)
		}
	}
	return all
}

// tokensOf are the accessors of the tokens that a revocation has acted on; first that of the one that it was about.
func tokensOf(acted response.Progress) (accessors []string) {
	for _, thing := range acted.Things {
		if accessor, ok := strings.CutPrefix(thing.Name, aToken); ok {
			accessors = append(accessors, accessor)
		}
	}
	return accessors
}
