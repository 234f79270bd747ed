package replay

import (
	"context"
	"fmt"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/pipeline"
	"custom-vault/internal/store/grounds"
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
func (t Trial) Explain(ctx context.Context, lines Lines, id string) (*Explanation, error) {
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
