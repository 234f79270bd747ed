package casefile

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/domain/loss"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/respond/ledger"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/store"
	"custom-vault/internal/store/grounds"
	"custom-vault/internal/vaultlookup"
)

// ErrNone says that there is no incident, or no alert, of that name.
var ErrNone = errors.New("there is no such incident")

const (
	maxAlerts = 20_000 // of an incident
	maxBefore = store.MaxBefore
	lookBack  = store.LookBack
	maxOthers = 20 // incidents in which the maker of a token is looked for
)

const (
	prefix = "inc-" // of the id of each incident
	newest = "last"
)

// Store is what casefile reads of a store. Lists of incidents have the newest first.
type Store interface {
	SecretStore
	Incidents(ctx context.Context, since time.Time) ([]incident.Incident, error)
	IncidentsLike(ctx context.Context, prefix string) ([]incident.Incident, error)
	NewestIncident(ctx context.Context) ([]incident.Incident, error)
	IncidentsAround(ctx context.Context, cluster string, at time.Time, limit int) ([]incident.Incident, error)
	IncidentsOf(ctx context.Context, cluster string, subjects ...string) ([]incident.Incident, error)
	Find(ctx context.Context, id string) (a store.Alert, found bool, err error)
	AlertsOf(ctx context.Context, incident string, limit int) ([]store.Alert, error)
	AlertsBefore(ctx context.Context, n incident.Incident, within time.Duration, limit int) ([]store.Alert, error)
	Replaced(ctx context.Context, cluster, asset string) (subject string, at time.Time, err error)
	Losses(ctx context.Context, since time.Time) ([]loss.Loss, error)
	Ledger(ctx context.Context, from int64, yield func(ledger.Row) bool) error
	LedgerOf(ctx context.Context, incident string) ([]ledger.Row, error)
	PlansOf(ctx context.Context, cluster, incident string) ([]response.Plan, error)
	Entries(ctx context.Context, kinds ...ledger.Kind) ([]ledger.Entry, error)
	Certificate(ctx context.Context, plan string) (string, error)
	LastSeal(ctx context.Context, cluster string) (plan response.Plan, ok bool, err error)
	IsHalted(ctx context.Context) (bool, error)
}

// Read reads an incident by its id, the beginning of it, or last; or else by the id of one of its alerts.
func Read(ctx context.Context, from Store, id string, now time.Time) (*Incident, error) {
	if id != newest && !strings.HasPrefix(id, prefix) {
		return readAlert(ctx, from, id, now)
	}
	m, notes, err := read(ctx, from, id, maxBefore)
	if err != nil {
		return nil, err
	}
	n := gather(m, now)
	n.Notes = append(notes, n.Notes...)
	return n, n.relate(ctx, from, m)
}

// readAlert reads the incident of an alert as that alert tells it, by its id or its key.
func readAlert(ctx context.Context, from Store, id string, now time.Time) (*Incident, error) {
	row, ok, err := from.Find(ctx, id)
	if err != nil {
		return nil, err
	}
	if !ok {
		return nil, fmt.Errorf("%w: the store knows no alert %s. If it was routine, enrich explain finds it in Wazuh's files",
			ErrNone, display.Word(id, maxText))
	}
	s, err := decode(row)
	if err != nil {
		return nil, err
	}
	m := material{row: incident.Incident{ID: row.Incident, Cluster: row.Cluster, Subject: row.Subject, Opened: row.At, Last: row.At, Alerts: 1}}
	if s.in.Alert == nil {
		return nil, fmt.Errorf("%w: alert %s is about custom-vault itself, or of a release that did not keep what it was decided by; enrich explain %[2]s shows it", ErrNone, row.AlertID)
	}
	m.alerts = []seen{s}
	m.row = gradeAlone(m.row, &s)
	if row.Incident == "" {
		return gather(m, now), nil
	}
	whole, err := from.IncidentsLike(ctx, row.Incident)
	if err != nil {
		return nil, err
	}
	for _, n := range whole { // the header is the incident's
		m.row.Type, m.row.Actor, m.row.Severity, m.row.Grave, m.row.Closed = n.Type, n.Actor, n.Severity, n.Grave, n.Closed
		m.row.Name = n.Name
	}
	if err := m.readResponses(ctx, from); err != nil {
		return nil, err
	}
	n := gather(m, now)
	for _, row := range whole { // one alert does not show all tokens
		header, err := ReadHeader(ctx, from, row, now)
		if err != nil {
			return nil, err
		}
		n.View.Status, n.View.StatusText, n.View.Need = header.Status, header.StatusText, header.Need
	}
	return n, nil
}

// gradeAlone gives a row the type and severity of one alert.
func gradeAlone(row incident.Incident, s *seen) incident.Incident {
	row.Name, row.Highest = incident.ActorOf(&s.in), s.decision.Wanted
	row.Grade(incident.Sighting{Decision: s.decision, Type: incident.Classify(&s.in, &s.decision), Actor: row.Name})
	return row
}

