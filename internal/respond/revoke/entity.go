package revoke

import (
	"context"
	"slices"

	"custom-vault/internal/vault/vaultclient"
	"custom-vault/internal/vault/vaultcluster"
)

// entity is what of it matters here.
type entity struct {
	namespace string // that it was found in
	disabled  bool
	changed   string // when, in Vault's words
}

// find reads an entity, which Vault shows only in its own namespace. That is mostly the one where it was seen.
func (c Cluster) find(ctx context.Context, seen, id string) (found entity, failure vaultclient.Failure) {
	places := append([]string{""}, c.Namespaces...)
	if slices.Contains(places, seen) {
		places = append([]string{seen}, places...)
	}
	for i, place := range places {
		if slices.Contains(places[:i], place) {
			continue
		}
		var data vaultcluster.Fields
		if data, failure = c.Lookups.ReadIn(ctx, place, vaultcluster.EntityByID+"/"+id); failure != vaultclient.NotFound {
			return entity{place, data.Yes("disabled"), data.Text("last_update_time")}, failure
		}
	}
	return entity{}, failure
}

func (c Cluster) setDisabled(ctx context.Context, namespace, id string, disabled bool) vaultclient.Failure {
	defer c.Changed(id)
	return c.Responder.Submit(ctx, namespace, vaultcluster.EntityByID+"/"+id, map[string]any{"disabled": disabled})
}

// refuses looks whether Vault refuses a token. Of one whose entity is disabled it says that it is invalid, and of one
// that is gone that there is none.
func (c Cluster) refuses(ctx context.Context, accessor string) bool {
	_, failure := c.Lookups.Write(ctx, vaultcluster.Capabilities, map[string]any{"accessor": accessor, "paths": []string{vaultcluster.LookupSelf}})
	return slices.Contains([]vaultclient.Failure{vaultclient.Rejected, vaultclient.Gone}, failure)
}
