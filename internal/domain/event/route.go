package event

import (
	"slices"
)

// About is what a route goes by.
type About struct {
	Kind   Kind
	Level  int    // that Wazuh gives the event
	Action string // that was decided, asked for or carried out; empty: none

	Incident string
	Digest   bool // the event is a daily digest

	Undelivered Destination // that the event is about; empty: none
}

func aboutOf(e Event) About {
	about := About{Kind: e.Kind, Level: e.WazuhLevel(), Incident: e.Incident, Digest: e.Digest != nil}
	switch {
	case e.Decision != nil:
		about.Action = e.Decision.Action
	case e.Response != nil:
		about.Action = e.Response.Action
	case e.Approval != nil:
		about.Action = e.Approval.Action
	}
	if e.Undelivered != nil {
		about.Undelivered = Destination(e.Undelivered.To)
	}
	return about
}

// Route says which of the events that go to analysisd go to another destination, too. An empty list stands for all.
type Route struct {
	To       Destination
	Level    int // the least
	Kinds    []Kind
	Clusters []string // an event that is about no cluster is about each of them
	Actions  []string
	Digest   bool // it takes the daily digest, whatever Level, Kinds and Actions say
	Pager    bool // it never takes that
}

// Takes reports whether a message is for the route's destination. notified says that the destination has had a message
// about the same incident: then it also gets the incident's outcomes, at any level.
func (r Route) Takes(m Message, notified bool) bool {
	if m.About.Undelivered != "" && m.About.Undelivered == r.To { // it would wait with the others, and be given up with them
		return false
	}
	if m.About.Digest && (r.Digest || r.Pager) {
		return !r.Pager && has(r.Clusters, m.Cluster)
	}
	level := m.About.Level >= r.Level || (notified && m.Follows())
	action := has(r.Actions, m.About.Action) || (notified && m.isTriage()) // triage has no action
	cluster := m.Cluster == "" || has(r.Clusters, m.Cluster)
	return level && action && cluster && has(r.Kinds, m.About.Kind)
}

// Follows reports whether a message says what became of an incident.
func (m Message) Follows() bool {
	outcome := m.About.Kind == KindResponse || m.About.Kind == KindApproval || m.isTriage()
	return outcome && m.About.Incident != ""
}

func (m Message) isTriage() bool {
	return m.About.Kind == KindAcknowledged || m.About.Kind == KindClosed
}

func has[T comparable](list []T, value T) bool { return len(list) == 0 || slices.Contains(list, value) }

// Copy is the message that a route makes of one to analysisd. It waits for no echo: where it is not known whether
// people were told before, they are told again.
func (r Route) Copy(m Message) Message {
	return Message{EventID: m.EventID, Destination: r.To, Alert: m.Alert, Body: m.Wording.beside(m.Body), About: m.About}
}
