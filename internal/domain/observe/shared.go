package observe

import (
	"strings"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/endpoint"
	"custom-vault/internal/domain/session"
)

// shared is what several subjects have to do with. Keys are sums that begin with the cluster.
type shared struct {
	Failures shelf[attempts] // by login name
	Policies shelf[author]   // by policy: who wrote it last
	Accounts shelf[author]   // by login name: who set its password or its policies last
	Makers   shelf[string]   // by accessor: the subject that made the token
	Carriers shelf[uint64]   // by the hash of a token that a client has sent: its accessor's sum
	Wraps    shelf[wrap]     // by the hash of a wrapping token
	Denials  shelf[denial]   // by subject and path in lower case
	JWTs     shelf[jwtUse]   // by issuer and id: its first use
	Agents   shelf[int64]    // by subject and the actor in its JWT: when they were first seen together
	Series   shelf[series]   // by who makes them, and of what
	Logins   shelf[lineage]  // by accessor, by the mark of a batch token, and by entity
	Owners   shelf[owner]    // by the hash of a token
	Since    map[string]uint16

	paths shelf[string] // by their sums: how they are written; not kept over a restart
}

// attempts are the latest logins that failed for one name, as in a ring.
type attempts struct {
	At   [16]int64
	ID   [16]uint64
	From [16]uint32 // sums of the addresses
	Next int
}

// author is who did something, where and when.
type author struct {
	At      int64
	Subject uint64
	Address uint32
	Session session.ID
}

// mostShared bounds each of the shelves.
const mostShared = 20_000

func newShared() shared {
	return shared{
		Failures: newShelf[attempts](), Policies: newShelf[author](), Accounts: newShelf[author](), Makers: newShelf[string](), Carriers: newShelf[uint64](),
		Wraps: newShelf[wrap](), Denials: newShelf[denial](), JWTs: newShelf[jwtUse](), Agents: newShelf[int64](), Series: newShelf[series](),
		Logins: newShelf[lineage](), Owners: newShelf[owner](), Since: make(map[string]uint16), paths: newShelf[string](),
	}
}

// shelf keeps something by its key. What was put there first goes first.
type shelf[V any] struct {
	Kept map[uint64]V
	Keys []uint64
	Next int
}

func newShelf[V any]() shelf[V] { return shelf[V]{Kept: make(map[uint64]V)} }

// copyShelf copies what is on a shelf, some at each call, and says whether there is more.
func copyShelf[V any](to, from *shelf[V]) func() (more bool) {
	*to = newShelf[V]()
	to.Next = from.Next
	at := 0
	return func() bool {
		for end := min(at+shelfOf, len(from.Keys)); at < end; at++ {
			key := from.Keys[at]
			if _, known := to.Kept[key]; !known { // it may have been put there once more meanwhile
				to.Keys, to.Kept[key] = append(to.Keys, key), from.Kept[key]
			}
		}
		return at < len(from.Keys)
	}
}

func (s *shelf[V]) put(key uint64, value V) {
	if _, known := s.Kept[key]; !known {
		if len(s.Keys) < mostShared {
			s.Keys = append(s.Keys, key)
		} else {
			delete(s.Kept, s.Keys[s.Next])
			s.Keys[s.Next] = key
			s.Next = (s.Next + 1) % mostShared
		}
	}
	s.Kept[key] = value
}

// note remembers what others may be judged by.
func (s *shared) note(d Doing, a act) {
	record, route := d.Record, d.route
	s.keepCarrier(d)
	if _, known := s.Since[d.Cluster]; !known {
		s.Since[strings.Clone(d.Cluster)] = dayOf(record.Time)
	}
	if a.Kind == loggingIn && a.Outcome >= failed {
		s.noteFailure(d, a)
	}
	if record.Outcome() != alert.Done || a.Kind != writing {
		return
	}
	by := author{At: a.At, Subject: sumOf(d.Subject), Address: addressOf(record), Session: d.session.ID}
	if route.Name == endpoint.Policy && !d.Declared {
		s.Policies.put(sumOf(d.Cluster, record.Namespace, route.Rest), by)
	}
	if user, _, _ := strings.Cut(route.Rest, "/"); route.Name == endpoint.User && user != "" && record.Operation != "create" {
		s.Accounts.put(loginKey(d, user), by)
	}
	if child := record.Response.AuthAccessor; child != "" && record.CreatesToken() {
		s.Makers.put(sumOf(d.Cluster, child), strings.Clone(d.Subject))
	}
}

func (s *shared) noteFailure(d Doing, a act) {
	name := nameOf(d.Record)
	if name == "" {
		return
	}
	known := s.Failures.Kept[loginKey(d, name)]
	for i, id := range known.ID {
		if id == a.ID && known.At[i] != 0 {
			return
		}
	}
	known.At[known.Next], known.ID[known.Next], known.From[known.Next] = a.At, a.ID, addressOf(d.Record)
	known.Next = (known.Next + 1) % len(known.At)
	s.Failures.put(loginKey(d, name), known)
}

// failed counts the logins that failed for a name within a time, and those of them that came from an address. Those
// before somebody has set the account's password are no guesses at the present one.
func (s *shared) failed(key uint64, address uint32, end int64, within time.Duration) (all, here int) {
	known := s.Failures.Kept[key]
	set := s.Accounts.Kept[key].At
	for i, at := range known.At {
		if at == 0 || at > end || end-at >= within.Microseconds() || at < set && set <= end {
			continue
		}
		if all++; address != 0 && known.From[i] == address {
			here++
		}
	}
	return all, here
}

// makerOf is the subject that made the token of a record, if it was another one.
func (s *shared) makerOf(d Doing) string {
	if len(s.Makers.Kept) == 0 || d.Record == nil || d.Record.Auth.Accessor == "" {
		return ""
	}
	if maker := s.Makers.Kept[sumOf(d.Cluster, d.Record.Auth.Accessor)]; maker != d.Subject {
		return maker
	}
	return ""
}

func loginKey(d Doing, name string) uint64 {
	return sumOf(d.Cluster, d.Record.Namespace, d.Record.MountPoint, folded(name))
}

// nameOf is the name in the path of a login; many methods have none there.
func nameOf(record *alert.Record) string {
	_, name, _ := strings.Cut(strings.TrimPrefix(record.Path, record.MountPoint), "login/")
	return name
}
