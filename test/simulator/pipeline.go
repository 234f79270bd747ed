package main

import (
	"context"
	"encoding/binary"
	"strconv"
	"strings"
	"time"

	"custom-vault/internal/domain/access"
	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/respond/approval"
	"custom-vault/internal/respond/response"
	model "custom-vault/test/vaultmodel"
)

// auditLog is what is on its way from Vault and the agents to the manager.
type auditLog struct {
	unread []line
	late   []*alarmed // alerts that later lines overtake
	last   *alarmed
	alerts int
}

// line is one of: something was made, an alert, an agent's report, the last node was sealed.
type line struct {
	made   *response.Offspring
	token  model.TokenID
	lease  int
	alert  *alarmed
	report *response.Report
	closed time.Time
}

// alarmed is a request for which rules ask for acts.
type alarmed struct {
	number  int
	token   model.TokenID
	byThief bool
	acts    string
	at      time.Duration
	alerted time.Time
	decided bool
}

func (w *world) writeLog(l line) {
	if w.log.unread = append(w.log.unread, l); w.manager != nil && w.manager.readLog() {
		w.manager.tick()
	}
}

// readLog is the pipeline. It reports whether it has given the core a fact.
func (m *manager) readLog() (facts bool) {
	if m.faults.logLate || m.faults.unwritable {
		return false
	}
	for len(m.log.unread) > 0 {
		l := m.log.unread[0]
		switch m.log.unread = m.log.unread[1:]; {
		case l.made != nil:
			if m.store.offspring = append(m.store.offspring, *l.made); l.made.Lease {
				m.leases[l.lease].row = len(m.store.offspring)
			} else {
				m.tokens[l.token].row = len(m.store.offspring)
			}
		case l.alert != nil:
			m.decide(l.alert)
			facts = true
		case l.report != nil:
			l.report.At, facts = m.clock(), true
			m.judge.reported(l.report)
			m.step(*l.report)
		case l.closed.After(m.store.closed):
			m.store.closed = l.closed
		}
	}
	m.catchingUp = false
	return facts
}

// decide asks only the mode and the protection, so that the core has to ask every other guard itself.
func (m *manager) decide(a *alarmed) {
	for text := range strings.SplitSeq(a.acts, "+") {
		action, lasts := actOf(text)
		if m.config.modes[action] == observe || action == escalation.Seal && m.spared(a.token) ||
			action == escalation.Revoke && m.vault.Tokens[a.token].Batch {
			continue
		}
		var key alert.Key
		binary.BigEndian.PutUint64(key[:], uint64(a.number)<<8|uint64(action))
		t := m.triggerAgainst(a.token)
		t.Decision = escalation.Decision{Action: action, Wanted: action, Rule: "theft", Severity: 12, For: int64(lasts / time.Second)}
		t.Evidence = response.Evidence{Agent: agentIDs[0], Kind: alert.KindAudit, Alerted: a.alerted, Recorded: epoch.Add(a.at)}
		t.AlertID, t.From = strconv.Itoa(a.number), m.address(a.byThief)
		g := &goal{wish: wish{action: action, token: a.token, lasts: lasts, evidence: a.at, alerted: a.alerted, from: t.From}}
		if m.config.modes[action] == approve {
			if !a.decided {
				m.ask(t, g)
			}
			continue
		}
		intent, err := response.NewIntent(key, cluster, t, m.clock())
		must(err)
		if m.store.addIntent(intent) {
			m.judge.add(g, intent.ID)
		} else if m.store.intent(intent.ID).taken {
			continue
		}
		m.step(response.Requested{Intent: m.store.intent(intent.ID).Intent})
	}
	a.decided = true
}

func (m *manager) triggerAgainst(token model.TokenID) (t response.Trigger) {
	if token == none {
		return t
	}
	if t.Whom.Entity = m.entityOf(token); !m.vault.Tokens[token].Batch {
		t.Whom.Accessor = accessor(token)
	}
	t.Subject = m.subjectOf(token)
	t.Name = t.Subject
	return t
}

// subjectOf names the actor behind a token: its entity, or else the token itself.
func (w *world) subjectOf(token model.TokenID) string {
	if entity := w.entityOf(token); entity != "" {
		return entity
	}
	return accessor(token)
}

func (m *manager) ask(t response.Trigger, g *goal) {
	t.Decision.Action, t.Decision.Asks = escalation.Notify, g.action
	if g.action == escalation.Revoke {
		t.Made = len(m.store.descendants([]string{t.Whom.Accessor}, ""))
	}
	a := approval.New(m.site.Targets[0], t, m.terms(g.action), m.clock())
	m.store.keepApproval(a, m.clock())
	g.shown = t.Made > 0
	m.judge.asked(a.ID, g)
	m.say("people are asked whether to %s", g.action)
}

func (m *manager) terms(escalation.Action) approval.Terms {
	return approval.Terms{Needed: m.config.needed, Within: 10 * time.Minute}
}

func (m *manager) answer(id, name string, yes bool) {
	desk := approval.NewDesk(approval.Config{
		Store: deskStore{m.world}, Targets: m.site.Targets, Terms: m.terms, Halted: func() bool { return m.halted }, Now: m.clock,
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
	if action == escalation.Seal {
		token = none
	} else if action == escalation.Revoke && m.vault.Tokens[token].Batch {
		return
	}
	t := m.triggerAgainst(token)
	t.Plan = "plan-by-hand-" + strconv.Itoa(len(m.judge.goals))
	t.Decision.For = int64(lasts / time.Second)
	intent, err := response.NewCommanded(response.Command{By: "ann", Why: "theft", Cluster: cluster, Action: action}, t, m.clock())
	must(err)
	ordered := wish{action: action, token: token, evidence: m.vault.Now, alerted: m.clock(), ordered: m.clock(), byHand: true}
	ordered.lasts = lasts
	m.judge.add(&goal{wish: ordered}, intent.ID)
	m.take(response.Requested{Intent: intent})
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}
