package store

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/domain/lineage"
	"custom-vault/internal/domain/usage"
	"custom-vault/internal/respond/approval"
	"custom-vault/internal/respond/ledger"
	"custom-vault/internal/respond/response"
)

// Alert is what the store keeps of an alert that has led to something, or is evidence.
type Alert struct {
	Key      alert.Key
	AlertID  string
	Node     string
	At       time.Time
	Source   string
	Kind     string
	RuleID   string
	Level    int
	Agent    string
	Cluster  string
	Subject  string
	Outcome  string
	Incident string
	Decision string
	Identity string
	Address  string // that its request came from; only kept for finding incidents
	Grounds  []byte // of the decision, as package grounds writes them; nil for alerts of earlier releases
}

// LateDecision is what changes of an alert that is decided again.
type LateDecision struct {
	Key      alert.Key
	Subject  string
	Incident string
	Decision string
	Identity string
	Grounds  []byte
}

// Commit is everything that a batch of lines led to. It is kept whole or not at all, but for alerts that somebody has
// handled already: what they led to then is what counts.
type Commit struct {
	At        time.Time
	Bookmarks map[string]string // source → bookmark
	Alerts    []Alert
	Routine   []Routine
	LeadUps   []LeadUp
	Late      []LateDecision // alerts of before, decided again with a better identity
	Incidents []incident.Incident
	Events    []event.Message
	Intents   []response.Intent
	Approvals []approval.Approval // that people are asked for
	Seen      []string            // ids of our events that were met again in alerts.json: analysisd has them
	Suspects  []Suspect
	Settled   []alert.Key // suspects that were judged
	Waits     []Wait
	Memories  []Memory
	Edges     []lineage.Edge
	Uses      []lineage.Use
	Usage     []usage.Event
	Entries   []ledger.Entry // for the ledger, beside those that intents bring along

	Fingerprints Fingerprints
}

// statements are what a commit consists of. Rows that are there already stay as they are: the same line, the same event
// and the same intent have the same id, so doing them again changes nothing.
const (
	insertAlert = `INSERT INTO alerts
  (key, alert_id, node, at, source, kind, rule_id, level, agent, cluster, subject, outcome, incident, decision, identity, grounds, kept)
  VALUES ($1,$2,$3,$4,$5,$6,$7,$8,$9,$10,$11,$12,$13,$14,$15,$16,$17) ON CONFLICT DO NOTHING`
	updateLate  = `UPDATE alerts SET decision=$2, identity=$3, subject=$4, incident=$5, grounds=$6 WHERE key=$1`
	insertEvent = `INSERT INTO outbox
  (event_id, destination, seq, kind, cluster, body, state, attempts, created, due, sent, seen, fault)
  VALUES ($1,$2,$3,$4,$5,$6,$7,0,$8,$9,0,0,'') ON CONFLICT DO NOTHING`
	insertIntent = `INSERT INTO intents (id, cluster, action, severity, created, state, reason, detail, sum)
  VALUES ($1,$2,$3,$4,$5,'waiting','',$6,$7) ON CONFLICT DO NOTHING`
	// An incident only grows. A copy that knows less than the row changes nothing of what it does not know.
	upsertIncident = `INSERT INTO incidents (id, cluster, subject, name, opened, last, alerts, highest, rule, grave, type, actor, severity)
  VALUES ($1,$2,$3,$4,$5,$6,$7,$8,$9,$10,$11,$12,$13)
  ON CONFLICT (id) DO UPDATE SET
  subject=CASE WHEN excluded.alerts>incidents.alerts THEN excluded.subject ELSE incidents.subject END,
  type=CASE WHEN excluded.alerts>=incidents.alerts THEN excluded.type ELSE incidents.type END,
  actor=CASE WHEN excluded.alerts>=incidents.alerts THEN excluded.actor ELSE incidents.actor END,
  severity=CASE WHEN excluded.severity>incidents.severity THEN excluded.severity ELSE incidents.severity END,
  name=CASE WHEN excluded.last>=incidents.last THEN excluded.name ELSE incidents.name END,
  last=CASE WHEN excluded.last>incidents.last THEN excluded.last ELSE incidents.last END,
  urgency=CASE WHEN excluded.grave>incidents.grave AND incidents.urgency=1 THEN 2 ELSE incidents.urgency END,
  grave=CASE WHEN excluded.grave>incidents.grave THEN excluded.grave ELSE incidents.grave END,
  alerts=CASE WHEN excluded.alerts>incidents.alerts THEN excluded.alerts ELSE incidents.alerts END,
  rule=CASE WHEN ` + graver + ` OR incidents.rule='' THEN excluded.rule ELSE incidents.rule END,
  highest=CASE WHEN ` + graver + ` THEN excluded.highest ELSE incidents.highest END`
	graver         = `CASE excluded.highest` + rank + `>CASE incidents.highest` + rank
	rank           = ` WHEN 'watch' THEN 1 WHEN 'notify' THEN 2 WHEN 'revoke' THEN 3 WHEN 'disable' THEN 4 WHEN 'seal' THEN 5 ELSE 0 END`
	upsertBookmark = `INSERT INTO bookmarks (source, mark) VALUES ($1,$2)
  ON CONFLICT (source) DO UPDATE SET mark=excluded.mark`
	// An event that cannot have left cannot have been seen: whoever claims it has guessed its id.
	markSeen = `UPDATE outbox SET state='seen', seen=$3, body='' WHERE event_id=$1 AND destination=$2 AND state<>'seen' AND (attempts>0 OR due>0)`
)

