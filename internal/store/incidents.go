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
func (s *Store) Reader() *Reader { return &Reader{db: s.reader} }

// incidentColumns are those of incidentFields, in a table that is called n.
const incidentColumns = `n.id, n.cluster, n.subject, n.name, n.opened, n.last, n.alerts, n.highest, n.rule,
  n.grave, n.type, n.actor, n.severity, n.closed`

const selectIncidents = `SELECT ` + incidentColumns + ` FROM incidents AS n `

// typed is the version from which on incidents have all of incidentColumns.
const typed = 23

// selectUntypedIncidents fills in what steps 19 and 23 of the schema would. The ledger says whether an incident is closed.
const selectUntypedIncidents = `SELECT id, cluster, subject, name, opened, last, alerts, highest, rule,
  CASE WHEN highest IN ('record', 'watch') THEN 0 ELSE last END, '', '',
  CASE highest WHEN 'record' THEN 0 WHEN 'watch' THEN 0 WHEN 'notify' THEN 1 WHEN 'seal' THEN 3 ELSE 2 END, 0 FROM incidents `

func incidentFields(n *incident.Incident) []any {
	return []any{
		&n.ID, &n.Cluster, &n.Subject, &n.Name, (*unixMillis)(&n.Opened), (*unixMillis)(&n.Last), &n.Alerts, (*action)(&n.Highest), &n.Rule,
		(*unixMillis)(&n.Grave), (*string)(&n.Type), &n.Actor, (*int)(&n.Severity), (*unixMillis)(&n.Closed),
	}
}

// incidentQuery returns the query that fits the store: no daemon may have brought its schema up to date.
func (r *Reader) incidentQuery(ctx context.Context) (string, error) {
	if r.isCurrent.Load() {
		return selectIncidents, nil
	}
	var version int
	if err := r.db.QueryRowContext(ctx, `SELECT version FROM schema_version`).Scan(&version); err != nil {
		return "", fmt.Errorf("read the version of the store's schema: %w", err)
	}
	if version < typed {
		return selectUntypedIncidents, nil
	}
	r.isCurrent.Store(true)
	return selectIncidents, nil
}

func (r *Reader) incidents(ctx context.Context, where string, args ...any) ([]incident.Incident, error) {
	query, err := r.incidentQuery(ctx)
	if err != nil {
		return nil, err
	}
	rows, err := r.db.QueryContext(ctx, query+where, args...)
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

// noteVerdict takes a closed incident out of the queue. A verdict covers every alert so far, whatever the clocks say.
func (w *transaction) noteVerdict(e *ledger.Entry) error {
	if e.Kind != ledger.Closed {
		return nil
	}
	return w.exec(`UPDATE incidents SET closed=CASE WHEN last>$2 THEN last ELSE $2 END WHERE id=$1`, e.Incident, millis(e.At))
}

// IsHalted reports whether the ledger's last word is that responses are halted.
func (r *Reader) IsHalted(ctx context.Context) (bool, error) {
	var halted, resumed int64
	const query = `SELECT COALESCE((SELECT MAX(seq) FROM ledger WHERE kind=$1), -1), COALESCE((SELECT MAX(seq) FROM ledger WHERE kind=$2), -1)`
	err := r.db.QueryRowContext(ctx, query, string(ledger.Halted), string(ledger.Resumed)).Scan(&halted, &resumed)
	if err != nil {
		return false, fmt.Errorf("read whether responses are halted: %w", err)
	}
	return halted > resumed, nil
}
