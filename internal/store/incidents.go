package store

import (
	"context"
	"fmt"
	"slices"
	"time"

	"custom-vault/internal/domain/incident"
	"custom-vault/internal/respond/ledger"
)

// Reader reads the open store.
func (s *Store) Reader() *Reader { return &Reader{s.reader} }

const selectIncidents = `SELECT id, cluster, subject, name, opened, last, alerts, highest, rule FROM incidents `

func incidentFields(n *incident.Incident) []any {
	return []any{&n.ID, &n.Cluster, &n.Subject, &n.Name, (*unixMillis)(&n.Opened), (*unixMillis)(&n.Last), &n.Alerts, (*action)(&n.Highest), &n.Rule}
}

func (r *Reader) incidents(ctx context.Context, where string, args ...any) ([]incident.Incident, error) {
	rows, err := r.db.QueryContext(ctx, selectIncidents+where, args...)
	all, err := scanned(rows, err, incidentFields)
	if err != nil {
		return nil, fmt.Errorf("read incidents from the store: %w", err)
	}
	return all, nil
}

// Incidents gives those with an alert since a time, the newest first.
func (r *Reader) Incidents(ctx context.Context, since time.Time) ([]incident.Incident, error) {
	return r.incidents(ctx, `WHERE last>=$1 ORDER BY last DESC, id`, millis(since))
}

// IncidentsLike gives the incidents with an id that begins so, at most a few.
func (r *Reader) IncidentsLike(ctx context.Context, beginning string) ([]incident.Incident, error) {
	return r.incidents(ctx, `WHERE id>=$1 AND id<$2 ORDER BY id LIMIT 10`, beginning, beginning+"zzzz")
}

// NewestIncident gives the incident to which an alert has come last, or none.
func (r *Reader) NewestIncident(ctx context.Context) ([]incident.Incident, error) {
	return r.incidents(ctx, `WHERE last=(SELECT MAX(last) FROM incidents) ORDER BY id LIMIT 1`)
}

// IncidentsAround gives at most so many incidents of a cluster that began on the day before a time, and went on until
// LookBack before it or longer. The one that began last comes first.
func (r *Reader) IncidentsAround(ctx context.Context, cluster string, at time.Time, most int) ([]incident.Incident, error) {
	return r.incidents(ctx, `WHERE cluster=$1 AND opened BETWEEN $2 AND $3 AND last>=$4 ORDER BY opened DESC LIMIT $5`,
		cluster, millis(at.Add(-24*time.Hour)), millis(at), millis(at.Add(-LookBack)), most)
}

// IncidentsOf gives the incidents of some subjects at a cluster, the oldest first.
func (r *Reader) IncidentsOf(ctx context.Context, cluster string, subjects ...string) (all []incident.Incident, err error) {
	for chunk := range slices.Chunk(subjects, keysAtOnce) {
		args := []any{cluster}
		for _, subject := range chunk {
			args = append(args, subject)
		}
		some, err := r.incidents(ctx, `WHERE cluster=$1 AND subject IN (`+placesFrom(2, len(chunk))+`) ORDER BY opened, id`, args...)
		if err != nil {
			return nil, err
		}
		all = append(all, some...)
	}
	return all, nil
}

// AlertsOf gives the alerts of an incident by their time, at most so many: those that rules wanted something about come
// first.
func (r *Reader) AlertsOf(ctx context.Context, id string, most int) ([]Alert, error) {
	return r.kept(ctx, `WHERE key IN (SELECT key FROM alerts WHERE incident=$1 AND incident<>''
  ORDER BY CASE WHEN outcome='`+OutcomeRoutine+`' OR decision LIKE '{"action":"record","wanted":"record"%' THEN 1 ELSE 0 END,
  at LIMIT $2) ORDER BY at, kept`, id, most)
}

// AlertsBefore gives what somebody did before an incident began, within a time, at most so many of the last ones.
func (r *Reader) AlertsBefore(ctx context.Context, n incident.Incident, within time.Duration, most int) ([]Alert, error) {
	all, err := r.kept(ctx, `WHERE at>=$1 AND at<=$2 AND cluster=$3 AND subject=$4 AND incident='' ORDER BY at DESC, kept DESC LIMIT $5`,
		millis(n.Opened.Add(-within)), millis(n.Opened), n.Cluster, n.Subject, most)
	slices.Reverse(all)
	return all, err
}

func (r *Reader) kept(ctx context.Context, where string, args ...any) ([]Alert, error) {
	rows, err := r.db.QueryContext(ctx, selectKept+where, args...)
	all, err := scanned(rows, err, keptFields)
	if err != nil {
		return nil, fmt.Errorf("read alerts from the store: %w", err)
	}
	return all, nil
}

// Entries gives the entries of some kinds, in their order.
func (r *Reader) Entries(ctx context.Context, kinds ...ledger.Kind) ([]ledger.Entry, error) {
	args := make([]any, len(kinds))
	for i, kind := range kinds {
		args[i] = string(kind)
	}
	rows, err := r.db.QueryContext(ctx, selectEntries+`WHERE kind IN (`+places(len(kinds))+`) ORDER BY seq`, args...)
	all, err := scanned(rows, err, entryFields)
	entries := make([]ledger.Entry, len(all))
	for i := range all {
		if err == nil {
			entries[i], err = all[i].Decode()
		}
	}
	if err != nil {
		return nil, fmt.Errorf("read the ledger: %w", err)
	}
	return entries, nil
}
