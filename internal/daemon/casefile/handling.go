package casefile

import (
	"context"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/domain/incidentview"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/respond/ledger"
	"custom-vault/internal/respond/response"
)

// ReadView reads the view of an incident, by its id or the beginning of it.
func ReadView(ctx context.Context, from Store, id string, now time.Time) (incidentview.View, error) {
	m, _, err := read(ctx, from, id, maxBefore)
	if err != nil {
		return incidentview.View{}, err
	}
	return incidentview.Build(m.facts(now)), nil
}

// ReadHeader reads how an incident stands. It reads the alerts only where the status depends on them.
func ReadHeader(ctx context.Context, from Store, n incident.Incident, now time.Time) (incidentview.Header, error) {
	m := material{row: n}
	if err := m.readResponses(ctx, from); err != nil {
		return incidentview.Header{}, err
	}
	if incidentview.HeaderNeedsAlerts(m.facts(now)) {
		if _, err := m.readAlerts(ctx, from, maxBefore); err != nil {
			return incidentview.Header{}, err
		}
	}
	return incidentview.BuildHeader(m.facts(now)), nil
}

// readResponses reads what the ledger and the plans say of the incident, and of its cluster.
func (m *material) readResponses(ctx context.Context, from Store) (err error) {
	if m.entries, err = entriesOf(ctx, from, m.row.ID); err != nil {
		return err
	}
	plans, err := from.PlansOf(ctx, m.row.Cluster, m.row.ID)
	if err != nil {
		return err
	}
	m.goals = goalsOf(plans, m.entries)
	seal, found, err := from.LastSeal(ctx, m.row.Cluster)
	if err != nil {
		return err
	}
	if found && seal.State == response.PlanClosed && seal.Reopened.IsZero() {
		m.sealed = seal.Ended
	}
	m.halted, err = from.IsHalted(ctx)
	return err
}

// facts translates what is stored into what a view is built from.
func (m *material) facts(now time.Time) incidentview.Facts {
	f := incidentview.Facts{Incident: m.row, Secrets: m.secrets, Now: now}
	f.Sealed, f.Halted = m.sealed, m.halted
	f.Approvals = waitingApprovals(m.entries, now)
	for _, s := range m.ofActor() {
		f.Alerts = append(f.Alerts, incidentview.Alert{Input: s.in, Decision: s.decision, Before: s.before})
	}
	for _, g := range m.goals {
		if g.Action != escalation.Drill {
			f.Plans = append(f.Plans, g.plan())
		}
	}
	for i := range m.entries {
		noteEntry(&f.Handling, &m.entries[i])
	}
	if f.Verdict != nil && f.Incident.Closed.IsZero() { // the store is of an earlier release, or has forgotten the incident
		f.Incident.Closed = latest(f.Verdict.At, f.Incident.Last)
	}
	return f
}

func noteEntry(h *incidentview.Handling, e *ledger.Entry) {
	action, _ := escalation.ParseAction(e.Action)
	switch e.Kind {
	case ledger.Acknowledged:
		h.AcknowledgedBy = e.By
	case ledger.Assigned:
		h.Assignee = display.Visible(e.Assignee)
	case ledger.Commented:
		h.Comments = append(h.Comments, incidentview.Comment{By: display.Visible(e.By), At: e.At.UTC(), Text: display.Visible(e.Comment)})
	case ledger.Closed:
		why := e.Comment
		if why == "" { // earlier releases kept the reason only in the text
			why = e.Text
		}
		h.Verdict = &incidentview.Verdict{Is: incident.Verdict(e.Outcome), Why: display.Visible(why), By: display.Visible(e.By), At: e.At.UTC()}
		h.AcknowledgedBy = ""
	case ledger.Decided:
		if e.Outcome != "" && escalation.Carries(action) {
			h.Held = append(h.Held, incidentview.HeldResponse{Action: action, At: e.At, Guards: e.Held})
		}
	default:
	}
}

// waitingApprovals goes by the last thing that the ledger says of each approval.
func waitingApprovals(entries []ledger.Entry, now time.Time) (waiting []incidentview.Approval) {
	for _, e := range entries {
		i := slices.IndexFunc(waiting, func(a incidentview.Approval) bool { return a.ID == e.Act })
		asked := e.At
		if i >= 0 {
			asked = waiting[i].Asked
			waiting = slices.Delete(waiting, i, i+1)
		}
		isOpen := (e.Kind == ledger.Asked || e.Kind == ledger.Answered) && !e.Ends
		if isOpen && now.Before(e.Due) {
			action, _ := escalation.ParseAction(e.Action)
			waiting = append(waiting, incidentview.Approval{ID: e.Act, Action: action, Asked: asked, Due: e.Due})
		}
	}
	return waiting
}

func (g goal) effect() incidentview.Effect {
	switch {
	case g.State == response.PlanCancelled:
		return incidentview.EffectCancelled
	case g.over:
		return incidentview.EffectUndone
	case g.met():
		return incidentview.EffectActive
	case !g.Over():
		return incidentview.EffectRunning
	case g.State == response.PlanPartly:
		return incidentview.EffectPartial
	}
	return incidentview.EffectFailed
}

func (g goal) plan() incidentview.Plan {
	p := incidentview.Plan{ID: g.Plan, Action: g.Action, Effect: g.effect(), Began: g.began, Detail: display.Visible(g.Reason)}
	if g.Over() {
		p.Ended = g.at
	}
	if g.Action == escalation.Follow { // a seal by others
		p.Action = escalation.Seal
	}
	var open []string
	for _, node := range g.Nodes {
		if p.Action == escalation.Seal {
			if node.State != response.NodeSealed && node.State != response.NodeStopped {
				open = append(open, node.String())
			}
			continue
		}
		target := incidentview.Target{Key: node.Thing.Key, Name: node.Name, Ended: node.Ended(), Note: node.Detail, Command: node.Command}
		if node.Thing != response.EntityID(node.Thing.Key) {
			target.Kind = node.Thing.Kind
		}
		if len(p.Credentials) == 0 && g.Action == escalation.Revoke {
			target.Hashed = g.hashed
		}
		p.Credentials = append(p.Credentials, target)
	}
	if len(open) > 0 && p.Effect != incidentview.EffectUndone {
		p.Detail = display.Line(strings.Join(open, "; "), 3*maxText)
	}
	return p
}

// stateOf derives the field state of release 0.2.0.
func stateOf(h incidentview.Header) State {
	switch {
	case h.Need == incidentview.NeedApproval:
		return Waiting
	case h.Responding:
		return Responding
	case h.Status == incident.StatusClosed:
		return Closed
	case h.Status == incident.StatusContained:
		return Contained
	case h.Status == incident.StatusPartlyContained:
		return Partly
	case h.Observation:
		return Watched
	}
	return Open
}
