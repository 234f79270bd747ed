package screen

import (
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/event"
)

// OtherManager detects that another manager gives orders to our agents. It is not safe for concurrent use.
type OtherManager struct {
	ArmedNode string // the only manager node that acts; empty: every one

	announced time.Time
}

// ForeignPlan is a plan that this daemon did not issue, and the alert that names it.
type ForeignPlan struct {
	ID    string
	Alert *alert.Alert
}

// longestPlan is how long after its beginning an alert may still name a plan.
const longestPlan = 2 * time.Minute

// Expected reports whether the configuration arms another manager than the one that wrote the alert.
func (o *OtherManager) Expected(a *alert.Alert) bool {
	return o.ArmedNode != "" && o.ArmedNode != a.Node
}

// Find returns the first foreign plan that the alerts name, or nil. mayBeOurs is asked about each plan, with the
// earliest time at which it can have begun; its error ends the search. Find changes nothing, so a caller may retry it.
func (o *OtherManager) Find(alerts []*alert.Alert, mayBeOurs func(plan string, began time.Time) (bool, error)) (*ForeignPlan, error) {
	for _, a := range alerts {
		plan := planOf(a)
		if plan == "" || o.Expected(a) {
			continue
		}
		switch ours, err := mayBeOurs(plan, a.Timestamp.Add(-longestPlan)); {
		case err != nil:
			return nil, err
		case !ours:
			return &ForeignPlan{plan, a}, nil
		}
	}
	return nil, nil
}

// Announce reports whether a foreign plan is worth an event now: one is, in each ForeignQuiet.
func (o *OtherManager) Announce(now time.Time) bool {
	if now.Sub(o.announced).Abs() < ForeignQuiet {
		return false
	}
	o.announced = now
	return true
}

// planOf is the plan that one of our events about a response names, or a report of vault-seal.
func planOf(a *alert.Alert) string {
	switch {
	case a.Own != nil && event.Kind(a.Own.Event) == event.KindResponse:
		return a.Own.Plan
	case a.Report != nil && a.Report.Level != alert.ReportRefused && !a.Report.IsRehearsal(): // whoever forges an order is no manager
		return a.Report.Plan
	}
	return ""
}
