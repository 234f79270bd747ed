package revoke

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/vault/vaultclient"
	"custom-vault/internal/vault/vaultcluster"
)

// What Vault shows of a token that a token has made, and of a wrapping token.
const (
	createToken    = "auth/token/create"
	wrappingPolicy = "response-wrapping"
)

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
		seen.Problem = problemOf(fmt.Errorf("Vault does not say whose the token is: %w", err)) //nolint:staticcheck // a name
	default:
		seen.Name, seen.Entity, seen.Orphan, seen.Spared = who.Name(), WhomOf(who).Entity, who.Token.Orphan, c.Spares(who)
		seen.Login = !strings.HasPrefix(who.Token.Path, createToken) && !slices.Contains(who.Policies.All, wrappingPolicy)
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