// Commit writes everything in one transaction. When it returns nil, all of it is on the disk, but for rows that the
// database can never store: Report names those.
func (s *Store) Commit(ctx context.Context, c Commit) error {
	err := s.write(ctx, func(w *transaction) error { return w.commit(c) })
	if errors.Is(err, ErrUnstorable) {
		err = s.write(ctx, func(w *transaction) error { return w.commitAround(c) })
	}
	if err != nil {
		return fmt.Errorf("store alerts (%d): %w", len(c.Alerts)+len(c.Routine), err)
	}
	return nil
}

func (w *transaction) commit(c Commit) error {
	if err := cmp.Or(w.alerts(c.Alerts, c.At), w.routine(c.Routine, c.At)); err != nil {
		return err
	}
	if err := w.late(c.Late); err != nil {
		return err
	}
	if err := cmp.Or(w.incidents(c.Incidents), w.places(c.Alerts), w.leadUps(c.LeadUps)); err != nil {
		return err
	}
	if err := w.events(c.Events, c.At); err != nil {
		return err
	}
	if err := w.intents(c.Intents); err != nil {
		return err
	}
	if err := w.record(c.Entries...); err != nil {
		return err
	}
	if err := w.approvals(c.Approvals); err != nil {
		return err
	}
	if err := w.suspects(c.Suspects, c.Settled); err != nil {
		return err
	}
	if err := w.waits(c.Waits); err != nil {
		return err
	}
	if err := errors.Join(w.memories(c.Memories), w.lineage(c.Edges, c.Uses), w.usage(c.Usage)); err != nil {
		return err
	}
	if err := w.fingerprints(c.Fingerprints); err != nil {
		return err
	}
	return w.marks(c)
}

// alerts keeps alerts, and notes which of them somebody has taken before.
func (w *transaction) alerts(alerts []Alert, at time.Time) error {
	prints := make([]alertPrint, len(alerts))
	for i := range alerts {
		prints[i] = fingerprintOf(alerts[i].Key, alerts[i].At)
	}
	first, err := w.take(prints, at)
	if err != nil {
		return err
	}
	for i := range alerts {
		a := &alerts[i]
		if !first[i] {
			w.before[a.Key] = true
			continue
		}
		taken, err := w.changed(insertAlert, a.Key[:], a.AlertID, a.Node, millis(a.At), a.Source, a.Kind, a.RuleID, a.Level, a.Agent,
			a.Cluster, a.Subject, a.Outcome, a.Incident, a.Decision, a.Identity, a.Grounds, millis(at))
		if err != nil {
			return fmt.Errorf("keep alert %s: %w", a.Key, err)
		}
		if taken == 0 { // it was handled before DedupeWindow
			w.before[a.Key] = true
		}
	}
	return nil
}

func (w *transaction) late(alerts []LateDecision) error {
	for i := range alerts {
		a := &alerts[i]
		if err := w.exec(updateLate, a.Key[:], a.Decision, a.Identity, a.Subject, a.Incident, a.Grounds); err != nil {
			return fmt.Errorf("keep late decision on alert %s: %w", a.Key, err)
		}
	}
	return nil
}

