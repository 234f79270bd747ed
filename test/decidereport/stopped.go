package main

import (
	"cmp"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/observe"
	"custom-vault/internal/pipeline"
)

// stopped is whom responses have stopped.
type stopped struct {
	known       truth
	raw         map[string]string             // accessor by hash
	used        map[string]observe.Revocation // by accessor: who used the token last, and from where
	tokens      map[string]bool
	entities    map[string]bool
	sealed      bool
	revocations []observe.Revocation // as the daemon remembers them
}

func newStopped(known truth) stopped {
	s := stopped{known: known, raw: make(map[string]string), used: make(map[string]observe.Revocation), tokens: make(map[string]bool), entities: make(map[string]bool)}
	for accessor, hash := range known.AccessorHash {
		s.raw[hash] = accessor
	}
	return s
}

// by carries decisions out, and returns which tokens they hit.
func (s *stopped) by(decided []pipeline.Decided, now time.Time) map[string]escalation.Action {
	hit := make(map[string]escalation.Action)
	for _, d := range decided {
		if d.Alert.Record != nil {
			s.used[d.Identity.Accessor] = d.Revocation(now)
		}
		if d.Decision.Takes(escalation.Revoke) {
			for _, accessor := range s.revoke(d.Identity.Accessor, now) {
				hit[accessor] = escalation.Revoke
			}
		}
		if d.Decision.Takes(escalation.Disable) {
			s.entities[d.Identity.Entity.ID] = true
			for accessor, token := range s.known.Identities {
				if token.Entity == d.Identity.Entity.ID {
					hit[accessor] = escalation.Disable
				}
			}
		}
		s.sealed = s.sealed || d.Decision.Takes(escalation.Seal)
	}
	return hit
}

// revoke ends a token and its descendants, and returns their accessors. Of the orphans the daemon knows those that were
// made in the story.
func (s *stopped) revoke(accessor string, now time.Time) []string {
	if accessor == "" || s.tokens[accessor] {
		return nil
	}
	s.tokens[accessor] = true
	r := s.used[accessor]
	r.Cluster, r.At, r.Accessors = cluster, now, []string{accessor, cmp.Or(s.known.AccessorHash[accessor], accessor)}
	s.revocations = observe.Revocations(s.revocations, r)
	all := []string{accessor}
	for child, token := range s.known.Identities {
		if token.Maker == accessor || !token.Orphan && token.Parent == accessor {
			all = append(all, s.revoke(child, now)...)
		}
	}
	return all
}

// has reports whether whoever acts in an alert cannot do so any more.
func (s *stopped) has(a *alert.Alert) bool {
	if s.sealed || a.Record == nil {
		return s.sealed
	}
	actor := a.Record.Actor()
	return s.entities[actor.EntityID] || s.tokens[cmp.Or(s.raw[actor.Accessor], actor.Accessor)]
}
