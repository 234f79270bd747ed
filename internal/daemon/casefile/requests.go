package casefile

import (
	"cmp"
	"slices"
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

// request is what was asked of Vault once. It has up to two records, and a record can have more than one alert.
type request struct {
	*seen
	event.Call
}

// requestsOf gives each request once, in the order of their time: by the record that tells most.
func requestsOf(alerts []seen) []request {
	raw := make([]*alert.Alert, len(alerts))
	for i := range alerts {
		raw[i] = alerts[i].in.Alert
	}
	var all []request
	for _, i := range event.OnePerRequest(raw) {
		all = append(all, request{seen: &alerts[i], Call: event.CallOf(raw[i])})
	}
	return all
}

func (e *Ended) add(outcome string) {
	switch outcome {
	case event.CallAllowed:
		e.Allowed++
	case event.CallDenied:
		e.Denied++
	case event.CallFailed:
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
		count.add(r.Ended)
		secret := r.ReadsSecret()
		if secret && r.Ended == event.CallAllowed {
			secrets[r.Secret()] = true
		}
		if r.Ended == event.CallAllowed && r.DeletesSecret() {
			deleted[r.Secret()] = true
		}
		key := [2]string{r.Did, r.Path}
		at, known := place[key]
		if !known {
			if len(paths) == maxPaths {
				continue
			}
			at = len(paths)
			place[key] = at
			paths = append(paths, Path{Path: r.Path, Did: r.Did, First: r.at(), Secret: secret, Honey: r.in.Place.Honey, rank: rankOf(r)})
		}
		paths[at].add(r.Ended)
	}
	count.Secrets, count.Deleted = len(secrets), len(deleted)
	slices.SortStableFunc(paths, func(a, b Path) int { return cmp.Compare(a.rank, b.rank) })
	return paths, count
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
		if key := [2]string{from, r.Secret()}; r.Ended == event.CallAllowed && r.ReadsSecret() && !read[key] {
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

// rankOf orders requests: honey paths come first.
func rankOf(r *request) int {
	if r.in.Place.Honey {
		return -1
	}
	return r.Rank()
}
