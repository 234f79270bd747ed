package pages

import (
	"fmt"
	"slices"
	"strconv"

	"custom-vault/internal/daemon/api"
	"custom-vault/internal/daemon/casefile"
	"custom-vault/internal/daemon/console/login"
	"custom-vault/internal/daemon/service"
	"custom-vault/internal/domain/access"
	"custom-vault/internal/domain/incidentview"
	"custom-vault/internal/respond/approval"
)

// table is a list of incidents.
type table struct {
	Rows       []tableRow
	Selectable bool
	CSRF       string
}

type tableRow struct {
	incidentview.Header
	Found string // where a search has matched
}

// Queue is the first page.
type Queue struct {
	Query casefile.QueueQuery
	casefile.Queue
	Overview service.Overview
	Missing  string // why the queue cannot be read
}

func (q Queue) head() head {
	h := head{template: "queue", Title: "Queue", Tab: "queue", Live: true, Wide: true}
	if pending := len(q.Overview.Approvals); pending > 0 {
		h.Title = fmt.Sprintf("(%d) Queue", pending)
	}
	return h
}

// Table lays out the page's incidents.
func (q Queue) Table(reader Frame) table {
	t := table{Selectable: reader.May(access.Close), CSRF: reader.CSRF}
	for _, header := range q.Incidents {
		t.Rows = append(t.Rows, tableRow{Header: header})
	}
	return t
}

// Unlisted returns the pending approvals that no row of this page leads to.
func (q Queue) Unlisted() []approval.Approval {
	return slices.DeleteFunc(slices.Clone(q.Overview.Approvals), func(a approval.Approval) bool {
		return slices.ContainsFunc(q.Incidents, func(h incidentview.Header) bool { return h.ID == a.Proposal.Incident })
	})
}

// Failing counts the health checks that fail.
func (q Queue) Failing() int { return len(failingChecks(q.Overview.Faults)) }

// tile is a count that links to what it counts.
type tile struct {
	Name, Label, Count, Href, Tone string
	IsCurrent                      bool
}

// Tiles returns the counts. A severity's tile filters by it, and the current one ends the filter.
func (q Queue) Tiles() []tile {
	bySeverity := func(name string, count int, tone string) tile {
		t := tile{Name: name, Label: capital(name), Count: cappedCount(count), Tone: tone, IsCurrent: q.Query.Severity == name}
		if count == 0 {
			t.Tone = "plain"
		}
		if t.IsCurrent {
			name = ""
		}
		t.Href = link("/", "since", q.Query.Since, "severity", name)
		return t
	}
	return []tile{
		bySeverity("critical", q.Counts.Critical, "bad"), bySeverity("high", q.Counts.High, "bad"), bySeverity("medium", q.Counts.Medium, "warn"),
		{
			Name: "observations", Label: "Observations", Count: cappedCount(q.Counts.Observations), Tone: "plain",
			Href: link("/incidents", "since", q.Query.Since, "most", "watch", "verdict", "open"),
		},
	}
}

func cappedCount(count int) string {
	if count >= casefile.MaxCounted {
		return strconv.Itoa(casefile.MaxCounted-1) + "+"
	}
	return strconv.Itoa(count)
}

// At links to the same query from another place on.
func (q Queue) At(after string) string {
	return link("/", "since", q.Query.Since, "severity", q.Query.Severity, "after", after)
}

// timeRange is a choice of the parameter since.
type timeRange struct {
	Value, Label string
	IsCurrent    bool
}

// timeRanges includes the current one, also if a link has named an unusual one.
func timeRanges(current string) []timeRange {
	all := []timeRange{{Label: "Any time"}, {Value: "1h", Label: "1 hour"}, {Value: "24h", Label: "24 hours"},
		{Value: "7d", Label: "7 days"}, {Value: "30d", Label: "30 days"}}
	i := slices.IndexFunc(all, func(r timeRange) bool { return r.Value == current })
	if i < 0 {
		return append(all, timeRange{Value: current, Label: "Since " + current, IsCurrent: true})
	}
	all[i].IsCurrent = true
	return all
}

// Incidents is a page of all incidents and observations.
type Incidents struct {
	Search casefile.Search
	casefile.Page
}

// A search for words is too costly to repeat.
func (l Incidents) head() head {
	isCheap := l.Search.Words == "" || l.Exact
	return head{template: "incidents", Title: "Incidents", Tab: "incidents", Live: l.Search.Before == "" && isCheap, Wide: true}
}

// Table lays out the page's incidents.
func (l Incidents) Table(reader Frame) table {
	t := table{Selectable: reader.May(access.Close), CSRF: reader.CSRF}
	for _, row := range l.Incidents {
		t.Rows = append(t.Rows, tableRow{Header: row.Header, Found: row.Found})
	}
	return t
}

// At links to the same search from another place on.
func (l Incidents) At(before string) string {
	l.Search.Before = before
	return "/incidents?" + api.EncodeQuery(l.Search)
}

// Deeper links to a search for the words in all alerts.
func (l Incidents) Deeper() string {
	l.Search.Deep = "1"
	return l.At("")
}

// For links to the same search for one name or address.
func (l Incidents) For(name string) string {
	l.Search.Words = name
	l.Search.Deep = ""
	return l.At("")
}

// BulkClosing asks for one verdict on several incidents.
type BulkClosing struct{ Incidents []incidentview.Header }

func (BulkClosing) head() head {
	return head{template: "close-several", Title: "Close incidents", Tab: "queue"}
}

// Ledger is a page of the ledger.
type Ledger struct {
	Query service.LedgerQuery
	service.LedgerPage
}

func (Ledger) head() head {
	return head{template: "ledger", Title: "Ledger", Tab: "ledger", Wide: true}
}

// Access lists accounts, sessions and API tokens.
type Access struct {
	service.AccessList
	Sessions []login.SessionInfo
}

func (Access) head() head { return head{template: "access", Title: "Access", Tab: "access"} }
