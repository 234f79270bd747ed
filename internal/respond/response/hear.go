package response

import (
	"maps"
	"time"

	"custom-vault/internal/domain/alert"
)

const (
	// heardFor is how long a report is kept for its plan: one that a restart has interrupted may ask for it late.
	heardFor = 5 * time.Minute
	// mostHeard bounds the plans with reports, and the reports of one.
	mostHeard = 256
)

// Hear takes what vault-seal has reported on an agent. It never blocks. Whoever calls it has looked that the report
// comes from the agent's own file.
func (r *Responder) Hear(said Report) {
	said.At = r.Now()
	r.mu.Lock()
	defer r.mu.Unlock()
	if said.Plan == "" && said.Level == alert.ReportRefused {
		// An agent does not name the plan of an order whose signature is not good. A drill takes its word, since a
		// false one does no harm there. A seal goes on: anybody could have sent such an order to stop it.
		said.Plan, said.Doubted = r.lastPlan[said.Agent], true
	}
	maps.DeleteFunc(r.heard, func(_ string, all []Report) bool { return said.At.Sub(all[len(all)-1].At) > heardFor })
	if _, known := r.heard[said.Plan]; said.Plan == "" || !known && len(r.heard) >= mostHeard || len(r.heard[said.Plan]) >= mostHeard {
		return
	}
	r.heard[said.Plan] = append(r.heard[said.Plan], said)
}

// enterReports enters what agents have reported since the last look.
func (c *execution) enterReports() {
	c.mu.Lock()
	all := c.heard[c.plan.ID]
	news := all[min(c.reports, len(all)):]
	c.mu.Unlock()
	for _, said := range news {
		c.plan.reported(said)
	}
	c.reports += len(news)
}
