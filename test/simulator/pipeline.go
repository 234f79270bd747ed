package main

import (
	"context"
	"encoding/json"
	"strconv"
	"strings"
	"time"

	"custom-vault/internal/domain/access"
	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/pipeline"
	"custom-vault/internal/pipeline/screen"
	"custom-vault/internal/respond/approval"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/respond/revoke"
	"custom-vault/internal/vault/conn"
	"custom-vault/internal/vault/sealwatch"
	"custom-vault/internal/vault/vaultcluster"
	"custom-vault/internal/wazuh/source"
	model "custom-vault/test/vaultmodel"
)

const (
	// lowestLevel is that of the least alert that Wazuh writes.
	lowestLevel   = 3
	approveWithin = 10 * time.Minute
)

func (m *manager) newPipeline() *pipeline.Pipeline {
	self := func(string) screen.Self { return screen.Self{Accessors: []string{accessor(m.own)}} }
	return pipeline.New(m.settings(), pipeline.Deps{
		Store: pipelineStore{graphStore: graphStore{m.world}}, Resolver: resolver{m.world},
		Screen: screen.New(self, &m.ownRequests), Rules: m.rules(),
		Seals: seals{m}, Memory: m.memory, Now: m.clock, Recall: m.recall, Revocations: m.revocations.All,
	})
}

// recall gives the guards what the daemon has from files, and from the loop that reads its sources. The rules of site.yml get no past,
// so that no earlier decision keeps the core from having several goals about one target.
func (m *manager) recall(in escalation.Input) escalation.Input {
	in.State.Halted, in.State.CatchingUp = m.halted, m.catchingUp
	if m.config.maintenance {
		in.State.Maintenance = maintenanceWindow
	}
	if record := in.Alert.Record; strings.HasPrefix(record.Path, sitePrefix) {
		in.Past, in.State.PlanRunning = nil, false
	}
	return in
}

// ownRequests has the ids of the daemon's requests whose records the screen is about to get.
type ownRequests struct {
	screen.NopRequestLog
	unread []conn.LogEntry
}

func (o *ownRequests) Read(time.Time) (notes []conn.LogEntry, since time.Time) {
	notes, o.unread = o.unread, nil
	return notes, since
}

// seals tells the pipeline when the cluster was sealed.
type seals struct{ *manager }

func (seals) RecordSeals(context.Context, ...sealwatch.Seal) error { return nil }
func (seals) Ahead(string, []string) time.Duration                 { return 0 }

func (s seals) Status(string) sealwatch.Status {
	closure := s.closure()
	return sealwatch.Status{Closed: closure.At, Open: closure.Open}
}

// readLog takes the lines that have arrived. It reports whether there were any.
func (m *manager) readLog() bool {
	if m.faults.logLate || m.faults.unwritable {
		return false
	}
	lines := m.takeArrived()
	var records []line
	for _, l := range lines {
		if l.record != nil {
			records = append(records, l)
			continue
		}
		m.decide(records)
		records = records[:0]
		if l.report != nil {
			l.report.At = m.clock()
			m.judge.reported(l.report)
			m.step(*l.report)
		} else if l.closed.After(m.store.closed) {
			m.store.closed = l.closed
		}
	}
	m.decide(records)
	m.catchingUp = false
	return len(lines) > 0
}

// decide takes audit records through Wazuh's rules and the pipeline.
func (m *manager) decide(records []line) {
	if len(records) == 0 {
		return
	}
	batch := source.Batch{Source: "alerts"}
	for _, l := range records {
		if !m.line.Read(l.record) {
			panic("no audit record: " + string(l.record))
		}
		if l.request.From == managerHost {
			m.ownRequests.unread = append(m.ownRequests.unread, conn.LogEntry{ID: model.RequestID(l.request.Number)})
		}
		if rule := m.wazuh.Match(&m.line); rule.Level >= lowestLevel {
			a := m.line.Alert(rule, l.request.alerted)
			a.ID, a.Timestamp = strconv.Itoa(l.request.Number), l.request.alerted
			a.Key = alert.KeyOf(strconv.AppendBool([]byte(a.ID), l.final))
			a.Agent, a.Location = alert.Agent{ID: agentIDs[0], Name: nodeNames[0]}, auditFile
			batch.Alerts = append(batch.Alerts, a)
		}
		if l.final && l.request.read == 0 {
			l.request.read = m.vault.Now
			m.judge.recordRead(l.request)
		}
	}
	result, err := m.pipeline.TakeInto(context.Background(), batch, m.decided)
	must(err)
	m.decided = result.Decided
	for _, a := range batch.Alerts { // Run does that for its first source
		if a.Record.Path == vaultcluster.LookupSelf {
			m.markers[a.Record.RequestID], m.markerArrived = true, true
		}
	}
	if m.trace != nil {
		m.tellDecisions()
	}
	m.requestWaiting()
}

