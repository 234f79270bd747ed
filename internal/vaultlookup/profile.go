package vaultlookup

import (
	"slices"
	"strings"
	"time"

	"github.com/maypok86/otter/v2"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/endpoint"
	"custom-vault/internal/domain/identity"
)

// profileTTL bounds how long a profile outlives a change whose audit record was lost.
const profileTTL = 7 * 24 * time.Hour

// maxReaches bounds the sets of policies that a profile has the reach of.
const maxReaches = 4

// profile is what Vault has said of an entity and its tokens that no audit record shows. It is never changed once it is
// in the cache.
type profile struct {
	knownEntity
	reaches []reach // the newest first
}

// reach is what each token of an entity may do that has these policies.
type reach struct {
	at       time.Time
	policies []string
	*identity.Reach
}

func newProfiles(opts Options) (*otter.Cache[string, profile], error) {
	share := max(maxBytes/opts.Entries, 1)
	return otter.New(&otter.Options[string, profile]{
		MaximumWeight: uint64(share) * uint64(opts.Entries),
		Weigher: func(_ string, p profile) uint32 {
			n := weighEntity(p.entity)
			for _, known := range p.reaches {
				n += weighToken(knownToken{policies: identity.Policies{All: known.policies}, reach: known.Reach})
			}
			return uint32(max(share, n))
		},
	})
}

// Recognize says who is behind an alert without asking about its token: by the record, and by what Vault has said of its
// entity and of another token with the same policies. ok is false where Vault has to be asked for as much.
func (r *Resolver) Recognize(a *alert.Alert) (who identity.Identity, ok bool) {
	who, ask := queryOf(a)
	if who.Rung != identity.RungRecord || len(who.Policies.All) == 0 || a.Record.Cut { // the record may not show the entity then
		return who, false
	}
	if ask.hash != "" && r.opts.Index != nil {
		who.Accessor = r.opts.Index.Known(ask.hash)
	}
	if who.Why == identity.ReasonNone || who.Why == identity.ReasonHashed {
		who.Why = identity.ReasonRoutine
	}
	if ask.entity == "" {
		return who, true
	}
	now := r.opts.Now()
	known, ok := r.caches.profiles.GetIfPresent(ask.entity)
	if !ok || now.Sub(known.at).Abs() >= profileTTL {
		return who, false
	}
	who.Rung, who.Confidence, who.At, who.Entity = identity.RungEntity, identity.Confirmed, known.at, known.entity
	who.Token.Namespace = known.namespace // declared names may begin with it, and a record has only that of its request
	for _, reach := range known.reaches {
		if slices.Equal(reach.policies, who.Policies.All) && now.Sub(reach.at).Abs() < profileTTL {
			who.Reach = reach.Reach
		}
	}
	return who, true
}

// keepEntity remembers a fresh answer for Recognize, unless a record has changed something since it was asked for.
func (r *Resolver) keepEntity(known knownEntity, generation int64) {
	if known.entity == nil {
		return
	}
	r.caches.profiles.Compute(known.entity.ID, func(p profile, _ bool) (profile, otter.ComputeOp) {
		if known.entity.Gone || r.caches.generation.Load() != generation {
			return p, otter.InvalidateOp
		}
		p.knownEntity = known
		return p, otter.WriteOp
	})
}

// keepReach does likewise for the answer about a token.
func (r *Resolver) keepReach(known knownToken, generation int64) {
	if known.reach == nil {
		return
	}
	r.caches.profiles.ComputeIfPresent(known.entityID, func(p profile) (profile, otter.ComputeOp) {
		if r.caches.generation.Load() != generation {
			return p, otter.CancelOp
		}
		others := slices.DeleteFunc(slices.Clone(p.reaches), func(old reach) bool { return slices.Equal(old.policies, known.policies.All) })
		p.reaches = append([]reach{{known.at, known.policies.All, known.reach}}, others[:min(len(others), maxReaches-1)]...)
		return p, otter.WriteOp
	})
}

// forgetProfiles drops the profiles that a change there makes untrue. Tokens come and go without changing any.
func (r *Resolver) forgetProfiles(route endpoint.Route) {
	switch route.Name {
	case endpoint.Policy:
		r.caches.generation.Add(1)
		written := strings.ToLower(route.Rest)
		for id, p := range r.caches.profiles.All() {
			if slices.ContainsFunc(p.reaches, func(known reach) bool { return slices.Contains(known.policies, written) }) {
				r.caches.profiles.Invalidate(id)
			}
		}
	case endpoint.Namespace, endpoint.AuthMount, endpoint.Entity, endpoint.Alias, endpoint.Group:
		r.caches.generation.Add(1)
		r.caches.profiles.InvalidateAll()
	default:
	}
}
