package casefile

import (
	"cmp"
	"slices"
	"strings"
	"sync"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/domain/incidentview"
	"custom-vault/internal/domain/rules"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/respond/ledger"
)

// material is what is kept of an incident.
type material struct {
	row     incident.Incident
	alerts  []seen // by their time
	entries []ledger.Entry
	goals   []goal // the oldest first
	secrets incidentview.SecretFacts

	sealed    time.Time // since when the cluster is sealed by a plan
	halted    bool
	certified bool // there is a certificate that the cluster was closed
}

// gather puts an incident together. It is pure.
func gather(m material, now time.Time) *Incident {
	facts := m.facts(now)
	m.alerts = m.ofActor()
	requests := requestsOf(m.alerts)
	own := slices.DeleteFunc(slices.Clone(requests), func(r request) bool { return r.before })
	n := &Incident{
		ID: m.row.ID, Cluster: m.row.Cluster, Subject: m.row.Subject, Asked: m.row.Highest, Begin: m.row.Opened.UTC(), End: m.row.Last.UTC(), Alerts: m.row.Alerts,
		Actor: Actor{Name: m.row.Name}, Places: placesOf(own), Tokens: familyOf(requests), Timeline: timelineOf(m, requests),
	}
	for _, place := range slices.Concat(n.Places, placesOf(requests)) {
		if place.Address != "" && !slices.Contains(n.Addresses, place.Address) {
			n.Addresses = append(n.Addresses, place.Address)
		}
	}
	n.Paths, n.Requests = pathsOf(own)
	n.View = incidentview.Build(facts)
	n.Sentence = n.View.Title + ". " + n.View.Summary
	n.Next = stepsOf(n.View.Next)
	_, whole := pathsOf(requests)
	n.Requests.Earlier = whole.Secrets - n.Requests.Secrets
	gravest := gravestOf(m.alerts)
	if gravest != nil {
		n.Alert, n.Asked = gravest.AlertID, max(n.Asked, gravest.decision.Wanted)
		n.Actor = actorOf(m.alerts, gravest)
		n.Why = whyOf(m.alerts, gravest)
		if g := lastGoal(m.goals, n.Asked); g != nil { // what has held one alert back did not hold another, or people approved
			n.Why.State = g.State
		}
		n.misused = isMisused(m.alerts, n.Actor)
	}
	if len(own) > 0 { // by Vault's clock
		n.Begin, n.End = own[0].at(), own[len(own)-1].at()
	}
	n.Done = doneOf(m.told(), gravest)
	if m.certified {
		n.Done = append(n.Done, Step{Text: "The seal is certified. To print the signed proof: enrich incident certificate " + n.ID})
	}
	n.Verdict = verdictOf(m)
	n.Remaining = remainingOf(facts.Plans)
	return n
}

// stepsOf gives steps the form of the field next.
func stepsOf(steps []event.Step) (all []Step) {
	for _, step := range steps {
		all = append(all, Step{Text: step.Text, Commands: step.Commands, Note: step.Note})
	}
	return all
}

// gravestOf is the alert about which a rule asked for most; among equals the last one, which knows most.
func gravestOf(alerts []seen) (gravest *seen) {
	for i := range alerts {
		s := &alerts[i]
		if gravest == nil || cmp.Or(cmp.Compare(s.decision.Wanted, gravest.decision.Wanted), cmp.Compare(s.decision.Severity, gravest.decision.Severity)) >= 0 {
			gravest = s
		}
	}
	return gravest
}

// actorOf is who it was by the gravest alert, or by another one of the same actor about whom more was known.
func actorOf(alerts []seen, gravest *seen) Actor {
	who := gravest.in.Identity
	for i := range alerts {
		if other := alerts[i].in.Identity; other.Subject() == who.Subject() && other.Better(who) {
			who = other
		}
	}
	return Actor{Name: who.Name(), Kind: escalation.KindOf(who), Identity: who}
}

// maxSigns bounds what is told of the other alerts.
const maxSigns = 5

