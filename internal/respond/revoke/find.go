package revoke

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/domain/lineage"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/vault/vaultcluster"
)

// ErrSpared says that custom-vault must not take somebody's access away.
var ErrSpared = errors.New("custom-vault does not touch this one")

// Found is whose access a person wants to take away.
type Found struct {
	Action escalation.Action // revoke for a token, disable for an entity
	Who    identity.Identity
	Made   int // credentials that are known to have been made with the token, or by the entity

	hash     string // of the accessor, as the audit log has it
	unhashed bool   // Vault did not tell that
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
	d.countMade(ctx, cluster, &found)
	if found.Made > 0 { // a token may be gone, and what was made with it lives on
		err = nil
	}
	return found, err
}

// countMade asks the log under each name that it may have for the token, and keeps the hash under which it has most.
func (d *Driver) countMade(ctx context.Context, cluster string, found *Found) {
	s := lineage.Suspicion{Cluster: cluster, Scope: lineage.Everything}
	hashes := []string{found.Who.AccessorHash}
	if found.Action == escalation.Disable {
		s.Entity = found.Whom().Entity
	} else if found.Who.AccessorHash == "" {
		more, err := d.Clusters[cluster].Hashes(ctx, found.Who.Accessor)
		hashes, found.unhashed = append(hashes, more...), err != nil
	}
	for _, hash := range hashes {
		s.Token = slices.DeleteFunc([]string{found.Who.Accessor, hash}, func(a string) bool { return a == "" })
		part, _ := d.Trace(ctx, s) // a person needs no store
		made := slices.DeleteFunc(part.Members, func(m lineage.Member) bool { return slices.Contains(s.Token, m.Child) })
		if len(made) > found.Made || found.hash == "" {
			found.Made, found.hash = len(made), hash
		}
	}
}

// Whom is whom a response to it is about.
func (f Found) Whom() response.Whom {
	whom := WhomOf(f.Who)
	whom.AccessorHash, whom.Unhashed = cmp.Or(whom.AccessorHash, f.hash), f.unhashed
	return whom
}

// WhomOf is whose access a response takes away that is about somebody.
func WhomOf(who identity.Identity) response.Whom {
	whom := response.Whom{Accessor: who.Accessor, AccessorHash: who.AccessorHash}
	if who.Entity != nil {
		whom.Entity, whom.Namespace = who.Entity.ID, who.Token.Namespace
	}
	return whom
}