func (m *manager) tellDecisions() {
	for i := range m.decided {
		if d := &m.decided[i]; d.Decision.Wanted > escalation.Notify {
			m.say("rule %s asks to %s, because of r%s; held: %v", d.Decision.Rule, d.Decision.Wanted, d.Alert.ID, d.Decision.Held)
		}
	}
}

// wishOf finds what is true of the request because of which a rule asks for a response.
func (w *world) wishOf(action escalation.Action, t response.Trigger) wish {
	number, err := strconv.Atoi(t.AlertID)
	must(err)
	request := w.log.requests[number]
	token := request.Token
	if token == none {
		token = request.Issued
	}
	return wish{
		action: action, token: token, lasts: time.Duration(t.Decision.For) * time.Second, request: request,
		evidence: request.At, alerted: request.alerted,
	}
}

func triggerOf(intent response.Intent) (t response.Trigger) {
	must(json.Unmarshal([]byte(intent.Detail), &t))
	return t
}

func (m *manager) terms(escalation.Action) approval.Terms {
	return approval.Terms{Needed: m.config.needed, Within: approveWithin}
}

func (m *manager) answer(id, name string, yes bool) {
	desk := approval.NewDesk(approval.Config{
		Store: deskStore{m.world}, Targets: m.site.Targets, Terms: m.terms, Halted: func() bool { return m.halted }, Now: m.clock,
		Trace:        m.driver.Trace,
		ClusterState: func(context.Context, string) (escalation.State, error) { return m.guards(cluster, nil) },
	})
	who := access.Principal{Name: name, Admin: true, Person: access.Person{Account: name, Known: true}}
	before := len(m.store.intents)
	now, err := desk.Answer(context.Background(), who, id, yes, "")
	m.say("the question is %s (%v)", now.State, err)
	if err == nil {
		m.judge.answered(id, name, yes)
	}
	if len(m.store.intents) > before {
		intent := m.store.intents[before].Intent
		m.judge.approved(id, intent.ID)
		m.take(response.Requested{Intent: intent})
	}
}

func (w *world) denyAll() {
	for _, id := range w.store.waitingApprovals() {
		if w.manager != nil {
			w.manager.answer(id, "ann", false)
		}
	}
}

// order is a person's. It reaches the core past the store.
func (m *manager) order(action escalation.Action, token model.TokenID, lasts time.Duration) {
	var t response.Trigger
	if action == escalation.Seal {
		token = none
	} else if found, ok := m.find(action, token); ok {
		t.Whom, t.Subject, t.Name = found.Whom(), found.Who.Subject(), found.Who.Name()
	} else {
		return
	}
	t.Plan = "plan-by-hand-" + strconv.Itoa(len(m.judge.goals))
	t.Decision.For = int64(lasts / time.Second)
	intent, err := response.NewCommanded(response.Command{By: "ann", Why: "theft", Cluster: cluster, Action: action}, t, m.clock())
	must(err)
	ordered := wish{action: action, token: token, lasts: lasts, evidence: m.vault.Now, alerted: m.clock(), ordered: m.clock(), byHand: true}
	m.judge.add(&goal{wish: ordered}, intent.ID)
	m.take(response.Requested{Intent: intent})
}

// find looks up a token, or its entity, as enrich revoke and enrich disable do.
func (m *manager) find(action escalation.Action, token model.TokenID) (found revoke.Found, ok bool) {
	key := accessor(token)
	if action == escalation.Disable {
		key = m.entityOf(token)
	}
	if key == "" || (action == escalation.Revoke && m.vault.Tokens[token].Batch) {
		return found, false
	}
	m.serving, m.contact = nil, contact{}
	found, err := m.driver.Find(context.Background(), cluster, key)
	if err != nil {
		m.say("the order is rejected: %v", err)
	}
	return found, err == nil
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}
