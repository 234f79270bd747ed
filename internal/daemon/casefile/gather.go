package casefile

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/domain/incident"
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

	certified bool // there is a certificate that the cluster was closed
}

// gather puts an incident together. It is pure.
func gather(m material, now time.Time) *Incident {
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
	told := make([]event.Call, len(own))
	for i := range own {
		told[i] = own[i].Call
	}
	n.activities, n.Others = event.Activities(told)
	for i := range n.activities {
		n.Deeds = append(n.Deeds, n.activities[i].Listed())
	}
	_, whole := pathsOf(requests)
	n.Requests.Earlier = whole.Secrets - n.Requests.Secrets
	gravest := gravestOf(m.alerts)
	if gravest != nil {
		n.Alert, n.Asked = gravest.AlertID, max(n.Asked, gravest.decision.Wanted)
		n.Actor = actorOf(m.alerts, gravest)
		n.Why = whyOf(m.alerts, gravest)
		if g := lastGoal(m.goals, n.Asked); g != nil { // what has held one alert back did not hold another, or people approved
			n.Why.State, n.Why.Unsure = g.State, false
		}
		n.UsedBy, n.misused = userOf(m.alerts, n.Actor)
	}
	if len(own) > 0 { // by Vault's clock
		n.Begin, n.End = own[0].at(), own[len(own)-1].at()
	}
	n.Sentence = display.Word(n.Actor.Name, maxText) + ": its alerts are not kept"
	if gravest != nil {
		n.Sentence = event.Summary{
			Gravest: gravest.in, Asked: n.Asked, Who: n.Actor.Identity, Activities: n.activities, Span: n.End.Sub(n.Begin), From: n.fromText(),
		}.Sentence()
	}
	n.Done = doneOf(m.told(), gravest)
	if m.certified {
		n.Done = append(n.Done, Step{Text: "That is certified. This prints the signed proof: enrich incident certificate " + n.ID})
	}
	n.Verdict = verdictOf(m)
	n.Remaining = remainingOf(m.goals)
	n.Next = n.nextOf(gravest, m, now)
	return n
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

// meaning is a text without the rule that it comes from: several can say the same.
func meaning(text string) string {
	text, _, _ = strings.Cut(text, " (Wazuh rule ")
	return text
}

func whyOf(alerts []seen, gravest *seen) Why {
	d := gravest.decision
	why := Why{Rule: d.Rule, Decided: d.Action, Because: gravest.because()}
	asked, listed := make(map[string]bool), map[string]bool{meaning(why.Because): true}
	for i := range alerts {
		s := &alerts[i]
		if by := s.decision.Rule + " " + s.RuleID; s.decision.Wanted >= escalation.Watch && !asked[by] && len(why.Signs) < maxSigns {
			asked[by] = true
			if text := s.because(); text != "" && !listed[meaning(text)] {
				listed[meaning(text)] = true
				why.Signs, why.At = append(why.Signs, text), append(why.At, s.at())
			}
		}
	}
	for i := range alerts {
		if silence := alerts[i].decision.Silence; silence != nil && !slices.Contains(why.Silent, silence.String()) {
			why.Silent = append(why.Silent, silence.String())
		}
	}
	for _, held := range d.Held {
		why.Held = append(why.Held, held.Reason)
		why.Unsure = why.Unsure || held.Guard == "corroboration"
	}
	if why.Undone = d.Undone != ""; why.Undone {
		why.Held = append(why.Held, d.Undone)
	}
	return why
}

// fromText says where the requests came from.
func (n *Incident) fromText() string {
	if len(n.Places) == 0 {
		return ""
	}
	first, text := n.Places[0], "" // the oddest
	if len(n.Places) > 1 && !first.Outside || first.Address == "" {
		return text + " from " + display.Count(len(n.Places), "address")
	}
	if len(n.Places) > 1 && first.Secrets < n.Requests.Secrets {
		text += ", partly"
	}
	text += " from " + display.Word(first.Address, maxText)
	if first.Outside {
		text += ", which is in none of the declared networks"
	}
	return text
}

// Nameless says whether it is a root token that belongs to nobody.
func (a Actor) Nameless() bool { return a.Kind == "root" && a.Identity.Entity == nil }

// doneOf says what custom-vault and people have done. What was only decided stands in Why.
func doneOf(entries []ledger.Entry, gravest *seen) []Step {
	var done []Step
	for _, e := range entries {
		if e.Kind != ledger.Decided && e.Kind != ledger.Closed && e.Kind != ledger.Asserted {
			done = append(done, Step{At: e.At.UTC(), Text: e.Text})
		}
	}
	switch {
	case len(done) > 0:
		return done
	case gravest == nil || gravest.decision.Action < escalation.Notify:
		return []Step{{Text: "Nothing was stopped. custom-vault watches the actor"}}
	}
	return []Step{{Text: "Nothing was stopped. custom-vault has only raised an alert in Wazuh"}}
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

var ofRootToken = regexp.MustCompile(` of (?:token|root)([ ,;.]|$)`)

// because is why the alert matters. A root token that belongs to nobody has a name that says nothing.
func (s *seen) because() string {
	why := event.Enriched(s.in, s.decision, "").Why
	who := Actor{Kind: escalation.KindOf(s.in.Identity), Identity: s.in.Identity}
	if name := who.Identity.Name(); who.Nameless() && (name == "token" || name == "root") {
		why = ofRootToken.ReplaceAllString(why, " of this root token$1")
		if rest, first := strings.CutPrefix(why, name+" "); first {
			why = "this root token " + rest
		}
	}
	return why
}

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

// userOf says who probably used a login that Vault has confirmed; empty: the login is not certain itself.
func userOf(alerts []seen, who Actor) (text string, misused bool) {
	if who.Identity.Confidence != identity.Confirmed {
		return "", false
	}
	for i := range alerts {
		if alerts[i].implies(escalation.OtherHands) {
			return ". Probably somebody used it who should not have it", true
		}
	}
	return ". It is not known who used it", false
}

// Called is what a person is told of a name that the store has. Nobody has none, but an address.
func Called(name, subject string) string {
	if address, nobody := strings.CutPrefix(subject, "address:"); nobody {
		return "somebody at " + display.Word(address, maxText)
	}
	return display.Word(name, maxText)
}
