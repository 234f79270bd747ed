package detector

import (
	"time"

	"github.com/hashicorp/golang-lru/v2/simplelru"

	"custom-vault/internal/domain/baseline"
)

// Bounds on memory. What was idle longest is forgotten first.
const (
	maxActivities = 200_000
	maxAllSeen    = 4_000_000 // names of all activities, 8 bytes each
	maxTokens     = 200_000
	maxOrigins    = 10_000
)

// state is all that a Tracker remembers.
type state struct {
	activities *simplelru.LRU[uint64, *Activity]
	tokens     *simplelru.LRU[uint64, *Token]
	logins     *simplelru.LRU[uint64, *Logins]
	seen       *int // names of all activities
}

func newState() state {
	s := state{seen: new(int)}
	forget := func(_ uint64, a *Activity) { *s.seen -= len(a.Seen) }
	// NewLRU fails only for a size below 1.
	s.activities, _ = simplelru.NewLRU(maxActivities, forget)
	s.tokens, _ = simplelru.NewLRU[uint64, *Token](maxTokens, nil)
	s.logins, _ = simplelru.NewLRU[uint64, *Logins](maxOrigins, nil)
	return s
}

func identityKey(in *Input) uint64 { return uint64(baseline.NameKey(in.Cluster + "\x00" + in.Subject)) }

// sessionKey parts a session in two: its token with the client that it was first seen with, and with any other. So a
// program that borrows a token is judged apart from its owner, and changing the User-Agent does not split its counts.
func sessionKey(in *Input) uint64 {
	if in.Token.HasOtherClient(in.Origin) {
		return ^uint64(in.Session)
	}
	return uint64(in.Session)
}

func tokenKey(cluster, token string) uint64 {
	return uint64(baseline.NameKey(cluster + "\x00" + token))
}

func originKey(in *Input) uint64 {
	return uint64(baseline.NameKey(in.Cluster)) ^ uint64(in.Origin.Place().Key) ^ uint64(in.Origin.Client.Key)
}

// activityOf returns an activity that is not over, and has begun after reset.
func (s *state) activityOf(key uint64, now, reset time.Time) (a *Activity, isNew bool) {
	a, found := s.activities.Get(key)
	if found && !a.isOver(now) && !a.Began.Before(reset) {
		return a, false
	}
	s.activities.Remove(key)
	s.dropEnded(now)
	a = &Activity{Began: now, Last: now}
	if now.Before(reset) { // the record is late
		a.Began = reset
	}
	s.activities.Add(key, a)
	return a, true
}

// dropEnded frees two ended activities for each new one.
func (s *state) dropEnded(now time.Time) {
	for range 2 {
		if _, oldest, found := s.activities.GetOldest(); found && oldest.isOver(now) {
			s.activities.RemoveOldest()
		}
	}
}

func (s *state) addSeen(names int) {
	*s.seen += names
	for *s.seen > maxAllSeen {
		s.activities.RemoveOldest()
	}
}

func (s *state) tokenOf(cluster, name string) *Token {
	key := tokenKey(cluster, name)
	token, found := s.tokens.Get(key)
	if !found {
		token = new(Token)
		s.tokens.Add(key, token)
	}
	return token
}

func (s *state) loginsOf(in *Input) *Logins {
	logins, found := s.logins.Get(originKey(in))
	if !found {
		return new(Logins)
	}
	logins.expire(in.Record.Time)
	return logins
}

func (s *state) keepLogins(in *Input) {
	if in.Logins.isEmpty() {
		s.logins.Remove(originKey(in))
	} else {
		s.logins.Add(originKey(in), in.Logins)
	}
}
