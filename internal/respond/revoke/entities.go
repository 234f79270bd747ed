package revoke

import (
	"context"
	"slices"
	"time"

	"custom-vault/internal/respond/response"
	"custom-vault/internal/vault/vaultclient"
	"custom-vault/internal/vault/vaultcluster"
)

func (c Cluster) inspectEntity(ctx context.Context, task response.InspectEntity) response.EntitySeen {
	seen := response.EntitySeen{Ref: task.Ref}
	if task.Plan != "" { // first, so that an act follows the read below at once
		who, err := c.Who(ctx, task.ID)
		if seen.Name, seen.Spared = who.Name(), c.Spares(who); err != nil {
			seen.Problem.Text = "Vault does not say whose the entity is: " + err.Error()
		}
	}
	namespace, data, failure := c.readEntity(ctx, task.Namespace, task.ID)
	switch {
	case failure == vaultclient.NotFound && task.Namespace != "" && !slices.Contains(c.Namespaces, task.Namespace):
		seen.Problem = response.Problem{Text: "the entity is in a namespace that clusters[].namespaces does not name", Lasts: response.ForGood}
	case failure == vaultclient.NotFound:
		return response.EntitySeen{Ref: task.Ref, Gone: true, TokenWorks: task.Accessor != "" && c.accepts(ctx, task.Accessor)}
	case failure != vaultclient.None:
		seen.Problem = problemOf(vaultcluster.ErrorOf(failure))
	default:
		seen.Namespace, seen.Disabled, seen.Stamp = namespace, data.Yes("disabled"), data.Text("last_update_time")
		seen.Changed, _ = time.Parse(time.RFC3339Nano, seen.Stamp)
		seen.TokenWorks = seen.Disabled && task.Accessor != "" && c.accepts(ctx, task.Accessor)
	}
	return seen
}

// readEntity reads an entity, which Vault shows only in its own namespace. That is mostly the one where it was seen.
func (c Cluster) readEntity(ctx context.Context, likely, id string) (namespace string, data vaultcluster.Fields, failure vaultclient.Failure) {
	places := append([]string{""}, c.Namespaces...)
	if i := slices.Index(places, likely); i > 0 {
		places[0], places[i] = places[i], places[0]
	}
	for _, namespace = range places {
		if data, failure = c.Lookups.ReadIn(ctx, namespace, vaultcluster.EntityByID+"/"+id); failure != vaultclient.NotFound {
			break
		}
	}
	return namespace, data, failure
}

// accepts looks whether Vault still takes a token. Where that cannot be asked, the entity's own state has to do.
func (c Cluster) accepts(ctx context.Context, accessor string) bool {
	ctx, cancel := context.WithTimeout(ctx, time.Second) // the look at the entity must stay fresh
	defer cancel()
	_, failure := c.Lookups.Write(ctx, vaultcluster.Capabilities, map[string]any{"accessor": accessor, "paths": []string{vaultcluster.LookupSelf}})
	return failure == vaultclient.None
}
