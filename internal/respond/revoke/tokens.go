package revoke

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/vault/vaultclient"
	"custom-vault/internal/vault/vaultcluster"
)

// maxOffspring bounds what one revocation follows. Beyond it the newest are taken, and the rest is named as left.
const maxOffspring = 20_000

// listOffspring follows the audit log from some tokens, and those of an entity, through all generations.
func (d *Driver) listOffspring(ctx context.Context, task response.ListOffspring) (list response.OffspringListed, err error) {
	list.Ref = task.Ref
	known := make(map[string]bool)
	for next, entity := task.Accessors, task.Entity; len(next) > 0 || entity != ""; entity = "" {
		made, err := d.Store.OffspringOf(ctx, task.Cluster, entity, next, maxOffspring+1)
		if err != nil {
			return list, err
		}
		if room := maxOffspring - len(list.All); len(made) > room {
			made, list.Truncated = made[len(made)-room:], true
		}
		next = nil
		for _, child := range made {
			if known[child.Child] {
				continue
			}
			if known[child.Child], list.All = true, append(list.All, child); !child.Lease {
				next = append(next, child.Child)
			}
		}
	}
	if c, ok := d.Clusters[task.Cluster]; ok {
		for _, made := range list.All {
			token := identity.Identity{Accessor: made.Child}
			if alert.Hashed(made.Child) {
				token = identity.Identity{AccessorHash: made.Child}
			}
			if !made.Lease && c.Spares(token) != "" {
				list.Ours = append(list.Ours, made.Child)
			}
		}
	}
	return list, nil
}

func (c Cluster) inspectToken(ctx context.Context, task response.InspectToken) response.CredentialSeen {
	key := cmp.Or(task.Accessor, task.ID)
	who, err := c.Who(ctx, key)
	seen := response.CredentialSeen{Ref: task.Ref, Accessor: who.Accessor}
	if !alert.Hashed(key) {
		seen.Accessor = key
	}
	switch {
	case errors.Is(err, vaultcluster.ErrGone):
		seen.Gone = true
	case seen.Accessor == "" && errors.Is(err, vaultcluster.ErrUnknown):
		seeking, unlisted := c.Seeks(key)
		seen.Unlisted, seen.Problem.Text = unlisted, "the index has not found the hashed accessor yet"
		if !seeking {
			seen.Problem = response.Problem{Lasts: response.ForGood,
				Text: "the token is known only by a hash of its accessor, and no index has it (clusters[].hash_index): disable its entity, if it has one"}
		}
	case errors.Is(err, vaultcluster.ErrNamespace):
		seen.Problem = response.Problem{Text: vaultcluster.ErrNamespace.Error(), Lasts: response.ForGood}
	case err != nil:
		seen.Problem.Text = "Vault does not say whose the token is: " + err.Error()
	default:
		seen.Name, seen.Entity, seen.Orphan, seen.Spared = who.Name(), WhomOf(who).Entity, who.Token.Orphan, c.Spares(who)
		seen.Login = !strings.HasPrefix(who.Token.Path, "auth/token/create") && !slices.Contains(who.Policies.All, "response-wrapping")
	}
	return seen
}

// LeaseGone asks Vault whether a lease has ended.
func (d *Driver) LeaseGone(ctx context.Context, cluster, lease string) (bool, error) {
	c, err := d.cluster(cluster)
	if err != nil {
		return false, err
	}
	_, failure := c.Responder.Write(ctx, vaultcluster.LookupLease, map[string]any{"lease_id": lease})
	if failure != vaultclient.None && failure != vaultclient.Rejected {
		return false, fmt.Errorf("look the lease up: %w", vaultcluster.ErrorOf(failure))
	}
	return failure == vaultclient.Rejected, nil // Vault says: invalid lease
}
