package service_test

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/daemon/casefile"
	"custom-vault/internal/daemon/service"
	"custom-vault/internal/domain/access"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/domain/loss"
	"custom-vault/internal/respond/approval"
	"custom-vault/internal/respond/ledger"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/store"
)

// memoryStore is a second store: slices instead of SQL. It has all that the service and the approvals declare.
type memoryStore struct {
	casefile.SecretStore // it has no fingerprints, so only HasFingerprints is called

	incidents []incident.Incident
	entries   []ledger.Entry
	events    []event.Message
	intents   []response.Intent
	silences  []escalation.Silence
	approvals map[string]approval.Approval
}

func (m *memoryStore) Commit(_ context.Context, c store.Commit) error {
	m.entries, m.events, m.intents = append(m.entries, c.Entries...), append(m.events, c.Events...), append(m.intents, c.Intents...)
	return nil
}

func (m *memoryStore) IsHalted(context.Context) (bool, error) { return false, nil }

func (m *memoryStore) LastSeal(context.Context, string) (response.Plan, bool, error) {
	return response.Plan{}, false, nil
}

func (m *memoryStore) Backlog(context.Context) (store.Backlog, error) { return store.Backlog{}, nil }

func (m *memoryStore) Ordered(_ context.Context, plan string) (response.Standing, bool, error) {
	for _, intent := range m.intents {
		if s := response.StandingOfIntent(intent, false, ""); s.Plan == plan {
			return s, true, nil
		}
	}
	return response.Standing{}, false, nil
}

func (m *memoryStore) LastIncident(ctx context.Context, cluster, subject string) (*incident.Incident, error) {
	all, err := m.IncidentsOf(ctx, cluster, subject)
	if len(all) == 0 {
		return nil, err
	}
	return &all[0], err
}

func (m *memoryStore) Silences(_ context.Context, now time.Time) ([]escalation.Silence, error) {
	return where(m.silences, func(s escalation.Silence) bool { return s.Until.After(now) }), nil
}

func (m *memoryStore) AddSilence(_ context.Context, s escalation.Silence, e ledger.Entry) error {
	m.silences, m.entries = append(m.silences, s), append(m.entries, e)
	return nil
}

func (m *memoryStore) EndSilence(_ context.Context, id string, e ledger.Entry) error {
	m.silences, m.entries = where(m.silences, func(s escalation.Silence) bool { return s.ID != id }), append(m.entries, e)
	return nil
}

func (m *memoryStore) WaitingApprovals(context.Context) ([]approval.Approval, error) {
	return where(slices.Collect(maps.Values(m.approvals)), func(a approval.Approval) bool { return a.State == approval.Waiting }), nil
}

func (m *memoryStore) ChangeApproval(_ context.Context, id string, change func(approval.Approval) (approval.Change, error)) error {
	a, ok := m.approvals[id]
	if !ok {
		return approval.ErrUnknown
	}
	c, err := change(a)
	if err != nil || c.Approval == nil {
		return err
	}
	m.approvals[id], m.entries = *c.Approval, append(m.entries, c.Approval.Entry(c.At))
	if c.Intent != nil {
		m.intents = append(m.intents, *c.Intent)
	}
	return nil
}

func (m *memoryStore) Incidents(_ context.Context, since time.Time) ([]incident.Incident, error) {
	return where(m.incidents, func(n incident.Incident) bool { return !n.Last.Before(since) }), nil
}

func (m *memoryStore) IncidentsLike(_ context.Context, prefix string) ([]incident.Incident, error) {
	return where(m.incidents, func(n incident.Incident) bool { return strings.HasPrefix(n.ID, prefix) }), nil
}

func (m *memoryStore) IncidentsOf(_ context.Context, cluster string, subjects ...string) ([]incident.Incident, error) {
	return where(m.incidents, func(n incident.Incident) bool { return n.Cluster == cluster && slices.Contains(subjects, n.Subject) }), nil
}

func (m *memoryStore) Entries(_ context.Context, kinds ...ledger.Kind) ([]ledger.Entry, error) {
	return where(m.entries, func(e ledger.Entry) bool { return slices.Contains(kinds, e.Kind) }), nil
}

func (m *memoryStore) Ledger(_ context.Context, from int64, yield func(ledger.Row) bool) error {
	for i := int(from); i < len(m.entries); i++ {
		text, err := json.Marshal(m.entries[i])
		if err != nil || !yield(ledger.Row{Seq: int64(i), Entry: string(text)}) {
			return err
		}
	}
	return nil
}

func (m *memoryStore) LedgerOf(ctx context.Context, id string) (rows []ledger.Row, err error) {
	err = m.Ledger(ctx, 0, func(row ledger.Row) bool {
		if m.entries[row.Seq].Incident == id {
			rows = append(rows, row)
		}
		return true
	})
	return rows, err
}

// It keeps no alerts, as a store does once they are pruned.

func (*memoryStore) Find(context.Context, string) (store.Alert, bool, error) {
	return store.Alert{}, false, nil
}

func (m *memoryStore) NewestIncident(ctx context.Context) ([]incident.Incident, error) {
	all, err := m.Incidents(ctx, time.Time{})
	return all[:min(len(all), 1)], err
}

func (*memoryStore) IncidentsAround(context.Context, string, time.Time, int) ([]incident.Incident, error) {
	return nil, nil
}

func (*memoryStore) AlertsOf(context.Context, string, int) ([]store.Alert, error) { return nil, nil }

func (*memoryStore) AlertsBefore(context.Context, incident.Incident, time.Duration, int) ([]store.Alert, error) {
	return nil, nil
}

func (*memoryStore) Replaced(context.Context, string, string) (string, time.Time, error) {
	return "", time.Time{}, nil
}

func (*memoryStore) PlansOf(context.Context, string, string) ([]response.Plan, error) {
	return nil, nil
}

func (*memoryStore) Losses(context.Context, time.Time) ([]loss.Loss, error) { return nil, nil }

func (*memoryStore) Certificate(context.Context, string) (string, error) { return "", nil }

func (*memoryStore) RuleSet(context.Context, string) (string, bool, error) { return "", false, nil }

func where[T any](all []T, keep func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(all), func(one T) bool { return !keep(one) })
}

// consoleUser is a second kind of principal: somebody who has signed in at a web console, and has no Unix user.
func consoleUser(name string, rights ...access.Right) access.Principal {
	return access.Principal{
		Name: name, Method: "oidc", ID: "account " + name, Person: access.Person{Account: "sso:" + name, Known: true}, Rights: rights,
	}
}

// readyCluster is a cluster "prod" against which no guard speaks, and which knows names as they are typed.
type readyCluster struct {
	service.Responder
	service.Readiness
	service.Vault
	store *memoryStore
}

func (c readyCluster) Order(ctx context.Context, intent response.Intent) error {
	return c.store.Commit(ctx, store.Commit{Intents: []response.Intent{intent}})
}

func (readyCluster) Standing(context.Context, string) (s response.Standing, found bool, err error) {
	return s, false, nil
}

func (readyCluster) Preview(_ context.Context, c response.Command) (response.Preview, error) {
	return response.Preview{Cluster: "prod", Action: c.Action}, nil
}

func (readyCluster) Drilled(context.Context, string) (time.Time, error) { return time.Time{}, nil }

func (readyCluster) SilenceSubject(_ context.Context, _, typed string) (string, error) {
	return typed, nil
}

func (*memoryStore) HasFingerprints(context.Context) (bool, error) { return false, nil }
