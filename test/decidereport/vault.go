package main

import (
	"context"
	"slices"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/platform/secret"
	"custom-vault/internal/vault/accessorindex"
	"custom-vault/internal/vault/vaultclient"
	"custom-vault/internal/vault/vaultcluster"
	"custom-vault/internal/vaultlookup"
	"custom-vault/test/vaultfake"
)

const (
	ownToken    = "hvs.report"
	ownAccessor = "ReportAccessor"
	device      = "recorded"
)

// vault is a fake Vault that knows a story's tokens, with the resolver that asks it.
type vault struct {
	*vaultlookup.Resolver
	fake  *vaultfake.Server
	nodes *vaultcluster.Cluster
}

// startFake starts a Vault that knows a story's tokens and entities.
func startFake(known truth) (*vaultfake.Server, error) {
	fake, err := vaultfake.Start(vaultfake.Good, ownToken, ownAccessor)
	if err != nil {
		return nil, err
	}
	for accessor, token := range known.Identities {
		fake.Token(accessor, token.lookup())
		if slices.Contains(token.Policies, "root") {
			for _, place := range places {
				fake.Reach(accessor, place.Path, "root")
			}
		}
	}
	setEntities(fake, known.Entities)
	setEntities(fake, known.EntitiesStart)
	return fake, nil
}

var places = vaultlookup.DefaultPlaces("secret/")

func newVault(known truth, hashed bool) (v *vault, err error) {
	v = new(vault)
	if v.fake, err = startFake(known); err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			v.fake.Close()
		}
	}()
	client, err := vaultclient.New(vaultclient.Config{Address: v.fake.URL, CAPEM: v.fake.CAPEM, Token: secret.New([]byte(ownToken))})
	if err != nil {
		return nil, err
	}
	v.nodes = vaultcluster.New(vaultcluster.Options{Nodes: []*vaultclient.Client{client}})
	options := vaultlookup.Options{Vault: v.nodes, Deadline: 10 * time.Second, Places: places}
	if hashed {
		v.fake.Recorded(device, known.AccessorHash)
		if options.Index, err = accessorindex.New(accessorindex.Options{Vault: v.nodes, Devices: []string{device}, PerSecond: 1e6, Every: time.Millisecond}); err != nil {
			return nil, err
		}
	}
	v.Resolver, err = vaultlookup.New(options)
	return v, err
}

func (v *vault) close() {
	v.Resolver.Close()
	v.nodes.Close()
	v.fake.Close()
}

func setEntities(fake *vaultfake.Server, entities map[string]entity) {
	for id, entity := range entities {
		fake.Entity(id, entity.lookup(fake))
	}
}

// settle gives the entities the state that they have at the end of a story.
func (v *vault) settle(known truth) {
	setEntities(v.fake, known.Entities)
	for _, id := range slices.Concat(known.Deleted, known.Merged) {
		v.fake.Entity(string(id), nil)
	}
}

// end revokes a token.
func (v *vault) end(accessor string) {
	v.fake.Token(accessor, nil)
	v.ForgetAccessor(accessor)
}

// FromCache is what the pipeline asks first.
func (v *vault) FromCache(_ string, a *alert.Alert, own bool) (identity.Identity, bool) {
	v.InvalidateBy(a.Record)
	if own {
		return v.Recorded(a), false
	}
	who, more := v.Resolver.FromCache(a)
	return who, more || isHashed(who)
}

// Ask has hashed accessors sought first, as an index has them that runs all the time.
func (v *vault) Ask(ctx context.Context, _ string, a *alert.Alert, _ vaultlookup.Purpose) identity.Identity {
	who := v.Resolve(ctx, a)
	if isHashed(who) {
		if _, err := v.Lookup(ctx, who.AccessorHash); err == nil {
			return v.Resolve(ctx, a)
		}
	}
	return who
}

func isHashed(who identity.Identity) bool { return who.AccessorHash != "" && who.Accessor == "" }

// lookup is what Vault answers about the token.
func (t token) lookup() map[string]any {
	policies := t.TokenPolicies
	if len(policies) == 0 {
		policies = t.Policies
	}
	return map[string]any{
		"display_name": t.DisplayName, "entity_id": t.Entity, "policies": policies, "identity_policies": t.IdentityPolicies, "type": t.Type,
		"creation_time": t.Created.Unix(), "creation_ttl": t.TTL, "issue_time": t.Created.Format(time.RFC3339Nano), "path": t.Path, "orphan": t.Orphan,
		"meta": t.Metadata, "num_uses": t.Uses, "period": t.Period,
	}
}

func (e entity) lookup(fake *vaultfake.Server) map[string]any {
	aliases := make([]map[string]any, 0, len(e.Aliases))
	for _, alias := range e.Aliases {
		aliases = append(aliases, map[string]any{"name": alias.Name, "mount_type": alias.Type, "mount_path": alias.Mount})
	}
	groups := []string{}
	for _, group := range e.Groups {
		fake.Group(string(group), string(group))
		groups = append(groups, string(group))
	}
	return map[string]any{"name": e.Name, "aliases": aliases, "metadata": e.Metadata, "policies": e.Policies, "direct_group_ids": groups, "disabled": false}
}
