package store

import (
	"context"
	"math"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/respond/ledger"
)

// Urgency is the order of the queue's index. The numbers are stored. It follows from ledger entries alone, so it only
// decides on which page an incident is: the incident's view says what it needs.
type Urgency int

// The urgencies, numbered as incidentview.Need.Urgency is.
const (
	urgencyFollowUp Urgency = 1
	urgencyTriage   Urgency = 2
	urgencyAction   Urgency = 3
	urgencyApproval Urgency = 4
)

// deriveUrgency moves an incident within the queue.
func (w *transaction) deriveUrgency(e *ledger.Entry) error {
	set := func(to Urgency, from ...Urgency) error {
		for _, old := range from {
			if err := w.exec(`UPDATE incidents SET urgency=$2 WHERE id=$1 AND urgency=$3`, e.Incident, int(to), int(old)); err != nil {
				return err
			}
		}
		return nil
	}
	switch {
	case e.Incident == "":
		return nil
	case e.Kind == ledger.Asked:
		return set(urgencyApproval, urgencyFollowUp, urgencyTriage, urgencyAction)
	case e.Kind == ledger.Answered && e.Ends:
		return set(urgencyTriage, urgencyApproval)
	case e.Kind == ledger.Unproved, e.Kind == ledger.Reopened:
		return set(urgencyAction, urgencyFollowUp, urgencyTriage)
	case e.Kind == ledger.Acknowledged:
		return set(urgencyFollowUp, urgencyTriage)
	case e.Kind == ledger.Proved && e.Action != escalation.Disable.String(): // a disable can end without an entry
		return set(urgencyFollowUp, urgencyTriage)
	case e.Kind == ledger.Closed:
		return set(urgencyTriage, urgencyFollowUp, urgencyAction) // for when it pages again
	}
	return nil
}

// QueuePosition is an incident's place in the queue.
type QueuePosition struct {
	Urgency  Urgency
	Severity incident.Severity
	Last     time.Time
	ID       string
}

// QueueFilter selects a page of the queue.
type QueueFilter struct {
	Since      time.Time           // of the last activity; zero: any
	Severities []incident.Severity // the highest first
	After      *QueuePosition      // the last of the previous page; nil: the first page
	Limit      int
}

// Queued is an incident that has paged since its last verdict.
type Queued struct {
	incident.Incident
	Urgency Urgency
}

// Position returns the incident's place.
func (q Queued) Position() QueuePosition { return QueuePosition{q.Urgency, q.Severity, q.Last, q.ID} }

const selectQueued = `SELECT ` + incidentColumns + `, n.urgency FROM incidents AS n
  WHERE n.grave>n.closed AND n.urgency=$1 AND n.severity=$2 AND n.last>=$3 AND (n.last, n.id)<($4, $5)
  ORDER BY n.last DESC, n.id DESC LIMIT $6`

func queuedFields(q *Queued) []any { return append(incidentFields(&q.Incident), (*int)(&q.Urgency)) }

// Queue returns a page of the queue, by urgency, severity and last activity. It reads one range of the index for each
// pair of urgency and severity, so a filter costs nothing.
func (s *Store) Queue(ctx context.Context, f QueueFilter) ([]Queued, error) {
	var page []Queued
	for urgency := urgencyApproval; urgency >= urgencyFollowUp; urgency-- {
		for _, severity := range f.Severities {
			before, beforeID := f.After.boundIn(urgency, severity)
			if before == 0 || len(page) == f.Limit {
				continue
			}
			some, err := list(ctx, s, "the queue", queuedFields, selectQueued,
				int(urgency), int(severity), millis(f.Since), before, beforeID, f.Limit-len(page))
			if err != nil {
				return nil, err
			}
			page = append(page, some...)
		}
	}
	return page, nil
}

// boundIn returns where the next page begins within one range of the index. It is 0 if the range lies before p.
func (p *QueuePosition) boundIn(urgency Urgency, severity incident.Severity) (last int64, id string) {
	switch {
	case p == nil, urgency < p.Urgency, urgency == p.Urgency && severity < p.Severity:
		return math.MaxInt64, ""
	case urgency == p.Urgency && severity == p.Severity:
		return millis(p.Last), p.ID
	}
	return 0, ""
}

// CountQueued counts the queue's incidents of a severity with activity since a time, up to a limit.
func (s *Store) CountQueued(ctx context.Context, severity incident.Severity, since time.Time, limit int) (count int, err error) {
	_, err = s.find(ctx, "the queue", []any{&count}, `SELECT COUNT(*) FROM (SELECT 1 FROM incidents
  WHERE grave>closed AND urgency IN (1,2,3,4) AND severity=$1 AND last>=$2 LIMIT $3) AS counted`, int(severity), millis(since), limit)
	return count, err
}

// CountObservations counts the observations without a verdict that began since a time, up to a limit.
func (s *Store) CountObservations(ctx context.Context, since time.Time, limit int) (count int, err error) {
	_, err = s.find(ctx, "the observations", []any{&count}, `SELECT COUNT(*) FROM (SELECT 1 FROM incidents
  WHERE verdict='' AND highest IN ('record', 'watch') AND opened>=$1 LIMIT $2) AS counted`, millis(since), limit)
	return count, err
}
