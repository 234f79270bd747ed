package pages

import (
	"slices"

	"custom-vault/internal/daemon/health"
	"custom-vault/internal/daemon/service"
	"custom-vault/internal/domain/catalog"
)

// Status shows the active responses, the clusters and the health checks.
type Status struct{ service.Overview }

func (Status) head() head {
	return head{template: "status", Title: "Status", Tab: "status", Live: true}
}

// isFailing leaves out that approvals are pending: the queue shows those.
func isFailing(f health.Fault) bool {
	return (f.Severity == catalog.Error || f.Severity == catalog.Warning) && f.Code != catalog.ApprovalWaiting
}

func failingChecks(all []health.Fault) []health.Fault {
	return slices.DeleteFunc(slices.Clone(all), func(f health.Fault) bool { return !isFailing(f) })
}

// Failing returns the health checks that make the daemon unhealthy.
func (s Status) Failing() []health.Fault { return failingChecks(s.Faults) }

// Remarks returns the others.
func (s Status) Remarks() []health.Fault { return slices.DeleteFunc(slices.Clone(s.Faults), isFailing) }
