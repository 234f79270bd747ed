package store

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"strings"
	"time"

	"custom-vault/internal/domain/alert"
)

// Bounds of what a grave alert takes along as evidence.
const (
	LookBack  = time.Hour // how long before it, and so how long the trail is kept
	MaxBefore = 200       // alerts from before its incident began
	maxWithin = 5000      // routine alerts of its incident: a commit must stay short
)

// OutcomeRoutine is the Outcome of an alert that is kept as evidence only. Its Grounds are a brief (package grounds),
// and it has neither Decision nor Identity.
const OutcomeRoutine = "routine"

// Routine is an alert that has led to nothing. It is deduped, and its brief is kept for LookBack.
type Routine struct {
	Key      alert.Key
	AlertID  string
	At       time.Time
	Cluster  string
	Subject  string
	Incident string
	Brief    []byte // nil: no incident could show the alert
}

// LeadUp makes evidence of what the subject of an incident did within LookBack before a time.
type LeadUp struct {
	Cluster, Subject string
	Until            time.Time
}

func actorOf(cluster, subject string) int64 {
	sum := sha256.Sum256([]byte(cluster + "\x00" + subject))
	return int64(binary.BigEndian.Uint64(sum[:]))
}

// ofActor selects the trail of actor $1 from $2 to $3, which are at most LookBack apart. It names each minute, since index
// trail_actor begins with that.
var ofActor = func() string {
	minutes := make([]string, LookBack/time.Minute+1)
	for i := range minutes {
		minutes[i] = fmt.Sprintf("$2/60000+%d", i)
	}
	return `actor=$1 AND at BETWEEN $2 AND $3 AND at/60000 IN (` + strings.Join(minutes, ",") + `)`
}()

var (
	copyTrail = `INSERT INTO alerts
  (key, alert_id, node, at, source, kind, rule_id, level, agent, cluster, subject, outcome, incident, decision, identity, grounds, kept)
  SELECT key, alert_id, '', at, '', '', '', 0, '', $4, $5, '` + OutcomeRoutine + `', incident, '', '', brief, kept FROM trail
  WHERE ` + ofActor + ` AND `
	copyBefore = copyTrail + `incident='' ORDER BY at DESC LIMIT $6 ON CONFLICT DO NOTHING`
	copyWithin = copyTrail + `incident<>'' ORDER BY at DESC LIMIT $6 ON CONFLICT DO NOTHING`
	// With leads=0, PostgreSQL may read all of index alerts_spare.
	markLeads = `UPDATE alerts SET leads=1 WHERE cluster=$1 AND subject=$2 AND incident='' AND at BETWEEN $3 AND $4 AND leads<>1`
	// What is beyond the bounds goes, too, so that the next grave alert need not look at it again.
	deleteTrail = `DELETE FROM trail WHERE ` + ofActor
)

var insertTrail = forRows(func(rows int) string {
	return `INSERT INTO trail (actor, at, key, alert_id, incident, brief, kept) VALUES ` + tuples(rows, 7)
})

func (w *transaction) routine(alerts []Routine, now time.Time) error {
	prints := make([]alertPrint, len(alerts))
	for i := range alerts {
		prints[i] = fingerprintOf(alerts[i].Key, alerts[i].At)
	}
	first, err := w.take(prints, now)
	if err != nil {
		return err
	}
	briefs := make([]*Routine, 0, len(alerts))
	for i := range alerts {
		if a := &alerts[i]; !first[i] {
			w.before[a.Key] = true
		} else if a.Brief != nil {
			briefs = append(briefs, a)
		}
	}
	var args []any
	for batch := range batches(briefs, w.s.engine.BatchRows()) {
		args = args[:0]
		for _, a := range batch {
			args = append(args, actorOf(a.Cluster, a.Subject), millis(a.At), a.Key[:], a.AlertID, a.Incident, a.Brief, millis(now))
		}
		if err := w.exec(insertTrail(len(batch)), args...); err != nil {
			return err
		}
	}
	return nil
}

func (w *transaction) leadUps(all []LeadUp) error {
	for _, l := range all {
		actor, from, until := actorOf(l.Cluster, l.Subject), millis(l.Until.Add(-LookBack)), millis(l.Until)
		if err := cmp.Or(
			w.exec(copyBefore, actor, from, until, l.Cluster, l.Subject, MaxBefore),
			w.exec(copyWithin, actor, from, until, l.Cluster, l.Subject, maxWithin),
			w.exec(markLeads, l.Cluster, l.Subject, from, until),
			w.exec(deleteTrail, actor, from, until),
		); err != nil {
			return fmt.Errorf("keep what led up to the incident of %s: %w", l.Subject, err)
		}
	}
	return nil
}
