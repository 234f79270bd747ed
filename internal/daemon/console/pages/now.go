package pages

import (
	"fmt"
	"slices"

	"custom-vault/internal/daemon/api"
	"custom-vault/internal/daemon/casefile"
	"custom-vault/internal/daemon/health"
	"custom-vault/internal/daemon/service"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/platform/display"
)

// Now is the first page.
type Now struct{ service.Overview }

func (n Now) head() head {
	h := head{template: "now", Title: "Now", Tab: "now", Live: true}
	if len(n.Approvals) > 0 {
		h.Title = fmt.Sprintf("(%d) Now", len(n.Approvals))
	}
	return h
}

// Stopped says that Vault is sealed, or responses are halted; empty: neither.
func (n Now) Stopped() string {
	if sealed := slices.IndexFunc(n.Clusters, func(c service.Vitals) bool { return c.Sealed }); sealed >= 0 {
		return "Vault cluster " + n.Clusters[sealed].Name + " is sealed"
	}
	if n.Halted {
		return "All responses are halted"
	}
	return ""
}

// Headline is the most urgent thing.
func (n Now) Headline() string {
	switch {
	case len(n.Approvals) == 1:
		return "One response waits for approval"
	case len(n.Approvals) > 1:
		return fmt.Sprintf("%d responses wait for approval", len(n.Approvals))
	case n.Stopped() != "":
		return n.Stopped()
	case n.Missing != "":
		return "Not everything is known"
	case len(n.Open) > 0:
		return "Incidents wait for a verdict"
	case len(n.Troubles()) > 0:
		return "custom-vault has " + display.Count(len(n.Troubles()), "fault")
	}
	return "Nothing waits for you"
}

// isTrouble leaves out that approvals wait: their cards say so.
func isTrouble(f health.Fault) bool {
	return (f.Severity == catalog.Error || f.Severity == catalog.Warning) && f.Code != catalog.ApprovalWaiting
}

// Troubles are the faults that make the daemon unhealthy.
func (n Now) Troubles() []health.Fault {
	return slices.DeleteFunc(slices.Clone(n.Faults), func(f health.Fault) bool { return !isTrouble(f) })
}

// Remarks are the others.
func (n Now) Remarks() []health.Fault { return slices.DeleteFunc(slices.Clone(n.Faults), isTrouble) }

// Incidents is a page of the list.
type Incidents struct {
	Search casefile.Search
	casefile.Page
}

// A search for words is too costly to repeat.
func (l Incidents) head() head {
	return head{template: "incidents", Title: "Incidents", Tab: "incidents", Live: l.Search.Before == "" && (l.Search.Words == "" || l.Exact)}
}

// At is the same search from another place on.
func (l Incidents) At(before string) string {
	l.Search.Before = before
	return "/incidents?" + api.EncodeQuery(l.Search)
}

// Deeper looks for the words everywhere.
func (l Incidents) Deeper() string {
	l.Search.Deep = "1"
	return l.At("")
}
