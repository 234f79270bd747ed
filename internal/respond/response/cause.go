package response

import "cmp"

// Cause is why there is a plan.
type Cause struct {
	By       string `json:"by"`  // a person, or a rule
	Why      string `json:"why"` // the person's words, or who did what
	Incident string `json:"incident,omitempty"`
}

// CauseOf reads that from a plan. What cannot be read of it is left out.
func CauseOf(kept Plan) Cause {
	g, _ := decode(kept)
	t := g.Work.Trigger
	c := Cause{By: g.Work.OrderedBy, Why: cmp.Or(t.Deed, t.Name), Incident: t.Incident}
	if t.Command != nil {
		c.By, c.Why = t.Command.By, t.Command.Why
	}
	return c
}
