package vaults

import (
	"context"
	"slices"

	"custom-vault/internal/vault/vaultclient"
	"custom-vault/internal/vault/vaultcluster"
)

// LockedUsers implements lockouts.Vault. It first asks whether the token may read the list: with a policy from 0.2.0, a denied
// request would raise an alert each time.
func (v *Cluster) LockedUsers(ctx context.Context) (byMount map[string][]string, ok bool) {
	const path = vaultcluster.LockedUsers
	own := v.Token.State().Accessors
	if len(own) == 0 {
		return nil, false
	}
	rights, _ := v.Nodes.Write(ctx, vaultcluster.Capabilities, map[string]any{"accessor": own[0], "paths": []string{path}})
	if !slices.Contains(rights.List(path), "read") && !slices.Contains(rights.List(path), "root") {
		return nil, false
	}
	answer, failure := v.Nodes.Read(ctx, path)
	byMount = make(map[string][]string)
	for _, namespace := range objectsIn(answer, "by_namespace") {
		for _, mount := range objectsIn(namespace, "mount_accessors") {
			byMount[mount.Text("mount_accessor")] = mount.List("alias_identifiers")
		}
	}
	return byMount, failure == vaultclient.None
}

func objectsIn(fields vaultcluster.Fields, key string) (objects []vaultcluster.Fields) {
	list, _ := fields[key].([]any)
	for _, item := range list {
		if object, ok := item.(map[string]any); ok {
			objects = append(objects, object)
		}
	}
	return objects
}

// RoleNames implements lockouts.Vault. The alias of an AppRole is named by its role id.
func (v *Cluster) RoleNames(ctx context.Context, namespace, mountAccessor string) map[string]string {
	if namespace != "" && !slices.Contains(v.cfg.NamespacePaths(), namespace) {
		return nil
	}
	answer, _ := v.Nodes.ListIn(ctx, namespace, vaultcluster.Aliases) // without it, a role is reported without its name
	aliases, _ := answer["key_info"].(map[string]any)
	names := make(map[string]string)
	for _, item := range aliases {
		object, _ := item.(map[string]any)
		if alias := vaultcluster.Fields(object); alias.Text("mount_accessor") == mountAccessor {
			names[alias.Text("name")] = alias.Pairs("metadata")["role_name"]
		}
	}
	return names
}

// AuditHashes implements lockouts.Vault. Every device hashes a role id, also one that shows accessors.
func (v *Cluster) AuditHashes(ctx context.Context, value string) (hashes []string) {
	for _, device := range v.cfg.AuditDevices {
		if hash, failure := v.Nodes.Hash(ctx, device.Name, value); failure == vaultclient.None {
			hashes = append(hashes, hash)
		}
	}
	return hashes
}
