package incidentview

import (
	"cmp"
	"slices"
	"strings"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/platform/display"
)

// maxName bounds a name in a sentence, in bytes.
const maxName = 80

// BuildHeader builds the part of a view that a list shows. The alerts may be left out, unless HeaderNeedsAlerts.
func BuildHeader(f Facts) Header {
	return headerOf(&f, &newBuilder(&f).containment)
}

// HeaderNeedsAlerts reports whether the status depends on which tokens the attacker has used.
func HeaderNeedsAlerts(f Facts) bool {
	return !f.Incident.IsClosed() && containmentOf(&f).revoked
}

func headerOf(f *Facts, c *containment) Header {
	n := &f.Incident
	h := Header{
		ID: n.ID, Cluster: n.Cluster, Type: cmp.Or(n.Type, incident.Anomaly), Title: n.Title(), Severity: n.Severity,
		Observation: n.Severity == incident.Low, Responding: c.running != nil, Assignee: f.Assignee,
		Began: n.Opened.UTC(), Last: n.Last.UTC(),
	}
	h.Status = statusOf(f, c)
	h.Need = needOf(f, c, h.Status)
	h.StatusText = strings.Join(statusSentences(f, c, h.Status), " ")
	return h
}

func statusOf(f *Facts, c *containment) incident.Status {
	isUnanswered := f.Incident.Severity == incident.Low && len(f.Plans) == 0 // another incident's seal says nothing about it
	switch {
	case f.Incident.IsClosed():
		return incident.StatusClosed
	case c.isContained() && !isUnanswered:
		return incident.StatusContained
	case c.isPartlyContained():
		return incident.StatusPartlyContained
	case f.AcknowledgedBy != "":
		return incident.StatusAcknowledged
	}
	return incident.StatusOpen
}

func needOf(f *Facts, c *containment, status incident.Status) Need {
	switch {
	case len(f.Approvals) > 0:
		return NeedApproval
	case status == incident.StatusClosed || f.Incident.Severity == incident.Low:
		return NeedNothing
	case status == incident.StatusContained:
		return NeedFollowUp
	case c.incomplete != nil:
		return NeedAction
	case f.AcknowledgedBy != "":
		return NeedFollowUp
	case status == incident.StatusPartlyContained:
		return NeedAction
	}
	return NeedTriage
}

func statusSentences(f *Facts, c *containment, status incident.Status) (sentences []string) {
	if v := f.Verdict; v != nil && status == incident.StatusClosed {
		sentences = append(sentences, "Closed as "+v.Is.Means()+" by "+display.Line(v.By, maxName)+".")
	} else if v != nil {
		sentences = append(sentences, "Reopened by a new alert.")
	}
	if status == incident.StatusClosed {
		return slices.Concat(sentences, lastingEffects(c), approvalSentences(f))
	}
	if f.Incident.Severity == incident.Low && len(f.Plans) == 0 {
		return append(sentences, "Only observed: no rule has paged.")
	}

	sentences = slices.Concat(sentences, effectSentences(f, c), approvalSentences(f))
	if f.Halted && status != incident.StatusContained {
		sentences = append(sentences, "Automatic responses are halted.")
	}
	if f.AcknowledgedBy != "" {
		sentences = append(sentences, "Acknowledged by "+display.Line(f.AcknowledgedBy, maxName)+".")
	}
	return sentences
}

// lastingEffects are those that an operator has to end.
func lastingEffects(c *containment) (sentences []string) {
	if c.sealed {
		sentences = append(sentences, "Vault is sealed.")
	}
	if c.disabled {
		sentences = append(sentences, "The identity is disabled.")
	}
	return sentences
}

func effectSentences(f *Facts, c *containment) []string {
	sentences := lastingEffects(c)
	if c.revoked {
		sentences = append(sentences, "The token is revoked.")
	}
	for _, plan := range []*Plan{c.reenabled, c.unsealed, c.incomplete, c.running} {
		if plan != nil {
			sentences = append(sentences, responseText(plan.Action, plan.Effect)+".")
		}
	}
	if usable := len(c.remaining) + c.overlooked; usable > 0 && c.running == nil {
		sentences = append(sentences, "Still usable: "+display.Count(usable, "credential")+".")
	}
	switch {
	case len(sentences) > 0:
	case f.Replayed:
		return []string{"Found in a log file, so nothing was blocked."}
	default:
		sentences = append(sentences, "Nothing is blocked.")
	}
	if held := heldToReport(f, c); held != nil {
		sentences = append(sentences, heldText(held))
	}
	return sentences
}

// heldToReport returns the response whose absence needs an explanation, or nil.
func heldToReport(f *Facts, c *containment) *HeldResponse {
	switch {
	case len(f.Approvals) > 0 || c.sealed:
		return nil
	case c.held == nil && len(f.Plans) == 0 && len(f.Held) > 0:
		return &f.Held[len(f.Held)-1]
	}
	return c.held
}

func heldText(held *HeldResponse) string {
	what := "Automatic " + wordsOf[held.Action].noun
	switch {
	case len(held.Guards) == 0:
		return what + " is not set up."
	case slices.ContainsFunc(held.Guards, escalation.MeansUnarmed):
		return what + " is not armed."
	}
	return what + " was held back (" + display.Words(held.Guards, maxName) + ")."
}

func approvalSentences(f *Facts) (sentences []string) {
	for _, a := range f.Approvals {
		expires := display.Span(a.Due.Sub(f.Now))
		sentences = append(sentences, "Approval needed to "+wordsOf[a.Action].verb+"; expires in "+expires+".")
	}
	return sentences
}

// actionWords are the forms in which a response is named.
type actionWords struct{ verb, noun, done, undone string }

var wordsOf = map[escalation.Action]actionWords{
	escalation.Revoke:  {verb: "revoke the token", noun: "revocation", done: "Token revoked"},
	escalation.Disable: {verb: "disable the identity", noun: "disabling", done: "Identity disabled", undone: "The identity is enabled again"},
	escalation.Seal:    {verb: "seal Vault", noun: "sealing", done: "Vault sealed", undone: "Vault is unsealed again"},
}
