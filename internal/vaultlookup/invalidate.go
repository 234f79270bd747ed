package vaultlookup

import (
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/endpoint"
)

// ForgetAccessor makes the next Resolve ask anew about an accessor, raw or hashed. Answers about others that are on
// their way are remembered all the same: every token may revoke itself, and so have its accessor forgotten.
func (r *Resolver) ForgetAccessor(accessor string) {
	if alert.Hashed(accessor) {
		if r.opts.Index == nil {
			return
		}
		if accessor = r.opts.Index.Known(accessor); accessor == "" {
			return
		}
	}
	r.caches.asked.outdate(accessor)
	r.caches.tokens.Invalidate(accessor)
	r.flights.Forget("accessor:" + accessor)
}

// ForgetEntity makes the next Resolve ask anew about an entity and all its tokens.
func (r *Resolver) ForgetEntity(id string) {
	r.caches.generation.Add(1)
	r.caches.profiles.Invalidate(id)
	r.caches.entities.Invalidate(id)
	r.flights.Forget("entity:" + id)
	for accessor, known := range r.caches.tokens.All() {
		if known.value.entityID == id {
			r.caches.tokens.Invalidate(accessor)
			r.flights.Forget("accessor:" + accessor)
		}
	}
}

// ForgetAll makes every next Resolve ask anew.
func (r *Resolver) ForgetAll() {
	r.caches.generation.Add(1)
	r.caches.tokens.InvalidateAll()
	r.caches.entities.InvalidateAll()
	r.caches.groups.InvalidateAll()
}

// flushEvery is how often records may empty the caches. A Vault whose clients revoke tokens all the time would
// otherwise have every alert looked up; answers are then stale by so much at most.
const flushEvery = 5 * time.Second

// flush is the wish to empty the caches.
type flush struct {
	wanted atomic.Bool
	mu     sync.Mutex
	last   time.Time
}

// flushIfDue fulfils the wish, unless the caches were emptied just now.
func (r *Resolver) flushIfDue() {
	if !r.flush.wanted.Load() {
		return
	}
	r.flush.mu.Lock()
	now := r.opts.Now()
	due := now.Sub(r.flush.last) >= flushEvery && r.flush.wanted.Swap(false)
	if due {
		r.flush.last = now
	}
	r.flush.mu.Unlock()
	if due {
		r.ForgetAll()
	}
}

func (r *Resolver) flushSoon() {
	r.flush.wanted.Store(true)
	r.flushIfDue()
}

// changes says whether a record is of a request that changed something: it succeeded, and its operation is one that
// changes (sdk/logical/request.go lists them all). Others than read and list change nothing either: Vault answers help,
// which is any request with the query help=1, to every token for every path.
func changes(record *alert.Record) bool {
	if record == nil || record.Outcome() != alert.Done {
		return false
	}
	switch record.Operation {
	case "create", "update", "patch", "delete", "recover":
		return true
	}
	return false
}

// changesNames reports whether a change there is one of entities, auth methods, roles and users, or of the right to read them.
func changesNames(route endpoint.Route) bool {
	return route.Is(endpoint.EntityByID, endpoint.Entity, endpoint.Alias, endpoint.AuthMount) ||
		route.Name == endpoint.Policy && strings.HasPrefix(route.Rest, "wazuh-lookup") ||
		route.Is(endpoint.Role, endpoint.User) && !strings.Contains(route.Rest, "/")
}

// InvalidateBy forgets what an audit record makes untrue: revoked tokens, changed policies, entities and groups. It
// tells of audit devices that changed.
func (r *Resolver) InvalidateBy(record *alert.Record) {
	if record != nil && record.Auth.EntityCreated && record.Type == "response" && record.Login() {
		r.opts.NamesChanged()
	}
	if !changes(record) {
		return
	}
	route := endpoint.RouteOf(record)
	if changesNames(route) {
		r.opts.NamesChanged()
	}
	r.forgetProfiles(route)
	switch route.Name {
	case endpoint.RevokeOwnToken:
		r.ForgetAccessor(record.Actor().Accessor)
	case endpoint.RevokeToken, endpoint.RevokeLease: // whose token it was is hashed even on devices that do not hash accessors
		r.flushSoon()
	case endpoint.Namespace: // one was deleted, sealed or locked, with all of its tokens
		r.flushSoon()
	case endpoint.Policy, endpoint.AuthMount, endpoint.Entity, endpoint.Alias, endpoint.Group:
		r.flushSoon()
	case endpoint.EntityByID:
		r.ForgetEntity(route.Rest)
	case endpoint.AuditDevice:
		r.opts.DevicesChanged()
	default:
	}
}
