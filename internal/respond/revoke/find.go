package revoke

import (
	"cmp"
	"context"
	"errors"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/identity"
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
func (d *Driver) Find(ctx context.Context, cluster, key string) (Found, error) {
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
		made, _ := d.listOffspring(ctx, response.ListOffspring{Ref: response.Ref{Cluster: cluster}, Accessors: []string{accessor}})
		if found.Made = len(made.All); found.Made > 0 { // a token may be gone, and what was made with it lives on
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
