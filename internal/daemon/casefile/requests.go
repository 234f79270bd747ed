package casefile

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/store"
)

// seen is an alert with what the daemon knew when it decided about it.
type seen struct {
	store.Alert
	in       escalation.Input
	decision escalation.Decision
	before   bool // the incident had not begun
}

// at is when it happened, by Vault's clock if that is known.
func (s *seen) at() time.Time { return escalation.EvidenceTime(s.in.Alert).UTC() }

// How a request ended.
const (
	allowed = "allowed"
	denied  = "denied"
	failed  = "failed"
	unknown = "unknown"
)

func outcomeOf(r *alert.Record) string {
	switch r.Outcome() {
	case alert.Done:
		return allowed
	case alert.Denied:
		return denied
	case alert.Failed:
		return failed
	case alert.Asked:
		if r.Auth.Judged && r.Auth.Allowed && !r.Login() && !r.Cut {
			return allowed
		}
	}
	return unknown
}

// request is what was asked of Vault once. It has up to two records, and a record can have more than one alert.
type request struct {
	*seen
	outcome string
	path    string
	did, do string
}

// requestsOf gives each request once, in the order of their time: by the record that tells most.
func requestsOf(alerts []seen) []request {
	var all []request
	place := make(map[string]int)
	for i := range alerts {
		record := alerts[i].in.Alert.Record
		if record == nil {
			continue
		}
		next := request{seen: &alerts[i], outcome: outcomeOf(record)}
		next.did, next.do, next.path = event.Phrase(record)
		at, known := place[record.RequestID]
		switch {
		case record.RequestID == "" || !known:
			place[record.RequestID] = len(all)
			all = append(all, next)
		case all[at].outcome == unknown || record.Type == "response":
			all[at] = next
		}
	}
	slices.SortStableFunc(all, func(a, b request) int { return a.at().Compare(b.at()) })
	return all
}

// noSecrets are mounts that have none.
var noSecrets = []string{"sys/", "auth/", "identity/", "cubbyhole/"}

// readsSecret says whether a request is for a secret, or for one that is made for it.
func (r *request) readsSecret() bool { return asksForSecret(r.in.Alert.Record, r.path) }

// GivesSecret says whether a record shows that Vault has allowed somebody to read a secret.
func GivesSecret(record *alert.Record) bool {
	return asksForSecret(record, record.Path) && outcomeOf(record) == allowed
}

func asksForSecret(record *alert.Record, path string) bool {
	if record.Operation != "read" || slices.ContainsFunc(noSecrets, func(mount string) bool { return strings.HasPrefix(path, mount) }) {
		return false
	}
	inMount := strings.TrimPrefix(path, record.MountPoint)
	return !strings.HasPrefix(inMount, "metadata/") && inMount != "config"
}

func (e *Ended) add(outcome string) {
	switch outcome {
	case allowed:
		e.Allowed++
	case denied:
		e.Denied++
	case failed:
		e.Failed++
	default:
		e.Unknown++
	}
}

// maxPaths bounds what is listed.
const maxPaths = 1000

// pathsOf groups requests by what they asked for. The worst come first.
func pathsOf(requests []request) (paths []Path, count Requests) {
	place := make(map[[2]string]int)
	secrets, deleted := make(map[string]bool), make(map[string]bool)
	for i := range requests {
		r := &requests[i]
		count.All++
		count.add(r.outcome)
		secret := r.readsSecret()
		if secret && r.outcome == allowed {
			secrets[r.secret()] = true
		}
		if r.outcome == allowed && r.in.Alert.Record.MountType == "kv" && (strings.Contains(r.did, "deleted") || strings.Contains(r.did, "destroyed")) {
			deleted[r.secret()] = true
		}
		key := [2]string{r.did, r.path}
		at, known := place[key]
		if !known {
			if len(paths) == maxPaths {
				continue
			}
			at = len(paths)
			place[key] = at
			paths = append(paths, Path{Path: r.path, Did: r.did, First: r.at(), Secret: secret, Honey: r.in.Place.Honey, rank: rankOf(r)})
		}
		paths[at].add(r.outcome)
	}
	count.Secrets, count.Deleted = len(secrets), len(deleted)
	slices.SortStableFunc(paths, func(a, b Path) int { return cmp.Compare(a.rank, b.rank) })
	return paths, count
}

// rankOf orders requests: honey paths first, then the worst deeds that happened, then what was refused.
func rankOf(r *request) int {
	deed, ok := deedOf(r)
	switch {
	case r.in.Place.Honey:
		return -1
	case !ok:
		deed = len(deeds)
	}
	if r.outcome != allowed {
		deed += len(deeds) + 1
	}
	return deed
}

// pause is how long requests may rest that belong together.
const pause = time.Minute

// leadUp takes what led up to an incident into it: the requests from the same address, back to the first pause.
func leadUp(alerts []seen) {
	first := slices.IndexFunc(alerts, func(s seen) bool { return !s.before && s.in.Alert.Record != nil })
	if first < 0 {
		return
	}
	next := &alerts[first]
	for i := first - 1; i >= 0; i-- {
		s := &alerts[i]
		if s.in.Alert.Record == nil || s.in.Alert.Record.From() != next.in.Alert.Record.From() {
			continue
		}
		if next.at().Sub(s.at()) > pause {
			return
		}
		s.before, next = false, s
	}
}

// placesOf groups requests by where they came from: outside of all networks first, then the busiest.
func placesOf(requests []request) []Place {
	var places []Place
	read := make(map[[2]string]bool) // address and path
	for i := range requests {
		r := &requests[i]
		from := r.in.Alert.Record.From()
		at := slices.IndexFunc(places, func(p Place) bool { return p.Address == from })
		if at < 0 {
			if len(places) == maxPaths {
				continue
			}
			at = len(places)
			places = append(places, Place{Address: from, Network: r.in.Place.Network, Outside: r.in.Place.Outside, First: r.at()})
		}
		places[at].Requests, places[at].Last = places[at].Requests+1, r.at()
		if key := [2]string{from, r.secret()}; r.outcome == allowed && r.readsSecret() && !read[key] {
			read[key] = true
			places[at].Secrets++
		}
	}
	slices.SortStableFunc(places, func(a, b Place) int {
		if a.Outside != b.Outside {
			return map[bool]int{true: -1, false: 1}[a.Outside]
		}
		return cmp.Compare(b.Requests, a.Requests)
	})
	return places
}
