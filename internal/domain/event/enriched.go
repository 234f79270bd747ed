package event

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/domain/incident"
)

// Enriched makes the event about a decided alert.
func Enriched(in escalation.Input, decision escalation.Decision, incident string) Event {
	a := in.Alert
	e := Event{
		V: Version, Kind: KindEnriched, ID: IDOf(KindEnriched, a.Key.String()),
		AlertID: a.ID, Agent: AgentOf(a), Cluster: in.State.Cluster, Manager: a.Node,
		Rule:     &Rule{ID: a.Rule.Shown(), Level: a.Rule.Level, Description: a.Rule.Description},
		Decision: decisionOf(decision),
		Incident: incident,
	}
	if record := a.Record; record != nil {
		e.Actor = actorOf(in.Identity)
		e.Request = requestOf(record)
		e.Request.Network = in.Place.Network
		e.Seen = &Seen{
			Requests: in.Seen.Requests, Reads: in.Seen.Reads, Deletes: in.Seen.Deletes, Denied: in.Seen.Denied,
			Paths: in.Seen.Paths, FirstToday: in.Seen.FirstToday, AtLeast: in.Seen.AtLeast,
			Logins: in.Seen.Lately.Logins + in.Seen.Lately.Failed, LatestPaths: in.Seen.Lately.Latest,
		}
	}
	if evidence := in.Evidence; evidence != nil {
		e.Claim = &Claim{
			Claimed: evidence.Claim.Times, Counted: evidence.Counted, Missing: evidence.Missing,
			WithinS: int64(evidence.Claim.Within.Seconds()), Verdict: string(evidence.Verdict()),
		}
	}
	if s := decision.Silence; s != nil {
		e.Silence = &Silence{ID: s.ID, By: s.By, Until: stamp(s.Until), Why: s.Why}
	}
	e.Level, e.MITRE = LevelOf(in, decision), techniquesOf(a.Rule.Techniques, decision.References)
	e.describe(accountOf(in, decision, e.Level, incident))
	return e
}

// OfIncident adds the title, severity and type of the event's incident, which may be nil. An alert that pages leads with
// the title, if there is room: the beginning of the sentence becomes the subject of Wazuh's mail.
func (e Event) OfIncident(n *incident.Incident) Event {
	if n == nil {
		return e
	}
	e.Title = n.Title()
	e.Severity = n.Severity.String()
	e.IncidentType = string(cmp.Or(n.Type, incident.Anomaly))
	titled := e.Title + ". " + e.Sentence
	pages := e.Kind == KindEnriched && e.Calls() && n.Severity > incident.Low
	if pages && len(titled) <= maxSentence {
		e.Sentence = titled
	}
	return e
}

// Planned adds the plan of the response that follows from what the event tells.
func (e Event) Planned(plan string, action escalation.Action) Event {
	e.Response = &Response{Plan: plan, Action: action.String(), State: "decided"}
	return e
}

var technique = regexp.MustCompile(`^T\d{4}(?:\.\d{3})?$`)

// techniquesOf are the ATT&CK techniques that Wazuh's rule and ours name, each once.
func techniquesOf(lists ...[]string) []string {
	var found []string
	for _, name := range slices.Concat(lists...) {
		if technique.MatchString(name) && !slices.Contains(found, name) {
			found = append(found, name)
		}
	}
	return found
}

// Late makes the one event that may follow Enriched's about the same alert, when who it was was found out later.
func Late(in escalation.Input, decision escalation.Decision, incident string) Event {
	e := Enriched(in, decision, incident)
	e.ID, e.Late = IDOf(KindEnriched, in.Alert.Key.String(), "late"), true
	return e
}

// Proved makes the one event that may follow Enriched's about an alert whose rule claimed more than had been counted,
// when records that came later prove the claim.
func Proved(in escalation.Input, decision escalation.Decision, incident string) Event {
	e := Enriched(in, decision, incident)
	e.ID, e.Late = IDOf(KindEnriched, in.Alert.Key.String(), "proved"), true
	return e
}

