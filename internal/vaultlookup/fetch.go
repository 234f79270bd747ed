package vaultlookup

import (
	"context"
	"sync"

	"custom-vault/internal/domain/identity"
	"custom-vault/internal/vault/vaultclient"
	"custom-vault/internal/vault/vaultcluster"

	"github.com/maypok86/otter/v2"
)

// maxGroups bounds the groups of one entity whose names are asked for; the others stay ids.
const maxGroups = 16

// token gives what Vault knows of an accessor, from the cache or by one flight, which is held back by the budget unless
// it is paid.
func (r *Resolver) token(ctx context.Context, accessor string, paid bool) (knownToken, vaultclient.Failure) {
	return ask(r.caches.tokens, accessor, paid, func() result[knownToken] {
		return doShared(ctx, r, "accessor:"+accessor, func(ctx context.Context) result[knownToken] {
			if answer, ok := r.caches.tokens.GetIfPresent(accessor); ok { // it came between the look above and this flight
				return answer
			}
			if !paid && !r.budget.allows() {
				return result[knownToken]{failure: notAsked}
			}
			generation, begun := r.caches.generation.Load(), r.caches.asked.begin(accessor)
			answer := r.fetchToken(ctx, accessor)
			r.caches.asked.end(accessor, begun, func() {
				if answer.value.partly != vaultclient.Throttled { // a question on which more depends would not be held back
					keep(r.caches, r.caches.tokens, accessor, answer, generation)
					r.keepReach(answer.value, generation)
				}
			})
			return answer
		})
	})
}

// entity gives what Vault knows of an entity, likewise.
func (r *Resolver) entity(ctx context.Context, id, namespace string, paid bool) (knownEntity, vaultclient.Failure) {
	return ask(r.caches.entities, id, paid, func() result[knownEntity] {
		return doShared(ctx, r, "entity:"+id, func(ctx context.Context) result[knownEntity] {
			if answer, ok := r.caches.entities.GetIfPresent(id); ok { // likewise
				return answer
			}
			if !paid && !r.budget.allows() {
				return result[knownEntity]{failure: notAsked}
			}
			generation := r.caches.generation.Load()
			answer := r.fetchEntity(ctx, id, namespace)
			keep(r.caches, r.caches.entities, id, answer, generation)
			r.keepEntity(answer.value, generation)
			return answer
		})
	})
}

// ask gives what the cache has, or else the answer. A question that is paid may have joined one that was held back:
// then it is asked by itself.
func ask[T any](cache *otter.Cache[string, result[T]], key string, paid bool, fly func() result[T]) (T, vaultclient.Failure) {
	for {
		answer, ok := cache.GetIfPresent(key)
		if !ok {
			answer = fly()
		}
		if !paid || answer.failure != notAsked {
			return answer.value, answer.failure
		}
	}
}

// fromCache gives what the cache has.
func fromCache[T any](cache *otter.Cache[string, result[T]], key string) (T, vaultclient.Failure) {
	answer, ok := cache.GetIfPresent(key)
	if !ok {
		return answer.value, notAsked
	}
	return answer.value, answer.failure
}

func (r *Resolver) fetchToken(ctx context.Context, accessor string) result[knownToken] {
	data, failure := r.opts.Vault.Write(ctx, vaultcluster.LookupAccessor, map[string]any{"accessor": accessor})
	if failure != vaultclient.None {
		return result[knownToken]{failure: failure}
	}
	if data.Text("accessor") != accessor {
		return result[knownToken]{failure: vaultclient.BadAnswer}
	}
	known := knownToken{
		at:       r.opts.Now(),
		token:    tokenOf(data),
		policies: policies(data.List("policies"), data.List("identity_policies"), nil),
		entityID: data.Text("entity_id"),
	}
	var entityFailure, reachFailure vaultclient.Failure
	var parts sync.WaitGroup
	if known.entityID != "" {
		parts.Go(func() {
			var entity knownEntity
			if entity, entityFailure = r.entity(ctx, known.entityID, known.token.Namespace, true); entityFailure == vaultclient.None {
				known.entity = entity.entity
			}
		})
	}
	if len(r.opts.Places) > 0 && !vaultcluster.IsUrgent(ctx) { // no act depends on it
		parts.Go(func() { known.reach, reachFailure = r.fetchReach(ctx, accessor) })
	}
	parts.Wait()
	known.partly = firstOf(entityFailure, reachFailure)
	return result[knownToken]{value: known, brief: known.partly != vaultclient.None}
}

func firstOf(failures ...vaultclient.Failure) vaultclient.Failure {
	for _, failure := range failures {
		if failure != vaultclient.None {
			return failure
		}
	}
	return vaultclient.None
}

// fetchEntity reads an entity. One that Vault does not know any more was deleted, or merged into another.
func (r *Resolver) fetchEntity(ctx context.Context, id, namespace string) result[knownEntity] {
	if !plainID(id) {
		return result[knownEntity]{failure: vaultclient.BadAnswer}
	}
	answer, place, failure := r.findEntity(ctx, id, namespace)
	switch {
	case failure == vaultclient.NotFound:
		gone := &identity.Entity{ID: id, Gone: true}
		return result[knownEntity]{value: knownEntity{at: r.opts.Now(), entity: gone}}
	case failure != vaultclient.None:
		return result[knownEntity]{failure: failure}
	}
	entity := entityOf(answer)
	if entity.ID != id {
		return result[knownEntity]{failure: vaultclient.BadAnswer}
	}
	r.nameGroups(ctx, place, entity)
	return result[knownEntity]{value: knownEntity{at: r.opts.Now(), entity: entity, namespace: place}}
}

// nameGroups fills in the names of the groups, all at once: Vault may be far away. A name that cannot be had is left
// out: the id tells, too.
func (r *Resolver) nameGroups(ctx context.Context, namespace string, entity *identity.Entity) {
	var naming sync.WaitGroup
	defer naming.Wait()
	left := maxGroups
	for _, groups := range [][]identity.Group{entity.DirectGroups, entity.InheritedGroups} {
		for i := range groups {
			if left--; left < 0 {
				return
			}
			naming.Go(func() { groups[i].Name = r.groupName(ctx, namespace, groups[i].ID) })
		}
	}
}

func (r *Resolver) groupName(ctx context.Context, namespace, id string) string {
	if answer, ok := r.caches.groups.GetIfPresent(id); ok {
		return answer.value
	}
	if !plainID(id) {
		return ""
	}
	generation := r.caches.generation.Load()
	answer, failure := r.opts.Vault.ReadIn(ctx, namespace, vaultcluster.GroupByID+"/"+id)
	named := result[string]{value: answer.Text("name"), failure: failure}
	keep(r.caches, r.caches.groups, id, named, generation)
	return named.value
}

// plainID reports whether an id may stand in a path. It comes out of an audit record, so out of an alert, and must not
// lead our token to another path.
func plainID(id string) bool {
	for i := 0; i < len(id); i++ {
		c := id[i]
		if (c < 'a' || c > 'z') && (c < 'A' || c > 'Z') && (c < '0' || c > '9') && c != '-' && c != '_' && c != '.' {
			return false
		}
	}
	return id != "" && len(id) <= 128 && id[0] != '.'
}
