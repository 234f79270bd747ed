package vaultlookup

import (
	"context"
	"fmt"
	"strings"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/vault/vaultclient"
	"custom-vault/internal/vault/vaultcluster"
)

// Lookup answers for one accessor, hashed accessor or entity id, past the cache. The identity holds what is known even
// when the error is not nil; the error wraps one of vaultcluster's. A hash that the index does not have is sought for
// as long as ctx lasts, everything else takes no longer than the deadline. With a context that is vaultcluster.Urgent, its own
// deadline counts instead, and a token's reach is not asked.
func (r *Resolver) Lookup(ctx context.Context, key string) (identity.Identity, error) {
	base := identity.Identity{V: identity.Version, Confidence: identity.Unconfirmed, Token: identity.Token{State: identity.StateUnknown}}
	if r.opts.Vault == nil {
		return unconfirmed(base, identity.ReasonOff), fmt.Errorf("%w: no vault with a token is configured", vaultcluster.ErrUnreachable)
	}
	ask := query{accessor: key}
	switch {
	case alert.Hashed(key):
		base.AccessorHash = key
		ask = query{hash: key}
		if r.opts.Index != nil {
			ask.accessor = r.opts.Index.Seek(ctx, key)
		}
		if ask.accessor == "" {
			// Never asked at Vault: it would answer as for a token that is gone.
			return unconfirmed(base, identity.ReasonHashed), fmt.Errorf("%w: the hash is in no index", vaultcluster.ErrUnknown)
		}
	case isEntityID(key):
		base.Entity = &identity.Entity{ID: key}
		r.ForgetEntity(key)
		ctx, cancel := r.withDeadline(ctx)
		defer cancel()
		entity, failure := r.entity(ctx, key, "", true)
		id := withEntity(base, entity, failure)
		if failure == vaultclient.None && entity.entity.Gone {
			return id, fmt.Errorf("%w: vault has no such entity: deleted, merged into another, or never was", vaultcluster.ErrUnknown)
		}
		return id, vaultcluster.ErrorOf(failure)
	}
	r.ForgetAccessor(ask.accessor)
	ctx, cancel := r.withDeadline(ctx)
	defer cancel()
	token, failure := r.freshToken(ctx, ask.accessor)
	if failure != vaultclient.None {
		return withoutToken(base, failure, ask), vaultcluster.ErrorOf(failure)
	}
	return withToken(base, token, ask, 0), nil
}

// withDeadline bounds a lookup, unless it is a response's and has a bound.
func (r *Resolver) withDeadline(ctx context.Context) (context.Context, context.CancelFunc) {
	if _, bounded := ctx.Deadline(); bounded && vaultcluster.IsUrgent(ctx) {
		return ctx, func() {}
	}
	return context.WithTimeout(ctx, r.opts.Deadline)
}

// freshToken asks about an accessor that was just forgotten. A response's answer lacks the reach, and stays out of the cache.
func (r *Resolver) freshToken(ctx context.Context, accessor string) (knownToken, vaultclient.Failure) {
	if !vaultcluster.IsUrgent(ctx) {
		return r.token(ctx, accessor, true)
	}
	answer := r.fetchToken(ctx, accessor)
	return answer.value, answer.failure
}

// isEntityID tells an entity's id, a UUID, from an accessor, which has no dashes. On OpenBao both end in a dot and the
// id of their namespace.
func isEntityID(key string) bool {
	key, _, _ = strings.Cut(key, ".")
	if len(key) != 36 {
		return false
	}
	for i := 0; i < len(key); i++ {
		c := key[i]
		dash := i == 8 || i == 13 || i == 18 || i == 23
		if dash != (c == '-') || !dash && (c < '0' || c > '9') && (c < 'a' || c > 'f') {
			return false
		}
	}
	return true
}
