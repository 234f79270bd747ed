package usage

import (
	"hash/maphash"
	"slices"
	"time"

	"github.com/hashicorp/golang-lru/v2/simplelru"

	"custom-vault/internal/domain/alert"
)

// Actor is who sent a request.
type Actor struct {
	Subject string `json:"subject"` // as incidents have it
	Name    string `json:"name"`
	// Verified says that an auth method or Vault gave the name. The creator of a token can choose any other.
	Verified bool `json:"verified,omitempty"`
	// Job says that the identity belongs to an allowlisted job.
	Job bool `json:"job,omitempty"`
}

// Event is one answered request. Its Access is empty if the request only shows that the identity and its policies are in use.
type Event struct {
	Key     alert.Key `json:"-"`
	Cluster string    `json:"cluster"`
	At      time.Time `json:"at"` // by Vault's clock, in whole milliseconds
	Actor   Actor     `json:"actor"`
	Address string    `json:"address,omitempty"`
	Access
	Namespace string   `json:"namespace,omitempty"`
	Held      []string `json:"held,omitempty"`
	Granting  []string `json:"granting,omitempty"`
}

// Wrap is an answer that waits in a wrapping token.
type Wrap struct {
	Cluster  string    `json:"cluster"`
	Token    string    `json:"token"` // a digest
	At       time.Time `json:"at"`
	Actor    Actor     `json:"actor"`
	Access   Access    `json:"access"`
	Granting []string  `json:"granting,omitempty"`
}

const (
	// MaxWraps is how many wrapped answers a Tracker remembers.
	MaxWraps = 20_000
	// maxRecent is how many request ids it remembers at least. The copies of two audit devices arrive within seconds.
	maxRecent = 1 << 14
	// maxAhead is by how much a record may be younger than its alert. Beyond that its time is not believed.
	maxAhead = time.Hour

	wrappingPolicy = "response-wrapping"
)

// Tracker turns the records of a log into events. It follows wrapped answers, and counts a request once however many audit devices
// have logged it. It is for one goroutine.
type Tracker struct {
	wraps        *simplelru.LRU[wrapKey, Wrap]
	added        []Wrap
	seed         maphash.Seed
	newer, older map[uint64]struct{}
}

type wrapKey struct{ cluster, token string }

// NewTracker returns a tracker that knows no wrap.
func NewTracker() *Tracker {
	wraps, _ := simplelru.NewLRU[wrapKey, Wrap](MaxWraps, nil) // it fails only for a size below 1
	return &Tracker{wraps: wraps, seed: maphash.MakeSeed(), newer: make(map[uint64]struct{})}
}

// TakeWraps returns the wraps that the last call of Follow has added, so that they can be restored after a restart.
func (t *Tracker) TakeWraps() []Wrap { return t.added }

// Restore adds a wrap that TakeWraps has returned.
func (t *Tracker) Restore(w Wrap) { t.wraps.Add(wrapKey{w.Cluster, w.Token}, w) }

// Counts reports whether Follow can make an event of a record: it is an answer to a client with a valid token.
func Counts(r *alert.Record) bool {
	if r == nil || r.Type == "request" || r.Forwarded || r.MaybeForwarded {
		return false
	}
	acting := r.Actor().Acting
	return acting == alert.ActingToken || acting == alert.ActingLoggedIn || acting == alert.ActingJWT
}

// Follow returns the event of an alert. A wrapped read counts when it is unwrapped: for the client that unwraps it with a token of its
// own, else for the identity that asked for it.
func (t *Tracker) Follow(cluster string, a *alert.Alert, actor Actor) (Event, bool) {
	r := a.Record
	t.added = nil
	if !Counts(r) || actor.Subject == "" || t.isCopy(r) {
		return Event{}, false
	}
	e := Event{
		Key: a.Key, Cluster: cluster, At: timeOf(a), Actor: actor, Address: r.From(),
		Namespace: r.Namespace, Held: r.Credentials().Policies,
	}
	if r.Auth.Allowed {
		e.Granting = r.Auth.GrantingPolicies
	}
	if r.Unwraps != "" {
		return t.unwrap(e, r)
	}
	e.Access = t.read(e, r)
	return e, true
}

// read is Read, and remembers what a wrapped answer holds.
func (t *Tracker) read(e Event, r *alert.Record) Access {
	if r.Response.WrapToken != "" {
		if access, ok := attempted(r); ok && delivers(access.Op) {
			t.remember(Wrap{Cluster: e.Cluster, At: e.At, Actor: e.Actor, Access: access, Granting: e.Granting}, r)
		}
	}
	access, ok := Read(r)
	if !ok {
		return Access{}
	}
	return access
}

func (t *Tracker) remember(w Wrap, r *alert.Record) {
	w.Token = Digest(r.Response.WrapToken)
	t.Restore(w)
	t.added = append(t.added, w)
}

// unwrap completes the event of a request that opens, renews or looks up a wrapping token.
func (t *Tracker) unwrap(e Event, r *alert.Record) (Event, bool) {
	byWrappingToken := slices.Equal(e.Held, []string{wrappingPolicy}) // which is no identity
	key := wrapKey{e.Cluster, Digest(r.Unwraps)}
	wrap, known := t.wraps.Peek(key)
	if !known || r.Error != "" || r.Path == "sys/wrapping/lookup" {
		return e, !byWrappingToken
	}
	t.wraps.Remove(key)
	if r.Response.WrapToken != "" {
		wrap.At = e.At
		t.remember(wrap, r)
		return e, !byWrappingToken
	}
	access, delivered := withAnswer(wrap.Access, r)
	if !delivered {
		return e, !byWrappingToken
	}
	e.Access = access
	if byWrappingToken {
		e.Actor = wrap.Actor
		e.Held = nil
		e.Granting = wrap.Granting
	}
	return e, true
}

// isCopy reports whether the answer to the same request came a short time ago.
func (t *Tracker) isCopy(r *alert.Record) bool {
	if r.RequestID == "" {
		return false
	}
	id := maphash.String(t.seed, r.RequestID)
	_, inNewer := t.newer[id]
	_, inOlder := t.older[id]
	if inNewer || inOlder {
		return true
	}
	if len(t.newer) >= maxRecent {
		t.older = t.newer
		t.newer = make(map[uint64]struct{}, maxRecent)
	}
	t.newer[id] = struct{}{}
	return false
}

// timeOf goes by Vault's own clock, so that the daemon and a scan of the same record agree.
func timeOf(a *alert.Alert) time.Time {
	at := a.Record.Time.Add(a.Record.Ahead)
	implausible := !a.Timestamp.IsZero() && at.Sub(a.Timestamp) > maxAhead
	if a.Record.Time.IsZero() || implausible {
		at = a.Timestamp
	}
	return at.Truncate(time.Millisecond).UTC()
}
