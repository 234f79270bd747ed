package vaultlookup

import (
	"time"

	"custom-vault/internal/identity"
	"custom-vault/internal/vaultcluster"
)

// tokenOf reads the data of lookup-accessor, and of lookup-self, which has the same fields.
func tokenOf(data vaultcluster.Fields) identity.Token {
	token := identity.Token{
		Type:           data.Text("type"),
		DisplayName:    data.Text("display_name"),
		Path:           data.Text("path"),
		Namespace:      data.Text("namespace_path"),
		Expires:        data.Time("expire_time"),
		TTL:            identity.SecondsOf(data.Seconds("ttl")),
		ExplicitMaxTTL: identity.SecondsOf(data.Seconds("explicit_max_ttl")),
		Period:         identity.SecondsOf(data.Seconds("period")),
		Orphan:         data.Yes("orphan"),
		Renewable:      data.Yes("renewable"),
		UsesLeft:       int(data.Number("num_uses")),
		BoundCIDRs:     data.List("bound_cidrs"),
		Metadata:       data.Pairs("meta"),
		State:          identity.StateLive,
	}
	if created := data.Number("creation_time"); created > 0 {
		token.Created = time.Unix(created, 0).UTC()
	}
	return token
}

// entityOf reads the data of identity/entity/id. Groups come as ids; their names are asked for one by one.
func entityOf(data vaultcluster.Fields) *identity.Entity {
	entity := &identity.Entity{
		ID:              data.Text("id"),
		Name:            data.Text("name"),
		Metadata:        data.Pairs("metadata"),
		Disabled:        data.Yes("disabled"),
		DirectGroups:    groupsOf(data.List("direct_group_ids")),
		InheritedGroups: groupsOf(data.List("inherited_group_ids")),
		Confirmed:       true,
	}
	aliases, _ := data["aliases"].([]any)
	for _, item := range aliases {
		object, _ := item.(map[string]any)
		alias := vaultcluster.Fields(object)
		if name := alias.Text("name"); name != "" && len(entity.Aliases) < vaultcluster.MaxList {
			entity.Aliases = append(entity.Aliases, identity.Alias{
				Name: name, Label: labelOf(alias.Pairs("metadata")), Mount: alias.Text("mount_path"), MountType: alias.Text("mount_type"),
			})
		}
	}
	return entity
}

// labelOf finds the name that people know in what a login has written to its alias. Some methods name the alias by an
// id: AppRole by the role's, Kubernetes by the service account's.
func labelOf(metadata map[string]string) string {
	if role := metadata["role_name"]; role != "" {
		return role
	}
	if account := metadata["service_account_name"]; account != "" {
		return metadata["service_account_namespace"] + "/" + account
	}
	return ""
}

func groupsOf(ids []string) []identity.Group {
	var groups []identity.Group
	for _, id := range ids {
		groups = append(groups, identity.Group{ID: id})
	}
	return groups
}
