package pipeline

import (
	"encoding/json"
	"errors"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/platform/report"
	"custom-vault/internal/store"
	"custom-vault/internal/store/grounds"
)

// rowKind says what becomes of a decided alert's row.
type rowKind int

const (
	firstRow   rowKind = iota
	lateRow            // brings the alert's row up to date
	foreignRow         // of a line from no source
)

// addRow writes a decision down, while all that it went by is still in the processor's cache. What cannot be written
// down is logged and left out: the rest of the alert, and all that come behind it, must not wait for that.
func (p *Pipeline) addRow(j *job, d *Decided, kind rowKind) {
	if j.collect {
		j.result.Decided = append(j.result.Decided, *d)
	}
	row, err := d.row(p.deps.Rules.Hash())
	if err != nil {
		p.report(encodeFailure(d, err))
	}
	p.addRules(j)
	switch kind {
	case lateRow:
		j.commit.Late = append(j.commit.Late, store.LateDecision{
			Key: row.Key, Subject: row.Subject, Incident: row.Incident, Decision: row.Decision, Identity: row.Identity, Grounds: row.Grounds,
		})
		return
	case foreignRow:
		row.Outcome = "foreign"
	case firstRow:
	}
	j.commit.Alerts = append(j.commit.Alerts, row)
}

// row is what the store keeps of the alert; on an error what could not be encoded is missing from it.
func (d *Decided) row(rules string) (store.Alert, error) {
	row := d.Accepted.row("decided")
	row.Subject, row.Incident = d.Seen.Subject, d.incidentID()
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
