package replay

import (
	"context"
	"fmt"
	"io"
	"strings"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/pipeline"
	"custom-vault/internal/store/grounds"
	"custom-vault/internal/wazuh/recorded"
)

// Explanation is why an alert led to what it did.
type Explanation struct {
	Decided pipeline.Decided
	Rules   []escalation.Evaluation
	Against map[escalation.Action][]escalation.Held // guards that hold each act back, or would
	Notes   []string                                // what it assumes
}

// Why tells why something was decided, by what the decision went by and the rules that decided.
func Why(rules *escalation.RuleSet, in escalation.Input) *Explanation {
	why := &Explanation{Rules: escalation.Explain(rules, in), Against: make(map[escalation.Action][]escalation.Held)}
	for action := escalation.Revoke; action <= escalation.Seal; action++ {
		why.Against[action] = escalation.Against(rules, in, action)
	}
	return why
}

// Explain takes lines through the pipeline up to an alert, under the configuration as it is; an empty id is that of the
// last alert. It returns nil where there is none.
func (t Trial) Explain(ctx context.Context, lines *recorded.Lines, id string) (*Explanation, error) {
	var present batch
	var noted assumed
	var why *Explanation
	asked := false
	opts := Options{Config: t.Config, Rules: t.Rules[0], Meaning: t.Meaning}
	opts.Who = t.who(&present, &noted)
	opts.Recall = func(key alert.Key) (grounds.Grounds, bool) { return present.recall(key) }
	opts.Explain = func(in escalation.Input) {
		if asked && why == nil {
			why = Why(opts.Rules, in)
		}
	}
	r := New(opts)
	next := func(a *alert.Alert) error {
		decided, err := r.Next(ctx, a)
		if err != nil || !asked {
			return err
		}
		if why == nil || len(decided) == 0 {
			return fmt.Errorf("nothing was decided about alert %s: it is about custom-vault itself, or it is like others from a place that clusters[].sources does not list", a.ID)
		}
		why.Decided, why.Notes = decided[0], noted.notes(t.Config.Declared)
		return nil
	}
	var last *alert.Alert // is decided on when it is known whether another one follows
	for {
		following, ok, err := t.next(ctx, lines)
		if err != nil {
			return nil, err
		}
		if !ok {
			break
		}
		for _, a := range following.alerts {
			if last != nil {
				asked = id != "" && last.ID == id
				if err := next(last); err != nil || asked {
					return why, err
				}
			}
			present, last = following, a
		}
	}
	if asked = last != nil && (id == "" || last.ID == id); !asked {
		return nil, nil
	}
	err := next(last)
	return why, err
}

// WriteRules tells a person which guards hold each act back, and how each rule has seen the alert, those that matched
// first.
func (e *Explanation) WriteRules(w io.Writer) error {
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
func (e *Explanation) WriteWhyNot(w io.Writer, action escalation.Action) error {
	var p page
	var about []escalation.Evaluation
	asks := false
	for _, evaluation := range e.Rules {
		if evaluation.Action == action || evaluation.Instead != "" && action == escalation.Revoke {
			about = append(about, evaluation)
		}
		asks = asks || evaluation.Matched && evaluation.Action == action
	}
	switch decided := e.Decided.Decision.Action; {
	case decided == action:
		p.line("%s is what was decided", action)
	case asks && decided > action:
		p.line("a rule asks for %s, and a higher action was decided: %s", action, decided)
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
