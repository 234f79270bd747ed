package casefile

import (
	"fmt"
	"slices"
	"strings"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/respond/ledger"
)

// Kinds of moments.
const (
	KindRequest  = "request"
	KindDecision = "decision"
	KindResponse = "response"
	KindPerson   = "person"
)

const (
	maxMoments = 2000
	maxText    = 160 // bytes of a name or a path
	// FewMoments is how many moments a person reads without asking for all.
	FewMoments = 40
	named      = 3 // paths that are named where there are more
)

// operatorKinds are the entries of the ledger that an operator causes.
var operatorKinds = []ledger.Kind{
	ledger.Closed, ledger.Silenced, ledger.Answered, ledger.Asserted, ledger.Acknowledged, ledger.Assigned, ledger.Commented,
}

// timelineOf tells what happened, in order. Requests that follow each other and are alike are one moment.
func timelineOf(m material, requests []request) []Moment {
	decisions := decisionMoments(m.alerts, m.goals)
	moments := append(requestMoments(requests, decisions), decisions...)
	for _, e := range m.told() {
		if e.Kind == ledger.Decided { // told by the alert
			continue
		}
		kind := KindResponse
		if slices.Contains(operatorKinds, e.Kind) {
			kind = KindPerson
		}
		moments = append(moments, Moment{Kind: kind, Begin: e.At.UTC(), End: e.At.UTC(), Text: e.Text, Alert: e.AlertID})
	}
	slices.SortStableFunc(moments, func(a, b Moment) int { return a.Begin.Compare(b.Begin) })
	return moments[:min(len(moments), maxMoments)]
}

// requestMoments puts requests together that are alike: those that follow each other, and where many kinds take turns,
// all between two decisions.
func requestMoments(requests []request, decisions []Moment) []Moment {
	var groups [][]request
	for i := range requests {
		if last := len(groups) - 1; last >= 0 && groups[last][0].alike(&requests[i]) {
			groups[last] = append(groups[last], requests[i])
		} else {
			groups = append(groups, []request{requests[i]})
		}
	}
	if len(groups) > FewMoments {
		groups = together(groups, decisions)
	}
	moments := make([]Moment, len(groups))
	for i, group := range groups {
		first, record := &group[0], group[0].in.Alert.Record
		moments[i] = Moment{
			Kind: KindRequest, Begin: first.at(), End: group[len(group)-1].at(), Outcome: first.Ended, Times: len(group), Address: record.From(),
			Token: first.in.Identity.Accessor, Request: record.RequestID, Alert: first.AlertID, Before: first.before, Text: didText(group),
		}
	}
	return moments
}

func together(groups [][]request, decisions []Moment) [][]request {
	var fewer [][]request
	begin := 0 // of those since the last decision
	for _, group := range groups {
		at := group[0].at()
		if len(decisions) > 0 && !at.Before(decisions[0].Begin) {
			begin = len(fewer)
			decisions = decisions[1:]
		}
		i := slices.IndexFunc(fewer[begin:], func(other []request) bool { return other[0].alike(&group[0]) })
		if i < 0 {
			fewer = append(fewer, group)
			continue
		}
		fewer[begin+i] = append(fewer[begin+i], group...)
	}
	return fewer
}

func (r *request) alike(other *request) bool {
	return r.Did == other.Did && r.Ended == other.Ended && r.before == other.before && r.in.Alert.Record.From() == other.in.Alert.Record.From() &&
		r.in.Identity.Accessor == other.in.Identity.Accessor
}

// didText says what requests did that are alike: the paths, each once.
func didText(requests []request) string {
	var paths []string
	for i := range requests {
		if !slices.Contains(paths, requests[i].Path) {
			paths = append(paths, requests[i].Path)
		}
	}
	text := display.Words(paths[:min(len(paths), named)], maxText)
	if len(paths) > named+1 {
		text += fmt.Sprintf(" and %d more", len(paths)-named)
	} else if len(paths) > named {
		text = display.Words(paths, maxText)
	}
	if len(paths) == 1 && len(requests) > 1 {
		text += fmt.Sprintf(", %d times", len(requests))
	}
	return requests[0].Text(text)
}

// decisionMoments are the alerts with which custom-vault came to a graver decision, or a rule asked for a graver act.
func decisionMoments(alerts []seen, goals []goal) []Moment {
	var moments []Moment
	decided, wanted := escalation.Record, escalation.Record
	for i := range alerts {
		s := &alerts[i]
		if s.before || s.decision.Action <= decided && s.decision.Wanted <= wanted {
			continue
		}
		decided, wanted = max(decided, s.decision.Action), max(wanted, s.decision.Wanted)
		moments = append(moments, Moment{
			Kind: KindDecision, Begin: s.at(), End: s.at(), Alert: s.AlertID, Text: decidedText(s.decision, goals),
		})
	}
	return moments
}

// Doing says what an action is, for people.
var Doing = map[escalation.Action]string{
	escalation.Record: "keep a record", escalation.Watch: "watch the actor", escalation.Notify: "page", escalation.Revoke: "revoke the token",
	escalation.Disable: "disable the entity", escalation.Seal: "seal Vault",
}

func decidedText(d escalation.Decision, goals []goal) string {
	if d.Wanted <= escalation.Notify {
		return fmt.Sprintf("rule %s asks to %s", d.Rule, Doing[d.Wanted])
	}
	text := fmt.Sprintf("rule %s asks to %s", d.Rule, Doing[d.Wanted])
	if held := "held back"; d.Action < d.Wanted {
		if lastGoal(goals, d.Wanted) != nil {
			held = "held back at first"
		}
		text += "; " + held + " (" + strings.Join(guardsOf(d), ", ") + ")"
	}
	return text
}

func guardsOf(d escalation.Decision) []string {
	var names []string
	for _, held := range d.Held {
		names = append(names, held.Guard)
	}
	return names
}