func (w *transaction) incidents(incidents []incident.Incident) error {
	for i := range incidents {
		n := &incidents[i]
		if err := w.exec(upsertIncident, n.ID, n.Cluster, n.Subject, n.Name, millis(n.Opened), millis(n.Last), n.Alerts,
			n.Highest.String(), n.Rule, millis(n.Grave), string(n.Type), n.Actor, int(n.Severity)); err != nil {
			return fmt.Errorf("keep incident %s: %w", n.ID, err)
		}
	}
	return nil
}

func (w *transaction) events(events []event.Message, at time.Time) error {
	for i := range events {
		e, state := &events[i], "pending"
		if w.before[e.Alert] {
			continue
		}
		if !e.Await.IsZero() {
			state = "sent"
		}
		if err := w.exec(insertEvent, e.EventID, string(e.Destination), w.nextSeq(), string(e.Kind), e.Cluster, e.Body, state,
			millis(at), millis(e.Await)); err != nil {
			return fmt.Errorf("keep event %s: %w", e.EventID, err)
		}
		if err := w.copies(e, at); err != nil {
			return fmt.Errorf("keep event %s for other destinations: %w", e.EventID, err)
		}
	}
	return nil
}

func (w *transaction) intents(intents []response.Intent) error {
	for i := range intents {
		n := &intents[i]
		if w.before[n.Alert] {
			continue
		}
		if err := errors.Join(w.exec(insertIntent, n.ID, n.Cluster, n.Action.String(), n.Severity, millis(n.Created), n.Detail, n.Sum), w.record(n.Entry())); err != nil {
			return fmt.Errorf("keep intent %s: %w", n.ID, err)
		}
	}
	return nil
}

func (w *transaction) marks(c Commit) error {
	for _, id := range c.Seen {
		if err := w.exec(markSeen, id, string(event.Analysisd), millis(c.At)); err != nil {
			return fmt.Errorf("mark event %s as seen: %w", id, err)
		}
	}
	for source, mark := range c.Bookmarks {
		if err := w.exec(upsertBookmark, source, mark); err != nil {
			return fmt.Errorf("keep bookmark of %s: %w", source, err)
		}
	}
	return nil
}

const selectLastIncident = selectIncidents + `WHERE cluster=$1 AND subject=$2 ORDER BY last DESC LIMIT 1`

// Bookmark returns how far a source was read; ok is false where it never was.
func (s *Store) Bookmark(ctx context.Context, source string) (mark string, ok bool, err error) {
	ok, err = s.find(ctx, "how far "+source+" was read", []any{&mark}, `SELECT mark FROM bookmarks WHERE source=$1`, source)
	return mark, ok, err
}

// LastIncident returns the subject's latest incident on a cluster, or nil.
func (s *Store) LastIncident(ctx context.Context, cluster, subject string) (*incident.Incident, error) {
	var n incident.Incident
	ok, err := s.find(ctx, "the incident of "+subject, incidentFields(&n), selectLastIncident, cluster, subject)
	if !ok {
		return nil, err
	}
	return &n, nil
}

var selectLastIncidents = forRows(func(rows int) string {
	return selectIncidents + `WHERE cluster=$1 AND subject IN (` + placesFrom(2, rows) + `)
  AND last=(SELECT MAX(last) FROM incidents WHERE cluster=$1 AND subject=n.subject)`
})

// LastIncidents is LastIncident for the subjects of a batch, most of which have none and are missing from the result.
func (s *Store) LastIncidents(ctx context.Context, cluster string, subjects []string) (map[string]*incident.Incident, error) {
	last := make(map[string]*incident.Incident)
	for batch := range batches(subjects, s.engine.BatchRows()) {
		args := append(make([]any, 0, 1+len(batch)), cluster)
		for _, subject := range batch {
			args = append(args, subject)
		}
		found, err := list(ctx, s, "incidents", incidentFields, selectLastIncidents(len(batch)), args...)
		if err != nil {
			return nil, err
		}
		for i := range found {
			last[found[i].Subject] = &found[i]
		}
	}
	return last, nil
}

// GraveIncident returns the incident at a cluster to which an alert has come last, since a time, and of which people
// were told; nil: there is none.
func (s *Store) GraveIncident(ctx context.Context, cluster string, since time.Time) (*incident.Incident, error) {
	var n incident.Incident
	ok, err := s.find(ctx, "what goes on at "+cluster, incidentFields(&n),
		selectIncidents+
			`WHERE cluster=$1 AND last>=$2 AND highest IN ('notify','revoke','disable','seal') ORDER BY last DESC LIMIT 1`, cluster, millis(since))
	if !ok {
		return nil, err
	}
	return &n, nil
}
