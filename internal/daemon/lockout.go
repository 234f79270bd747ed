package daemon

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"custom-vault/internal/daemon/vaults"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/domain/observe"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/respond/revoke"
	"custom-vault/internal/store"
)

// newDesk makes what revokes, disables, and enables again.
func (inst *instance) newDesk() *revoke.Desk {
	clusters := make(map[string]revoke.Cluster)
	for _, cluster := range inst.cfg.Clusters {
		v := inst.vaults.Clusters[cluster.Name]
		if v == nil || v.Responder == nil {
			continue
		}
		clusters[cluster.Name] = revoke.Cluster{
			Lookups: v.Nodes, Stops: v.Responder.Nodes, Namespaces: cluster.NamespacePaths(), Who: inst.whoOf(v), Ready: v.Responder.Ready, Changed: v.ForgetEntity,
			Ours: func(accessor string) bool {
				return slices.Contains(inst.vaults.Self(cluster.Name).Accessors, accessor)
			},
			Spares: func(who identity.Identity) string { return inst.spares(cluster.Name, who) },
		}
	}
	return revoke.New(revoke.Config{
		Store: inst.store, Clusters: clusters, ObserveOnly: inst.cfg.Decide.ObserveOnly, Took: inst.revocations.add, Again: inst.revokeAgain, Report: inst.report, EventsWritten: inst.stepWritten,
	})
}

// whoOf asks a cluster anew who somebody is. Protected people are named by their entities: as long as Vault does not
// say whose a token is, it may be theirs.
func (inst *instance) whoOf(v *vaults.Cluster) func(context.Context, string) (identity.Identity, error) {
	return func(ctx context.Context, key string) (identity.Identity, error) {
		who, err := v.Lookup(ctx, key)
		if n := who.Entity; err == nil && n != nil && !n.Confirmed && !n.Gone && len(inst.cfg.Declared.Protected) > 0 {
			err = fmt.Errorf("%w whose entity %s is, and declared.protected may name them (clusters[].namespaces)", errNotSaid, n.ID)
		}
		return who, err
	}
}

var errNotSaid = errors.New("vault does not say")

// revokeAgain has a plan to revoke repeated.
func (inst *instance) revokeAgain(ctx context.Context, plan response.Plan) error {
	now := time.Now()
	intent, err := response.Again(plan, now)
	if err == nil {
		err = inst.store.Commit(ctx, store.Commit{At: now, Intents: []response.Intent{intent}})
	}
	if err == nil {
		inst.responder.Wake()
	}
	return err
}

// spares says why custom-vault must not take somebody's access away: it is its own, or that of another manager's
// daemon, or the configuration protects it. Empty: it may.
func (inst *instance) spares(cluster string, who identity.Identity) string {
	self, entity := inst.vaults.Self(cluster), ""
	if who.Entity != nil {
		entity = who.Entity.ID
	}
	is := func(list []string, id string) bool { return id != "" && slices.Contains(list, id) }
	switch {
	case is(self.Accessors, who.Accessor), is(self.Accessors, who.AccessorHash), is(self.EntityIDs, entity):
		return "the token is custom-vault's own"
	case is(self.Peers, who.Accessor), is(self.Peers, entity):
		return "the token is that of custom-vault on another Wazuh manager (clusters[].peers)"
	case onlySeals(who.Policies.All):
		return "the token is that of vault-seal, which cannot seal Vault without it"
	case inst.cfg.Declared.With(inst.vaults.Directory(cluster)).Protects(who):
		return "the actor is protected (declared.protected)"
	}
	return ""
}

// onlySeals recognises the token of vault-seal by its policies, as the Wazuh rules do.
func onlySeals(policies []string) bool {
	own := slices.DeleteFunc(slices.Clone(policies), func(name string) bool { return name == "default" })
	return len(own) == 1 && (own[0] == "wazuh-seal" || own[0] == "vault-sealer")
}

// revocations are the tokens that were revoked lately, for the pipeline.
type revocations struct {
	mu   sync.Mutex
	list []observe.Revocation
}

func (r *revocations) add(one observe.Revocation) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.list = observe.Revocations(r.list, one)
}

// restore takes up what the process before has revoked.
func (r *revocations) restore(list []observe.Revocation) { r.list = list }

func (r *revocations) all() []observe.Revocation {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.list
}
