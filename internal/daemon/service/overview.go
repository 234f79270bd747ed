package service

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/daemon/casefile"
	"custom-vault/internal/daemon/health"
	"custom-vault/internal/domain/access"
	"custom-vault/internal/domain/coverage"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/respond/approval"
	"custom-vault/internal/respond/ledger"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/store"
)

// InForceStore knows the responses that last.
type InForceStore interface {
	Holds(ctx context.Context) ([]response.Hold, error)
	Plan(ctx context.Context, id string) (plan response.Plan, found bool, err error)
	RunningPlans(ctx context.Context) ([]response.Plan, error)
	LastPlans(ctx context.Context, action escalation.Action) ([]response.Plan, error)
	LastEntry(ctx context.Context, kinds ...ledger.Kind) (last ledger.Entry, found bool, err error)
}

// Overview is what waits for a person, what is in force, and how all stands.
type Overview struct {
	Approvals []approval.Approval `json:"approvals"`
	Open      []casefile.Row      `json:"open"` // the last incidents that called people, and that nobody has closed
	InForce   []Measure           `json:"in_force"`
	Clusters  []Vitals            `json:"clusters"`
	Faults    []health.Fault      `json:"faults"`
	Coverage  []coverage.Lack     `json:"coverage,omitempty"` // missing signals
	Modes     config.Modes        `json:"modes"`
	Halted    bool                `json:"halted"`
	Missing   string              `json:"missing,omitempty"` // why the store's part of this is not complete
}

// Kinds of measures.
const (
	MeasureHalt     = "halt"
	MeasureSeal     = "seal"
	MeasureDisabled = "disabled"
	MeasureSilence  = "silence"
	MeasureRunning  = "running" // a response that is under way
)

// Measure is something in force.
type Measure struct {
	Kind string `json:"kind"`
	ID   string `json:"id,omitempty"` // of the plan or the silence, by which it is undone
	What string `json:"what"`
	response.Cause
	Since time.Time `json:"since,omitzero"`
	Until time.Time `json:"until,omitzero"` // zero: until a person ends it
}

// Vitals are the signs of life of a cluster.
type Vitals struct {
	Name   string       `json:"name"`
	Sealed bool         `json:"sealed"`
	Nodes  []NodeVitals `json:"nodes"`
	Canary string       `json:"canary"` // alive, dead, untested or off
}

// NodeVitals is what a node last said of itself.
type NodeVitals struct {
	Name  string `json:"name"`
	State string `json:"state"` // unsealed, sealed or silent
}

// Overview looks at everything now. A store that cannot be read leaves the rest.
func (s *Service) Overview(ctx context.Context, who access.Principal) (Overview, error) {
	if err := who.Check(access.Read); err != nil {
		return Overview{}, err
	}
	status, now := s.deps.Status(ctx), time.Now()
	o := Overview{Faults: status.Faults, Halted: status.Halted, Clusters: s.deps.Vitals(), InForce: []Measure{}}
	o.Coverage = status.Coverage
	o.Modes = s.deps.Config.Decide.Modes()
	var approvals, open error
	o.Approvals, approvals = s.deps.Approvals.Waiting(ctx)
	o.Open, open = s.browser.Few(ctx, store.IncidentFilter{Least: escalation.Notify, Verdicts: []incident.Verdict{""}, Limit: fewIncidents}, now)
	err := errors.Join(approvals, open, s.addHalt(ctx, &o), s.addSeals(ctx, &o), s.addRunning(ctx, &o), s.addHolds(ctx, &o),
		s.addSilences(ctx, &o, now))
	if err != nil {
		o.Missing = err.Error()
	}
	return o, nil
}

func (s *Service) addHalt(ctx context.Context, o *Overview) error {
	if !o.Halted {
		return nil
	}
	m := Measure{Kind: MeasureHalt, What: "all responses are halted"}
	last, found, err := s.deps.InForce.LastEntry(ctx, ledger.Halted, ledger.Resumed)
	if found && last.Kind == ledger.Halted {
		m.By, m.Why, m.Since = last.By, last.Text, last.At
	}
	o.InForce = append(o.InForce, m)
	return err
}

// addSeals goes by what the nodes say. A plan only explains it.
func (s *Service) addSeals(ctx context.Context, o *Overview) error {
	plans, err := s.deps.InForce.LastPlans(ctx, escalation.Seal)
	for _, cluster := range o.Clusters {
		if !cluster.Sealed {
			continue
		}
		m := Measure{Kind: MeasureSeal, What: "Vault cluster " + cluster.Name + " is sealed"}
		m.Why = "its nodes say so, and no response of custom-vault explains it"
		if at := slices.IndexFunc(plans, func(p response.Plan) bool {
			return p.Cluster == cluster.Name && p.Reopened.IsZero() && (p.State == response.PlanClosed || p.State == response.PlanPartly)
		}); at >= 0 {
			m.ID, m.Cause, m.Since = plans[at].ID, response.CauseOf(plans[at]), plans[at].Ended
		}
		o.InForce = append(o.InForce, m)
	}
	return err
}

func (s *Service) addRunning(ctx context.Context, o *Overview) error {
	plans, err := s.deps.InForce.RunningPlans(ctx)
	for _, p := range plans {
		o.InForce = append(o.InForce, Measure{
			Kind: MeasureRunning, ID: p.ID, What: "custom-vault has begun to " + response.StandingOf(p).Act, Cause: response.CauseOf(p),
			Since: p.Started, Until: p.Deadline,
		})
	}
	return err
}

func (s *Service) addHolds(ctx context.Context, o *Overview) error {
	holds, err := s.deps.InForce.Holds(ctx)
	for _, h := range holds {
		m := Measure{Kind: MeasureDisabled, ID: h.Plan, Until: h.Until, Cause: response.Cause{Incident: h.Incident}}
		m.What = casefile.Called(cmp.Or(h.Name, h.Entity), "") + " is disabled in cluster " + h.Cluster
		plan, found, unread := s.deps.InForce.Plan(ctx, h.Plan)
		if err = cmp.Or(err, unread); found {
			m.Cause, m.Since = response.CauseOf(plan), plan.Started
		}
		o.InForce = append(o.InForce, m)
	}
	return err
}

func (s *Service) addSilences(ctx context.Context, o *Overview, now time.Time) error {
	silences, err := s.deps.Silences.Silences(ctx, now)
	for _, one := range silences {
		o.InForce = append(o.InForce, Measure{
			Kind: MeasureSilence, ID: one.ID, What: one.About(), Cause: response.Cause{By: one.By, Why: one.Why}, Since: one.Begin, Until: one.Until,
		})
	}
	return err
}
