package view

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/pipeline/replay"
	"custom-vault/internal/platform/display"
)

// Explanation is why an alert led to what it did.
type Explanation replay.Explanation

// WriteRules tells a person which guards hold each act back, and how each rule has seen the alert, those that matched
// first.
func (e Explanation) WriteRules(w io.Writer) error {
	var p page
	p.notes(e.Notes)
	p.line("guards that hold a response back, or would if a rule asked for it:")
	for action := escalation.Seal; action >= escalation.Revoke; action-- {
		p.guards(action, e.Against[action])
	}
	for _, matched := range []bool{true, false} {
		p.line("%s", map[bool]string{true: "rules that matched:", false: "rules that did not match:"}[matched])
		for _, evaluation := range e.Rules {
			if evaluation.Matched == matched {
				p.rule(evaluation)
			}
		}
	}
	_, err := io.WriteString(w, p.String())
	return err
}

func (p *page) notes(notes []string) {
	for _, note := range notes {
		p.line("note: %s", note)
	}
}

func (p *page) guards(action escalation.Action, held []escalation.Held) {
	if len(held) == 0 {
		p.line("  %s: none", action)
		return
	}
	p.line("  %s", action)
	for _, h := range held {
		p.line("      %s: %s", h.Guard, h.Reason)
	}
}

func (p *page) rule(evaluation escalation.Evaluation) {
	rested := ""
	if evaluation.Rested {
		rested = ", but its cooldown is not over, so it asks for nothing"
	}
	p.line("  %s (%s)%s", evaluation.Rule, evaluation.Action, rested)
	if evaluation.Instead != "" {
		p.line("      %s", evaluation.Instead)
	}
	if evaluation.Skipped {
		p.line("      not checked: it needs a signal in this alert, and there is none")
	}
	if evaluation.Failed != "" {
		p.line("      could not be evaluated: %s", evaluation.Failed)
	}
	for _, clause := range evaluation.Why {
		values := make([]string, len(clause.Values))
		for i, value := range clause.Values {
			values[i] = value.Name + " is " + value.Value
		}
		seen := ""
		if len(values) > 0 {
			seen = " (" + strings.Join(values, ", ") + ")"
		}
		p.line("      %s: %t%s", clause.Text, clause.Holds, seen)
	}
}

// WriteWhyNot tells a person what speaks against an action.
func (e Explanation) WriteWhyNot(w io.Writer, action escalation.Action) error {
	var p page
	var about []escalation.Evaluation
	asks := false
	for _, evaluation := range e.Rules {
		if evaluation.Action == action || evaluation.Instead != "" && action == escalation.Revoke {
			about = append(about, evaluation)
		}
		asks = asks || evaluation.Matched && evaluation.Action == action
	}
	switch {
	case e.Decided.Decision.Takes(action):
		p.line("%s is what was decided", action)
	case asks && !escalation.Carries(action) && e.Decided.Decision.Action > action:
		p.line("a rule asks for %s, and a higher action was decided: %s", action, e.Decided.Decision.Action)
	case asks:
		p.line("a rule asks for %s", action)
	case len(about) == 0:
		p.line("no rule asks for %s, and none of the set can", action)
	default:
		p.line("no rule asks for %s. These rules could ask for it:", action)
	}
	for _, evaluation := range about {
		p.rule(evaluation)
	}
	if held := e.Against[action]; len(held) > 0 {
		p.line("%s", map[bool]string{true: "guards hold it back:", false: "guards would hold it back:"}[asks])
		for _, h := range held {
			p.line("  %s: %s", h.Guard, h.Reason)
		}
	} else {
		p.line("no guard holds it back")
	}
	p.notes(e.Notes)
	_, err := fmt.Fprint(w, p.String())
	return err
}

// StoredAlert is what the store has kept of a decision.
type StoredAlert replay.StoredAlert

// Write tells a person what became of the alert.
func (k StoredAlert) Write(w io.Writer) error {
	out, row := display.Sheet{}, k.Row
	switch {
	case k.Why != nil:
		out = steps(k.Why.Decided)
	case row.Decision == "":
		out.Say("alert", fmt.Sprintf("%s of %s, rule %s, level %d", row.AlertID, row.At.Format(time.RFC3339), row.RuleID, row.Level))
		out.Say("decision", "none: it is about custom-vault itself")
	default:
		out.Say("alert", fmt.Sprintf("%s of %s, rule %s, level %d", row.AlertID, row.At.Format(time.RFC3339), row.RuleID, row.Level))
		out.Say("agent", row.Agent+", cluster "+row.Cluster)
		out = append(out, k.Identity.Describe()...)
		out.Say("rules", "matched: "+strings.Join(k.Decision.Matched, ", "))
		sayDecision(out.Say, k.Decision)
	}
	for _, note := range k.Notes {
		out.Say("note", note)
	}
	if err := out.Write(w); err != nil || k.Why == nil {
		return err
	}
	return Explanation(*k.Why).WriteRules(w)
}

// WriteWhyNot tells a person what the decision says of an action that was not taken.
func (k StoredAlert) WriteWhyNot(w io.Writer, action escalation.Action) error {
	var out display.Sheet
	if k.Why != nil {
		for _, note := range k.Notes {
			out.Say("note", note)
		}
		return errors.Join(Explanation(*k.Why).WriteWhyNot(w, action), out.Write(w))
	}
	say, d := out.Say, k.Decision
	switch held := d.HeldOn(action); {
	case d.Takes(action):
		say(action.String(), "is what was decided")
	case len(held) == 0:
		say(action.String(), "no rule asked for it; these matched: "+strings.Join(d.Matched, ", "))
	default:
		for _, h := range held {
			say("held by", h.Guard+": "+h.Reason)
		}
	}
	return out.Write(w)
}
