package notify

import (
	"slices"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/domain/incident"
)

// reason is why a notice is sent.
type reason string

const (
	// These page.
	reasonFirst    reason = "first"
	reasonSeverity reason = "severity-rose"
	reasonApproval reason = "approval-needed"
	reasonFailure  reason = "response-failed"
	reasonReopened reason = "reopened"

	reasonAcknowledged reason = "acknowledged"
	reasonClosed       reason = "closed"
	reasonUpdate       reason = "update"
	reasonUnchanged    reason = "unchanged" // more alerts, and nothing else
)

func (r reason) pages() bool {
	return slices.Contains([]reason{reasonFirst, reasonSeverity, reasonApproval, reasonFailure, reasonReopened}, r)
}

// pagesAgain reports whether a reply is not enough: it would not reach an operator who has put the first page aside.
func (n Notice) pagesAgain(before thread) bool { return before.At != "" && n.reason(before).pages() }

// reason decides what a notice means to a destination, given what that has been sent of the incident.
func (n Notice) reason(before thread) reason {
	trouble, found := n.trouble()
	isNew := found && trouble.ID != before.Trouble // not a retry after a crash
	closed, wasClosed := n.status(before) == incident.StatusClosed, before.Status == incident.StatusClosed
	switch {
	case isNew && trouble.Approval != nil:
		return reasonApproval
	case isNew:
		return reasonFailure
	case closed && (n.hasVerdict() || !wasClosed):
		return reasonClosed
	case closed && n.hasOnlyAlerts():
		return reasonUnchanged
	case closed:
		return reasonUpdate
	case n.endsAcknowledged():
		return reasonAcknowledged
	case before.At == "":
		return reasonFirst
	case wasClosed || n.hasVerdict():
		return reasonReopened
	case n.severity() > before.Severity:
		return reasonSeverity
	case n.hasOnlyAlerts() && n.View != nil && n.outline() == before.Outline:
		return reasonUnchanged
	}
	return reasonUpdate
}

// failureLevel is the level of a response that an operator has to finish.
const failureLevel = 14

func (t Item) isAlert() bool {
	return t.Approval == nil && t.Response == nil && t.Kind != event.KindClosed && t.Kind != event.KindAcknowledged
}

func (t Item) isTrouble() bool {
	if t.Approval != nil {
		return t.Approval.State == event.ApprovalWaiting
	}
	return t.Response != nil && t.WazuhLevel() >= failureLevel
}

// acknowledges reports whether the event shows that an operator knows of the incident.
func (t Item) acknowledges() bool {
	if t.Approval != nil {
		return t.Approval.State == event.ApprovalApproved || t.Approval.State == event.ApprovalDenied
	}
	return t.Kind == event.KindAcknowledged
}

// supersedes reports whether the event is a later word on the same approval or response, or a verdict.
func (t Item) supersedes(earlier Item) bool {
	switch {
	case t.Approval != nil && earlier.Approval != nil:
		return t.Approval.ID == earlier.Approval.ID
	case t.Response != nil && earlier.Response != nil:
		return t.Response.Plan == earlier.Response.Plan
	}
	return t.Kind == event.KindClosed
}

// trouble returns the latest pending approval or failed response that no later event of the notice supersedes.
func (n Notice) trouble() (Item, bool) {
	for i, item := range slices.Backward(n.Items) {
		if item.isTrouble() && !slices.ContainsFunc(n.Items[i+1:], func(later Item) bool { return later.supersedes(item) }) {
			return item, true
		}
	}
	return Item{}, false
}

// endsAcknowledged reports whether an operator has reacted since the notice's last alert.
func (n Notice) endsAcknowledged() bool {
	for _, item := range slices.Backward(n.Items) {
		if item.acknowledges() || item.isAlert() {
			return item.acknowledges()
		}
	}
	return false
}

func (n Notice) hasVerdict() bool {
	return slices.ContainsFunc(n.Items, func(t Item) bool { return t.Kind == event.KindClosed })
}

func (n Notice) hasOnlyAlerts() bool {
	return !slices.ContainsFunc(n.Items, func(t Item) bool { return !t.isAlert() })
}

// status is the view's. Without a view only a verdict and an alert that pages change it.
func (n Notice) status(before thread) incident.Status {
	if n.View != nil {
		return n.View.Status
	}
	status := before.Status
	for _, item := range n.Items {
		switch {
		case item.Kind == event.KindClosed:
			status = incident.StatusClosed
		case item.isAlert() && item.WazuhLevel() >= config.NotifyLevel:
			status = incident.StatusOpen
		}
	}
	return status
}

// severity is the view's, or else that of the notice's alerts.
func (n Notice) severity() incident.Severity {
	if n.View != nil {
		return n.View.Severity
	}
	return n.alertSeverity()
}

// alertSeverity is the highest severity that the notice's own alerts show.
func (n Notice) alertSeverity() (highest incident.Severity) {
	for _, item := range n.Items {
		if item.isAlert() {
			highest = max(highest, severityAt(item.WazuhLevel()))
		}
	}
	return highest
}

// severityAt grades an alert by its level in Wazuh. Every response has level 15, so a level never proves Critical.
func severityAt(level int) incident.Severity {
	return grade(level, incident.High, incident.Medium, incident.Low, incident.Low)
}

// urgency is the severity that a service is given. A pending approval and a failed response count as High at least.
func (n Notice) urgency() incident.Severity {
	if n.View == nil {
		return grade(n.main().WazuhLevel(), incident.Critical, incident.High, incident.Medium, incident.Low)
	}
	if _, found := n.trouble(); found {
		return max(n.View.Severity, incident.High)
	}
	return n.View.Severity
}

// scale returns a service's name for a severity.
func scale[T any](severity incident.Severity, critical, high, medium, low T) T {
	return [...]T{low, medium, high, critical}[min(max(severity, incident.Low), incident.Critical)]
}
