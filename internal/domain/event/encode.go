package event

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strings"

	"custom-vault/internal/domain/wazuh"
	"custom-vault/internal/platform/display"
)

// MaxBody is the longest event, in bytes. It leaves room for the header, which holds the agent's id, name and address.
const MaxBody = wazuh.MaxMessage - 1535

// Bounds on single values, in bytes and items.
const (
	maxText = 2048
	maxItem = 256
	maxList = 64
)

// shortenings are left out one after the other, the least needed first, until an event is short enough.
var shortenings = []struct {
	name string
	drop func(*Event)
}{
	{"actor.token.metadata", func(e *Event) { withActor(e, func(a *Actor) { a.Token.Metadata = nil }) }},
	{"actor.entity.metadata", func(e *Event) { withEntity(e, func(n *Entity) { n.Metadata = nil }) }},
	{"actor.entity.groups", func(e *Event) { withEntity(e, func(n *Entity) { n.Groups = nil }) }},
	{"actor.policies.identity", func(e *Event) { withActor(e, func(a *Actor) { a.Policies.Identity = nil }) }},
	{"actor.policies.token", func(e *Event) { withActor(e, func(a *Actor) { a.Policies.Token = nil }) }},
	{"actor.entity.aliases", func(e *Event) { withEntity(e, func(n *Entity) { n.Aliases = nil }) }},
	{"response.nodes", func(e *Event) {
		if e.Response != nil {
			e.Response.Nodes = nil
		}
	}},
	{"actor.policies.all", func(e *Event) { withActor(e, func(a *Actor) { a.Policies.All = nil }) }},
	{"actor.powers", func(e *Event) { withActor(e, func(a *Actor) { a.Powers = nil }) }},
	{"request.user_agent", func(e *Event) {
		if e.Request != nil {
			e.Request.UserAgent = ""
		}
	}},
	{"rule.description", func(e *Event) {
		if e.Rule != nil {
			e.Rule.Description = ""
		}
	}},
}

func withActor(e *Event, change func(*Actor)) {
	if e.Actor != nil {
		change(e.Actor)
	}
}

func withEntity(e *Event, change func(*Entity)) {
	if e.Actor != nil && e.Actor.Entity != nil {
		change(e.Actor.Entity)
	}
}

// Encode returns the event as the one line of JSON that analysisd's json decoder takes: it begins with {" and is at
// most MaxBody long. What an event holds too much of is left out by whole fields, and named in shortened.
func (e Event) Encode() ([]byte, error) {
	e = e.bounded()
	body, err := marshal(e)
	for i := 0; err == nil && len(body) > MaxBody; i++ {
		if i == len(shortenings) {
			return nil, fmt.Errorf("event %s is %d bytes long with all that can be left out left out, at most %d", e.ID, len(body), MaxBody)
		}
		shortenings[i].drop(&e)
		e.Shortened = append(e.Shortened, shortenings[i].name)
		body, err = marshal(e)
	}
	if err != nil {
		return nil, fmt.Errorf("encode event %s: %w", e.ID, err)
	}
	return body, nil
}

type envelope struct {
	Integration string `json:"integration"`
	Event       Event  `json:"custom_vault"`
}

func marshal(e Event) ([]byte, error) {
	var out bytes.Buffer
	encoder := json.NewEncoder(&out)
	encoder.SetEscapeHTML(false) // "<" is one character, not six
	if err := encoder.Encode(envelope{Integration: "custom-vault", Event: e}); err != nil {
		return nil, err
	}
	return bytes.TrimSuffix(out.Bytes(), []byte("\n")), nil
}

