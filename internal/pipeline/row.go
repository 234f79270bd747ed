package pipeline

import (
	"encoding/json"
	"errors"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/platform/report"
	"custom-vault/internal/platform/wait"
	"custom-vault/internal/store"
	"custom-vault/internal/store/grounds"
)

// rowKind says what becomes of a decided alert's row.
type rowKind int

const (
	firstRow   rowKind = iota
	lateRow            // brings the alert's row up to date
	foreignRow         // of a line from no source
	routineRow         // a brief in place of the decision; see routine.go
)

// addRow notes that a decision is to be stored.
func (j *job) addRow(d *Decided, kind rowKind) {
	j.result.Decided, j.rows = append(j.result.Decided, *d), append(j.rows, kind)
}

// discards reports whether the store reads nothing that is encoded for it.
func (p *Pipeline) discards() bool {
	_, ok := p.deps.Store.(interface{ discards() })
	return ok
}

// encodeRows turns the job's decisions into rows, on all processors: that takes longer than it took to decide. What
// cannot be encoded is logged and left out, so that the rest of the alert, and all behind it, are stored.
func (p *Pipeline) encodeRows(j *job) {
	if p.discards() {
		return
	}
	decided := j.result.Decided
	for i := range decided {
		if j.rows[i] == firstRow && p.isRoutine(&decided[i]) {
			j.rows[i] = routineRow
		}
	}
	rows := make([]store.Alert, len(decided))
	wait.All(len(rows), func(i int) {
		var err error
		if j.rows[i] == routineRow {
			rows[i], err = decided[i].briefRow()
		} else {
			rows[i], err = decided[i].row(p.deps.Rules.Hash())
		}
		if err != nil {
			p.report(encodeFailure(&decided[i], err))
		}
	})
	j.commit.LeadUps, j.commit.Routine = leadUpsOf(decided), make([]store.Routine, 0, len(rows))
	for i, row := range rows {
		switch j.rows[i] {
		case lateRow:
			j.commit.Late = append(j.commit.Late, store.LateDecision{
				Key: row.Key, Subject: row.Subject, Incident: row.Incident,
				Decision: row.Decision, Identity: row.Identity, Grounds: row.Grounds,
			})
			continue
		case routineRow:
			if n := decided[i].Incident; n == nil || !n.Keeps(row.At) || row.Grounds == nil {
				j.commit.Routine = append(j.commit.Routine, store.Routine{
					Key: row.Key, AlertID: row.AlertID, At: row.At, Cluster: row.Cluster, Subject: row.Subject, Incident: row.Incident,
					Brief: row.Grounds,
				})
				continue
			}
		case foreignRow:
			row.Outcome = "foreign"
		case firstRow:
		}
		j.commit.Alerts = append(j.commit.Alerts, row)
	}
	if len(rows) > 0 {
		p.addRules(j)
	}
}

// row is what the store keeps of the alert; on an error what could not be encoded is missing from it.
func (d *Decided) row(rules string) (store.Alert, error) {
	row := d.Accepted.row("decided")
	row.Subject, row.Incident = d.Seen.Subject, d.incidentID()
	if record := d.Alert.Record; record != nil && row.Incident != "" {
		row.Address = record.From()
	}
	decision, notDecision := json.Marshal(&d.Decision)
	who, notWho := json.Marshal(&d.Identity)
	wentBy, notGrounds := grounds.Write(&d.Input, rules)
	row.Decision, row.Identity, row.Grounds = string(decision), string(who), wentBy
	return row, errors.Join(notDecision, notWho, notGrounds)
}

func (a *Accepted) row(outcome string) store.Alert {
	return store.Alert{
		Key: a.Alert.Key, AlertID: a.Alert.ID, Node: a.Alert.Node, At: a.Alert.Timestamp, Source: a.Source,
		Kind: string(a.Alert.Kind), RuleID: a.Alert.Rule.Shown(), Level: a.Alert.Rule.Level, Agent: string(a.Alert.Agent.ID),
		Cluster: a.Cluster, Outcome: outcome,
	}
}

// MemoryOfRules is the kind under which the store keeps the rules that decided.
const MemoryOfRules = "rules"

// keepRulesEvery is how often the store is told which rules decide: it forgets what has not been in use for long.
const keepRulesEvery = 12 * time.Hour

// addRules keeps the rules that decided, so that a decision can be explained when they are others.
func (p *Pipeline) addRules(j *job) {
	if j.commit.At.Sub(p.rulesKept).Abs() < keepRulesEvery {
		return
	}
	text, err := escalation.Written(p.deps.Rules)
	if err != nil {
		p.report(report.Failure("keep: the rules could not be stored; enrich explain cannot show later why they decided", err, nil))
		return
	}
	p.rulesKept = j.commit.At
	j.commit.Memories = append(j.commit.Memories, store.Memory{Kind: MemoryOfRules, Subject: p.deps.Rules.Hash(), Last: j.commit.At, Detail: text})
}