func read(ctx context.Context, from Store, id string, mostBefore int) (m material, notes []string, err error) {
	if m.row, err = Find(ctx, from, id); err != nil {
		return m, nil, err
	}
	if err := m.readResponses(ctx, from); err != nil {
		return m, nil, err
	}
	for _, plan := range closedBy(m.entries) {
		text, err := from.Certificate(ctx, plan)
		if err != nil {
			return m, nil, err
		}
		m.certified = m.certified || text != ""
	}
	if notes, err = m.readAlerts(ctx, from, mostBefore); err != nil {
		return m, nil, err
	}
	err = m.readSecrets(ctx, from)
	return m, notes, err
}

// readAlerts reads the incident's alerts and those that led up to it. The notes say what is missing.
func (m *material) readAlerts(ctx context.Context, from Store, mostBefore int) (notes []string, err error) {
	before, err := from.AlertsBefore(ctx, m.row, lookBack, mostBefore)
	if err != nil {
		return nil, err
	}
	own, err := from.AlertsOf(ctx, m.row.ID, maxAlerts)
	if err != nil {
		return nil, err
	}
	if len(own) == maxAlerts || len(own) >= incident.KeptFirst && len(own) < m.row.Alerts {
		notes = append(notes, "Some routine ones of its "+display.Count(m.row.Alerts, "alert")+" are not stored. "+
			"Wazuh's alerts.json has them")
	}
	losses, err := from.Losses(ctx, m.row.Opened.Add(-2*lookBack))
	if err != nil {
		return nil, err
	}
	for _, l := range losses {
		if l.Cluster == m.row.Cluster && l.Overlaps(m.row.Opened.Add(-lookBack), m.row.Last) {
			notes = append(notes, "incomplete: "+l.String()+". The actor may have done more: read Vault's own audit file")
		}
	}
	old := 0
	for i, row := range slices.Concat(before, own) {
		s, err := decode(row)
		if err != nil {
			return nil, err
		}
		if s.in.Alert == nil {
			old++
			continue
		}
		s.before = i < len(before)
		m.alerts = append(m.alerts, s)
	}
	switch {
	case len(own) == 0 && m.row.Alerts > 0:
		notes = append(notes, "no alert of it is kept: they are older than store.keep, or many actors make the incident together. In Wazuh search for data.custom_vault.incident: "+m.row.ID)
	case old > 0:
		notes = append(notes, display.Count(old, "alert")+" of an earlier release cannot be shown")
	}
	slices.SortStableFunc(m.alerts, func(a, b seen) int { return a.at().Compare(b.at()) })
	leadUp(m.alerts)
	return notes, nil
}

// Find finds an incident by its id, the beginning of it, or last. One that the store has forgotten may still be in the
// ledger.
func Find(ctx context.Context, from Store, id string) (n incident.Incident, err error) {
	var found []incident.Incident
	if id == newest {
		found, err = from.NewestIncident(ctx)
	} else {
		found, err = from.IncidentsLike(ctx, id)
	}
	if err != nil {
		return n, err
	}
	if len(found) == 1 || len(found) > 1 && found[0].ID == id {
		return found[0], nil
	}
	if len(found) > 1 {
		return n, fmt.Errorf("%w: several have an id that begins with %s", ErrNone, display.Word(id, maxText))
	}
	entries, err := entriesOf(ctx, from, id)
	if err != nil || len(entries) == 0 {
		return n, errors.Join(err, fmt.Errorf("%w: %s. This lists them: enrich incident list", ErrNone, display.Word(id, maxText)))
	}
	return fromLedger(id, entries), nil
}

// fromLedger is what the ledger knows of an incident that the store has forgotten.
func fromLedger(id string, entries []ledger.Entry) incident.Incident {
	n := incident.Incident{ID: id, Opened: entries[0].At, Last: entries[len(entries)-1].At}
	if happened := entries[0].Happened; !happened.IsZero() {
		n.Opened = happened
	}
	for _, e := range entries {
		if e.Kind == ledger.Closed && !e.Happened.IsZero() {
			n.Opened = e.Happened
		}
		if e.Cluster != "" {
			n.Cluster, n.Subject, n.Name = e.Cluster, e.Subject, e.Subject
		}
		if action, ok := escalation.ParseAction(e.Action); ok {
			n.Highest = max(n.Highest, action)
			n.Severity = max(n.Severity, incident.SeverityOf(min(action, escalation.Seal), 0))
		}
	}
	return n
}

func entriesOf(ctx context.Context, from Store, id string) ([]ledger.Entry, error) {
	rows, err := from.LedgerOf(ctx, id)
	entries := make([]ledger.Entry, len(rows))
	for i := range rows {
		if err == nil {
			entries[i], err = rows[i].Decode()
		}
	}
	return entries, err
}

