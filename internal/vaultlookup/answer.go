package vaultlookup

import (
	"time"

	"custom-vault/internal/domain/identity"
	"custom-vault/internal/vault/vaultcluster"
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
		if alias.Text("name") != "" && len(entity.Aliases) < vaultcluster.MaxList {
			entity.Aliases = append(entity.Aliases, aliasOf(alias))
		}
	}
	return entity
}

func aliasOf(data vaultcluster.Fields) identity.Alias {
	return identity.NewAlias(data.Text("name"), data.Text("mount_path"), data.Text("mount_type"), data.Pairs("metadata"))
}

func groupsOf(ids []string) []identity.Group {
	var groups []identity.Group
	for _, id := range ids {
		groups = append(groups, identity.Group{ID: id})
	}
	return groups
}