// Uncovered makes the one event that may follow Enriched's about an alert that was left to a response under way, when
// that has ended and turned out not to cover it.
func Uncovered(in escalation.Input, decision escalation.Decision, incident string) Event {
	e := Enriched(in, decision, incident)
	e.ID, e.Late = IDOf(KindEnriched, in.Alert.Key.String(), "uncovered"), true
	return e
}

// AgentOf is the agent in whose name events about the alert are published.
func AgentOf(a *alert.Alert) Agent {
	return Agent{ID: string(a.Agent.ID), Name: a.Agent.Name, IP: a.Agent.IP}
}

func requestOf(record *alert.Record) *Request {
	path, unclean := record.UsedPath()
	checked := ""
	if unclean {
		checked = record.Path
	}
	return &Request{
		ID: record.RequestID, Time: stamp(record.Written()), Operation: record.Operation, Path: path, PathChecked: checked,
		Outcome: string(record.Outcome()), RemoteAddress: record.RemoteAddress, UserAgent: record.UserAgent, Cut: record.Cut,
		Namespace: record.Namespace, ClientAddress: record.From(), ForwardedFor: record.Client.Claimed,
	}
}

func actorOf(id identity.Identity) *Actor {
	actor := &Actor{
		Name: id.Name(), Rung: id.Rung.String(), Confidence: string(id.Confidence), Why: string(id.Why),
		Accessor: id.Accessor, AccessorHash: id.AccessorHash,
		Token: Token{
			Type: id.Token.Type, DisplayName: id.Token.DisplayName, Namespace: id.Token.Namespace, Path: id.Token.Path, State: string(id.Token.State),
			Created: stamp(id.Token.Created), Expires: stamp(id.Token.Expires),
			TTLSeconds: int64(id.Token.TTL), Orphan: id.Token.Orphan, Metadata: pairsOf(id.Token.Metadata),
		},
		Policies: Policies{All: id.Policies.All, Token: id.Policies.Token, Identity: id.Policies.Identity},
	}
	if actor.Token.State == "" {
		actor.Token.State = string(identity.StateUnknown)
	}
	if jwt := id.JWT; jwt != nil {
		actor.JWT = &JWT{Issuer: jwt.Issuer, ID: jwt.ID, Agent: jwt.Agent, AgentEntity: jwt.AgentEntity}
	}
	if id.Owner != nil {
		actor.Owner = id.Owner.Name
	}
	if id.Reach != nil {
		actor.Powers = id.Reach.Powers
	}
	if entity := id.Entity; entity != nil {
		actor.Entity = &Entity{ID: entity.ID, Name: entity.Name, Disabled: entity.Disabled, Metadata: pairsOf(entity.Metadata)}
		for _, alias := range entity.Aliases {
			actor.Entity.Aliases = append(actor.Entity.Aliases, fmt.Sprintf("%s (%s)", alias.Called(), alias.MountType))
		}
		for _, group := range slices.Concat(entity.DirectGroups, entity.InheritedGroups) {
			name := group.Name
			if name == "" {
				name = group.ID
			}
			actor.Entity.Groups = append(actor.Entity.Groups, name)
		}
	}
	return actor
}

func decisionOf(d escalation.Decision) *Decision {
	out := &Decision{
		Action: d.Action.String(), Wanted: d.Wanted.String(), Rule: d.Rule, By: d.By, ForS: d.For, Severity: d.Severity, Alone: d.Alone,
		Reasons: d.Reasons, Evidence: d.Evidence, Held: heldText(d.Held),
	}
	for _, act := range d.Also {
		if !act.Asks { // a question has an event of its own
			out.Also, out.ForS = append(out.Also, act.Action.String()), max(out.ForS, act.For)
		}
	}
	if d.Undone != "" {
		out.Held = append(out.Held, escalation.NoResponder+": "+d.Undone)
	}
	if next, ok := d.Next(); ok && d.Action >= escalation.Notify {
		out.Next, out.NextHeld = next.Action.String(), heldText(next.Held)
	}
	return out
}

func heldText(held []escalation.Held) []string {
	var words []string
	for _, h := range held {
		words = append(words, h.Guard+": "+h.Reason)
	}
	return words
}

func pairsOf(m map[string]string) []string {
	var out []string
	for key, value := range m {
		out = append(out, key+"="+value)
	}
	slices.Sort(out)
	return out
}