// decode reads what the daemon knew of an alert when it decided. Without an alert in it, that was not kept.
func decode(row store.Alert) (s seen, err error) {
	s.Alert = row
	if row.Outcome == store.OutcomeRoutine {
		return decodeBrief(row)
	}
	if row.Decision == "" || len(row.Grounds) == 0 {
		return s, nil
	}
	var who identity.Identity
	if err = errors.Join(json.Unmarshal([]byte(row.Decision), &s.decision), json.Unmarshal([]byte(row.Identity), &who)); err == nil {
		var went grounds.Grounds
		went, err = grounds.Read(row.Grounds, row.Key, who)
		s.in = went.Input
	}
	if err != nil {
		return s, fmt.Errorf("alert %s: %w", row.AlertID, err)
	}
	return s, nil
}

// decodeBrief reads a routine request. Its record says who acted.
func decodeBrief(row store.Alert) (seen, error) {
	went, err := grounds.Read(row.Grounds, row.Key, identity.Identity{})
	if err != nil {
		return seen{}, fmt.Errorf("alert %s: %w", row.AlertID, err)
	}
	in, known := went.Input, went.Identity
	in.Alert.ID, in.Seen.Subject, in.Identity = row.AlertID, row.Subject, vaultlookup.FromRecord(in.Alert)
	in.Identity.Accessor, in.Identity.Login = cmp.Or(known.Accessor, in.Identity.Accessor), known.Login
	row.RuleID, row.Level, row.Agent = in.Alert.Rule.ID, in.Alert.Rule.Level, string(in.Alert.Agent.ID)
	return seen{Alert: row, in: in, decision: escalation.Decision{Rule: "none", Severity: row.Level}}, nil
}

// relate finds the other incidents of the same actor, and those of tokens that were made here, or with which ours were
// made.
func (n *Incident) relate(ctx context.Context, from Store, m material) error {
	subjects := []string{n.Subject}
	for _, t := range n.Tokens {
		if t.Accessor != "" {
			subjects = append(subjects, "accessor:"+t.Accessor)
		}
	}
	found, err := from.IncidentsOf(ctx, n.Cluster, subjects...)
	if err != nil {
		return err
	}
	for _, other := range found {
		if other.ID == n.ID {
			continue
		}
		how := "the same actor"
		if other.Subject != n.Subject {
			how = "a token that was made or used here"
		}
		n.link(other, how)
	}
	return n.findMaker(ctx, from, m)
}

func (n *Incident) link(other incident.Incident, how string) {
	if slices.ContainsFunc(n.Related, func(r Related) bool { return r.ID == other.ID }) {
		return
	}
	n.Related = append(n.Related, Related{ID: other.ID, Name: other.Name, Asked: other.Highest, Begin: other.Opened.UTC(), How: how, Subject: other.Subject})
	for i := range n.Tokens {
		if other.Subject == "accessor:"+n.Tokens[i].Accessor {
			n.Tokens[i].Incident = other.ID
		}
	}
}

// findMaker looks for the token with which the incident's own was made, among what went on at the same time.
func (n *Incident) findMaker(ctx context.Context, from Store, m material) error {
	accessor, byToken := strings.CutPrefix(n.Subject, "accessor:")
	if !byToken {
		return nil
	}
	others, err := from.IncidentsAround(ctx, n.Cluster, m.row.Opened, maxOthers+1)
	if err != nil {
		return err
	}
	for _, other := range others {
		if other.ID == n.ID {
			continue
		}
		rows, err := from.AlertsOf(ctx, other.ID, maxBefore)
		if err != nil {
			return err
		}
		for _, row := range rows {
			s, err := decode(row)
			if err != nil || s.in.Alert == nil || s.in.Alert.Record == nil {
				continue // it is another incident's affair
			}
			if r := s.in.Alert.Record; r.Outcome() == alert.Done && (r.Response.AuthAccessor == accessor || r.Response.WrappedAccessor == accessor) && r.Actor().Accessor != accessor {
				n.link(other, "with its token, the token of this incident was made")
				n.adopt(accessor, r, s)
				return nil
			}
		}
	}
	return nil
}

// adopt enters who has made a token.
func (n *Incident) adopt(accessor string, made *alert.Record, by seen) {
	maker := made.Actor().Accessor
	for i := range n.Tokens {
		if t := &n.Tokens[i]; t.Accessor == accessor && t.Parent == "" {
			t.Parent = maker
			n.revokeFirst(maker, by.in.Identity)
			n.Tokens = slices.Insert(n.Tokens, 0, Token{Accessor: maker, Name: by.in.Identity.Name(), Policies: by.in.Identity.Policies.All, Path: by.in.Identity.Token.Path, Incident: by.Incident, Key: maker})
			return
		}
	}
}

// revokeFirst puts the token first with which the incident's own was made: it can make others.
func (n *Incident) revokeFirst(accessor string, who identity.Identity) {
	step, ok := event.RevokeStep(accessor, who.Token.Namespace)
	if !ok || n.View.Observation || n.View.Status == incident.StatusClosed {
		return
	}
	step.Text = "If this was not expected, revoke the token that created this one"
	step.Note = "It can create more. Its children end with it, except orphans. If Vault calls the accessor invalid, it is already gone"
	n.View.Next = slices.Insert(n.View.Next, 0, step)
	n.Next = stepsOf(n.View.Next)
}