// whyOf fills the field why. Its reasons are those of the decisions, so their numbers are of that moment.
func whyOf(alerts []seen, gravest *seen) Why {
	d := gravest.decision
	why := Why{Rule: d.Rule, Decided: d.Action, Because: gravest.because()}
	listed := map[string]bool{incidentview.ReasonKey(&gravest.in, &d): true}
	for i := range alerts {
		s := &alerts[i]
		key := incidentview.ReasonKey(&s.in, &s.decision)
		if s.decision.Wanted >= escalation.Watch && !listed[key] && len(why.Signs) < maxSigns {
			listed[key] = true
			if text := s.because(); text != "" {
				why.Signs = append(why.Signs, text)
			}
		}
		if silence := s.decision.Silence; silence != nil && !slices.Contains(why.Silent, silence.String()) {
			why.Silent = append(why.Silent, silence.String())
		}
	}
	for _, held := range d.Held {
		why.Held = append(why.Held, held.Reason)
	}
	if d.Undone != "" {
		why.Held = append(why.Held, d.Undone)
	}
	return why
}

// Nameless says whether it is a root token that belongs to nobody.
func (a Actor) Nameless() bool { return a.Kind == "root" && a.Identity.Entity == nil }

var noResponseKinds = []ledger.Kind{ledger.Decided, ledger.Closed, ledger.Asserted, ledger.Acknowledged, ledger.Assigned, ledger.Commented}

// doneOf says what custom-vault and people have done. What was only decided stands in Why.
func doneOf(entries []ledger.Entry, gravest *seen) []Step {
	var done []Step
	for _, e := range entries {
		if !slices.Contains(noResponseKinds, e.Kind) {
			done = append(done, Step{At: e.At.UTC(), Text: e.Text})
		}
	}
	switch {
	case len(done) > 0:
		return done
	case gravest == nil || gravest.decision.Action < escalation.Notify:
		return []Step{{Text: "No response: the activity is only observed"}}
	}
	return []Step{{Text: "No response: custom-vault has only raised an alert"}}
}

// verdictOf is what a person has said last, and how many alerts have come since.
func verdictOf(m material) *Verdict {
	var last *Verdict
	for _, e := range m.entries {
		if e.Kind == ledger.Closed {
			last = &Verdict{Is: e.Outcome, Why: e.Text, By: e.By, At: e.At.UTC()}
		}
	}
	if last == nil {
		return nil
	}
	for i := range m.alerts {
		if m.alerts[i].in.Now.After(last.At) {
			last.More++
		}
	}
	return last
}

// because is why the alert matters.
func (s *seen) because() string { return event.Why(s.in, s.decision) }

// everDefault has the default rules of all releases.
var everDefault = sync.OnceValues(func() (*rules.Set, error) { return rules.Load(nil, rules.Default, rules.Retired) })

// implies reports whether a rule that matched implies something. 0.1.0 did not store that, so the shipped rules are asked, too.
func (s *seen) implies(what escalation.Implication) bool {
	if slices.Contains(s.decision.Implies, what) {
		return true
	}
	if len(s.decision.Matched) == 0 {
		return false
	}
	shipped, err := everDefault()
	return err == nil && slices.ContainsFunc(shipped.Rules, func(rule rules.Rule) bool {
		return rule.Implies == what && slices.Contains(s.decision.Matched, rule.Name)
	})
}

// isMisused reports whether a login that Vault has confirmed was probably used by an attacker.
func isMisused(alerts []seen, who Actor) bool {
	implied := slices.ContainsFunc(alerts, func(s seen) bool { return s.implies(escalation.OtherHands) })
	return implied && who.Identity.Confidence == identity.Confirmed
}

// Called returns a stored name as it is shown. An anonymous client has only an address.
func Called(name, subject string) string {
	if address, nobody := strings.CutPrefix(subject, "address:"); nobody {
		return "a client at " + display.Word(address, maxText)
	}
	return display.Word(name, maxText)
}
