package incidentview

import (
	"cmp"
	"slices"

	"custom-vault/internal/domain/event"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/platform/display"
)

// Bounds on what a view lists.
const (
	maxOrigins = 100
	maxOthers  = 20
	maxPath    = 300 // bytes
)

// builder holds what several parts of a view are made from.
type builder struct {
	*Facts
	containment containment
	isSuspect   []bool    // for each alert
	requests    []request // all of them
	suspect     []request
	activities  []event.Activity
	graph       []Credential
	main        *Alert // about which a rule asked for most; nil if no alert is kept
	who         identity.Identity
}

// Build builds the view of an incident.
func Build(f Facts) View {
	b := newBuilder(&f)
	v := View{
		Header: headerOf(&f, &b.containment), Actor: b.actor(), Origins: b.origins(),
		Responses: responsesOf(&f), Credentials: b.graph, Verdict: f.Verdict, Comments: append([]Comment{}, f.Comments...),
		Activities: []string{},
	}
	for i := range b.activities {
		v.Activities = append(v.Activities, event.Capitalize(b.activities[i].Listed()))
	}
	v.Totals, v.Secrets = b.count()
	v.Evidence = b.evidence(v.Totals)
	b.addRotations(&v)
	v.Summary = b.summary(&v)
	v.FirstResponse = b.firstResponse(v.Totals.SecretsRead)
	v.Next = b.nextSteps(&v)
	return v
}

func newBuilder(f *Facts) *builder {
	b := &builder{Facts: f, containment: containmentOf(f), isSuspect: Suspects(f)}
	b.requests = requestsOf(f, b.isSuspect)
	var calls []event.Call
	for _, r := range b.requests {
		if r.suspect {
			b.suspect = append(b.suspect, r)
			calls = append(calls, r.Call)
		}
	}
	b.activities, _ = event.Activities(calls)
	b.graph = b.credentials()
	b.containment.overlooked = b.overlookedTokens()
	b.main = b.mainAlert()
	if b.main == nil {
		return b
	}
	b.who = b.main.Input.Identity
	for i := range f.Alerts {
		if other := &f.Alerts[i].Input.Identity; other.Subject() == b.who.Subject() && other.Better(b.who) {
			b.who = *other
		}
	}
	return b
}

// mainAlert returns the suspect alert about which a rule asked for most. Among equals it prefers one with a known actor,
// then the last.
func (b *builder) mainAlert() (main *Alert) {
	weight := func(a *Alert) []int {
		isKnown := 0
		if a.Input.Identity.Subject() != "" {
			isKnown = 1
		}
		return []int{int(a.Decision.Wanted), isKnown, a.Decision.Severity}
	}
	hasSuspect := slices.Contains(b.isSuspect, true)
	for i := range b.Alerts {
		if hasSuspect && !b.isSuspect[i] {
			continue
		}
		if a := &b.Alerts[i]; main == nil || slices.Compare(weight(a), weight(main)) >= 0 {
			main = a
		}
	}
	return main
}

// count returns the totals, and the secrets that were read.
func (b *builder) count() (Totals, []Secret) {
	totals := Totals{Requests: len(b.suspect)}
	secrets := []Secret{}
	read, changed, deleted := make(map[string]bool), make(map[string]bool), make(map[string]bool)
	for i := range b.suspect {
		r := &b.suspect[i]
		name := r.record().Namespace + r.Secret()
		switch {
		case r.Ended == event.CallDenied:
			totals.Denied++
		case r.Ended != event.CallAllowed:
		case r.DeletesSecret():
			deleted[name] = true
		case r.ChangesSecret():
			changed[name] = true
		case r.ReadsSecret() && !read[name]:
			read[name] = true
			if len(secrets) < MaxSecrets {
				secrets = append(secrets, Secret{Path: display.Line(name, maxPath), First: r.at(), Decoy: r.Input.Place.Honey})
			}
		}
	}
	for i := range b.requests {
		if r := &b.requests[i]; !r.suspect && !r.Before {
			totals.OtherRequests++
		}
	}
	totals.SecretsRead, totals.SecretsChanged, totals.SecretsDeleted = len(read), len(changed), len(deleted)
	return totals, secrets
}

func (b *builder) origins() []Origin {
	origins := []Origin{}
	index := make(map[origin]int)
	for i := range b.suspect {
		r := &b.suspect[i]
		key := clientOf(r.record()).origin()
		at, known := index[key]
		if !known && len(origins) == maxOrigins {
			continue
		}
		if !known {
			at = len(origins)
			index[key] = at
			origins = append(origins, Origin{
				Address: display.Line(key.address, maxName), Client: display.Line(key.userAgent, maxPath),
				Network: r.Input.Place.Network, Outside: r.Input.Place.Outside, First: r.at(),
			})
		}
		origins[at].Requests++
		origins[at].Last = r.at()
	}
	slices.SortStableFunc(origins, func(a, b Origin) int { return cmp.Compare(b.Requests, a.Requests) })
	return origins
}
