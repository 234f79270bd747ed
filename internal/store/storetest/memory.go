package storetest

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/domain/lineage"
	"custom-vault/internal/domain/observe"
	"custom-vault/internal/respond/approval"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/store"
)

// Memory is a PipelineStore without SQL. No responder works on it, so it never has a plan, and its intents wait for
// ever; no operator does, so it has no silences. The zero value is empty. It is safe for concurrent use.
type Memory struct {
	mu        sync.Mutex
	cursors   map[string]string
	alerts    map[alert.Key]bool
	incidents map[string]incident.Incident
	intents   []response.Intent
	approvals []approval.Approval
	graph     lineage.Graph
}

// Commit keeps what the other methods return.
func (m *Memory) Commit(ctx context.Context, c store.Commit) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.alerts == nil {
		m.cursors, m.alerts, m.incidents = make(map[string]string), make(map[alert.Key]bool), make(map[string]incident.Incident)
	}
	maps.Copy(m.cursors, c.Bookmarks)
	m.graph.Add(c.Edges...)
	m.graph.AddUses(c.Uses...)
	before := make(map[alert.Key]bool)
	for i := range c.Alerts {
		key := c.Alerts[i].Key
		before[key], m.alerts[key] = m.alerts[key], true
	}
	for i := range c.Routine {
		m.alerts[c.Routine[i].Key] = true
	}
	for _, n := range c.Incidents {
		m.incidents[n.ID] = merged(m.incidents[n.ID], n)
	}
	for _, intent := range c.Intents {
		if !before[intent.Alert] && !slices.ContainsFunc(m.intents, func(i response.Intent) bool { return i.ID == intent.ID }) {
			m.intents = append(m.intents, intent)
		}
	}
	for _, asked := range c.Approvals {
		if !slices.ContainsFunc(m.approvals, func(a approval.Approval) bool { return a.ID == asked.ID }) {
			m.approvals = append(m.approvals, asked)
		}
	}
	return nil
}

// merged is an incident that knows what each of two copies knew.
func merged(stored, n incident.Incident) incident.Incident {
	if stored.ID == "" {
		return n
	}
	if !n.Last.Before(stored.Last) {
		stored.Name, stored.Last = n.Name, n.Last
	}
	if n.Alerts > stored.Alerts {
		stored.Subject = n.Subject
	}
	if n.Alerts >= stored.Alerts {
		stored.Type, stored.Actor = n.Type, n.Actor
	}
	stored.Severity = max(stored.Severity, n.Severity)
	if n.Grave.After(stored.Grave) {
		stored.Grave = n.Grave
	}
	if n.Highest > stored.Highest || stored.Rule == "" {
		stored.Rule = n.Rule
	}
	stored.Alerts, stored.Highest = max(stored.Alerts, n.Alerts), max(stored.Highest, n.Highest)
	return stored
}

// Bookmark returns the cursor of a source.
func (m *Memory) Bookmark(_ context.Context, source string) (string, bool, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	cursor, ok := m.cursors[source]
	return cursor, ok, nil
}

// Known tells which of the alerts were committed.
func (m *Memory) Known(_ context.Context, alerts []*alert.Alert) (map[alert.Key]bool, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	known := make(map[alert.Key]bool)
	for _, a := range alerts {
		if m.alerts[a.Key] {
			known[a.Key] = true
		}
	}
	return known, nil
}

func (m *Memory) latest(matches func(incident.Incident) bool) (latest *incident.Incident) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, n := range m.incidents {
		if matches(n) && (latest == nil || n.Last.After(latest.Last)) {
			latest = &n
		}
	}
	return latest
}

// LastIncidents returns the latest incident of each subject that has one.
func (m *Memory) LastIncidents(_ context.Context, cluster string, subjects []string) (map[string]*incident.Incident, error) {
	last := make(map[string]*incident.Incident)
	for _, subject := range subjects {
		if n := m.latest(func(n incident.Incident) bool { return n.Cluster == cluster && n.Subject == subject }); n != nil {
			last[subject] = n
		}
	}
	return last, nil
}

// GraveIncident returns the latest incident since a time of which people were told, or nil.
func (m *Memory) GraveIncident(_ context.Context, cluster string, since time.Time) (*incident.Incident, error) {
	return m.latest(func(n incident.Incident) bool {
		return n.Cluster == cluster && !n.Last.Before(since) && n.Highest >= escalation.Notify
	}), nil
}

func (m *Memory) hasIntent(matches func(response.Intent) bool) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return slices.ContainsFunc(m.intents, matches)
}

// PlanState tells whether an intent waits.
func (m *Memory) PlanState(_ context.Context, cluster string, action escalation.Action, _ time.Time) (store.PlanState, error) {
	return store.PlanState{Waiting: m.hasIntent(func(i response.Intent) bool { return i.Cluster == cluster && i.Action == action })}, nil
}

// Issued reports whether there is an intent with the id.
func (m *Memory) Issued(_ context.Context, plan string) (bool, error) {
	return m.hasIntent(func(i response.Intent) bool { return i.ID == plan }), nil
}

// Fates tells which intents wait.
func (m *Memory) Fates(_ context.Context, intents []string) (map[string]observe.Fate, error) {
	fates := make(map[string]observe.Fate)
	for _, id := range intents {
		if fates[id] = observe.Void; m.hasIntent(func(i response.Intent) bool { return i.ID == id }) {
			fates[id] = observe.Open
		}
	}
	return fates, nil
}

// SealingPlan finds none.
func (*Memory) SealingPlan(context.Context, string, time.Time, time.Time) (response.Plan, bool, error) {
	return response.Plan{}, false, nil
}

// EdgesFrom implements lineage.Source.
func (m *Memory) EdgesFrom(ctx context.Context, q lineage.Query) ([]lineage.Edge, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.graph.EdgesFrom(ctx, q)
}

// EdgesTo implements lineage.Source.
func (m *Memory) EdgesTo(ctx context.Context, cluster string, children []string) ([]lineage.Edge, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.graph.EdgesTo(ctx, cluster, children)
}

// UsesOf implements lineage.Source.
func (m *Memory) UsesOf(ctx context.Context, cluster string, credentials []string) ([]lineage.Use, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.graph.UsesOf(ctx, cluster, credentials)
}

// Silences finds none.
func (*Memory) Silences(context.Context, time.Time) ([]escalation.Silence, error) { return nil, nil }

// Questions returns what waits for people, and what they have denied since a time.
func (m *Memory) Questions(_ context.Context, cluster string, since time.Time) (questions []escalation.Question, _ error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, a := range m.approvals {
		if a.Proposal.Cluster == cluster && (a.State == approval.Waiting || a.State == approval.Denied && !a.Ended.Before(since)) {
			questions = append(questions, a.Question())
		}
	}
	return questions, nil
}