// bounded returns a deep copy whose every text is short, valid, and of one type for analysisd.
func (e Event) bounded() Event {
	e.AlertID, e.Cluster, e.Manager = item(e.AlertID), item(e.Cluster), item(e.Manager)
	e.Agent = Agent{ID: item(e.Agent.ID), Name: item(e.Agent.Name), IP: item(e.Agent.IP)}
	e.Sentence, e.Why, e.Do, e.MITRE, e.Incident = text(e.Sentence), text(e.Why), text(e.Do), items(e.MITRE), item(e.Incident)
	e.Title, e.Severity, e.IncidentType = text(e.Title), item(e.Severity), item(e.IncidentType)
	e.Seen = changed(e.Seen, func(s *Seen) { s.LatestPaths = items(s.LatestPaths) })
	e.Rule = changed(e.Rule, func(r *Rule) { r.ID, r.Description = item(r.ID), text(r.Description) })
	e.Actor = changed(e.Actor, boundActor)
	e.Request = changed(e.Request, func(r *Request) {
		r.ID, r.Time, r.Operation, r.Path, r.PathChecked = item(r.ID), item(r.Time), item(r.Operation), text(r.Path), text(r.PathChecked)
		r.Outcome, r.RemoteAddress, r.UserAgent = item(r.Outcome), item(r.RemoteAddress), text(r.UserAgent)
		r.Namespace, r.ClientAddress, r.ForwardedFor, r.Network = text(r.Namespace), item(r.ClientAddress), item(r.ForwardedFor), item(r.Network)
	})
	e.Decision = changed(e.Decision, func(d *Decision) {
		d.Rule, d.By, d.Reasons, d.Evidence = item(d.Rule), item(d.By), texts(d.Reasons), texts(d.Evidence)
		d.Held, d.NextHeld = texts(d.Held), texts(d.NextHeld)
	})
	e.Silence = changed(e.Silence, func(s *Silence) { s.ID, s.By, s.Why = item(s.ID), item(s.By), text(s.Why) })
	e.Response = changed(e.Response, func(r *Response) {
		r.Plan, r.State, r.Detail, r.Nodes, r.Ordered = item(r.Plan), item(r.State), text(r.Detail), items(r.Nodes), item(r.Ordered)
	})
	e.Ledger = changed(e.Ledger, func(l *Ledger) { l.Name, l.Root, l.Signature = item(l.Name), item(l.Root), item(l.Signature) })
	e.Source = changed(e.Source, func(s *Source) { s.Location = text(s.Location) })
	e.Repeats = changed(e.Repeats, func(r *Repeats) {
		r.Actor, r.Rule, r.Targets, r.Addresses = item(r.Actor), item(r.Rule), items(r.Targets), items(r.Addresses)
	})
	e.OverBudget = changed(e.OverBudget, func(b *OverBudget) { b.Incidents = items(b.Incidents) })
	e.Digest = changed(e.Digest, func(d *DailyDigest) { d.Date, d.Incidents = item(d.Date), items(d.Incidents) })
	e.Undelivered = changed(e.Undelivered, func(u *Undelivered) { u.To = item(u.To) })
	e.Fault = changed(e.Fault, func(f *Fault) { f.Code, f.Of, f.Run = item(f.Code), item(f.Of), text(f.Run) })
	e.Gap = changed(e.Gap, func(g *Gap) { g.Source, g.File, g.Reason = item(g.Source), text(g.File), text(g.Reason) })
	return e
}

func boundActor(a *Actor) {
	a.Name, a.Why, a.Accessor, a.AccessorHash = item(a.Name), item(a.Why), item(a.Accessor), item(a.AccessorHash)
	a.Owner = item(a.Owner)
	t := &a.Token
	t.Type, t.DisplayName, t.Path, t.Metadata = item(t.Type), item(t.DisplayName), text(t.Path), items(t.Metadata)
	t.Namespace = text(t.Namespace)
	a.JWT = changed(a.JWT, func(j *JWT) {
		j.Issuer, j.ID, j.Agent, j.AgentEntity = item(j.Issuer), item(j.ID), item(j.Agent), item(j.AgentEntity)
	})
	a.Policies = Policies{All: items(a.Policies.All), Token: items(a.Policies.Token), Identity: items(a.Policies.Identity)}
	a.Powers = items(a.Powers)
	a.Entity = changed(a.Entity, func(n *Entity) {
		n.ID, n.Name = item(n.ID), item(n.Name)
		n.Aliases, n.Groups, n.Metadata = items(n.Aliases), items(n.Groups), items(n.Metadata)
	})
}

func changed[T any](v *T, change func(*T)) *T {
	if v == nil {
		return nil
	}
	c := *v
	change(&c)
	return &c
}

func text(s string) string { return settled(s, maxText) }
func item(s string) string { return settled(s, maxItem) }

func texts(list []string) []string { return each(list, text) }
func items(list []string) []string { return each(list, item) }

func each(list []string, bound func(string) string) []string {
	if len(list) == 0 {
		return nil
	}
	out := make([]string, 0, min(len(list), maxList))
	for i, s := range list {
		if i == maxList-1 && len(list) > maxList {
			return append(out, fmt.Sprintf("… and %d more", len(list)-i))
		}
		out = append(out, bound(s))
	}
	return out
}

// settled makes text of at most n bytes that keeps its type: a value that begins with "[" and parses as JSON would come
// out of analysisd as an array (string_op.c:186), and the indexer would refuse the alert; a blank before it prevents
// that. A NUL would end the event.
func settled(s string, n int) string {
	if strings.HasPrefix(s, "[") {
		return " " + display.Clip(s, n-1)
	}
	return display.Clip(s, n)
}
