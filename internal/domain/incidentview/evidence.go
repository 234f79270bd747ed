package incidentview

import (
	"cmp"
	"slices"
	"strings"

	"custom-vault/internal/domain/detector"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/domain/session"
	"custom-vault/internal/platform/display"
)

const (
	maxEvidence     = 12
	maxEvidenceText = 600 // bytes
)

var severityOfConfidence = map[detector.Confidence]incident.Severity{
	detector.Low: incident.Low, detector.Medium: incident.Medium, detector.High: incident.High,
}

// evidence lists each finding at its largest, and the reasons of the rules that need no finding.
func (b *builder) evidence(totals Totals) []Evidence {
	findings := b.findingEvidence(totals)
	all := slices.Concat([]Evidence{}, findings, b.ruleEvidence(findings))
	slices.SortStableFunc(all, func(a, b Evidence) int { return cmp.Compare(b.Severity, a.Severity) })
	return append([]Evidence{}, all[:min(len(all), maxEvidence)]...)
}

func (b *builder) findingEvidence(totals Totals) (all []Evidence) {
	strongest := make(map[detector.Kind]detector.Finding)
	sessions := make(map[detector.Kind]map[session.ID]bool)
	for i := range b.Alerts {
		if !b.isSuspect[i] {
			continue
		}
		for _, f := range b.Alerts[i].Input.Seen.Findings {
			if old, known := strongest[f.Kind]; !known || outweighs(f, old) {
				strongest[f.Kind] = f
			}
			if sessions[f.Kind] == nil {
				sessions[f.Kind] = make(map[session.ID]bool)
			}
			if f.Session != 0 {
				sessions[f.Kind][f.Session] = true
			}
		}
	}
	for _, kind := range detector.Kinds() {
		f, found := strongest[kind]
		if !found {
			continue
		}
		text := f.String()
		isCount := f.Observed > 0 && kind != detector.DormantToken
		switch {
		case kind == detector.BulkRead && totals.SecretsRead > 0 && f.Observed > totals.SecretsRead:
			text += ", including reads before this incident"
		case isCount && f.Session != 0 && len(sessions[kind]) > 1: // the totals are of all of them
			text += ", in one session"
		}
		all = append(all, Evidence{
			Kind: string(kind), Text: text, Observed: f.Observed, Usual: f.Usual, Severity: severityOfConfidence[f.Confidence], At: f.First.UTC(),
		})
	}
	return all
}

// outweighs reports whether a finding replaces an earlier one of its kind.
func outweighs(later, earlier detector.Finding) bool {
	if later.IsGuessedLogin() != earlier.IsGuessedLogin() {
		return later.IsGuessedLogin()
	}
	if later.Confidence != earlier.Confidence {
		return later.Confidence > earlier.Confidence
	}
	isUpdate := later.Session != 0 && later.Session == earlier.Session && later.First.Equal(earlier.First)
	return isUpdate || later.Observed >= earlier.Observed
}

// ruleEvidence gives the latest reason of each rule, unless the findings say the same.
func (b *builder) ruleEvidence(findings []Evidence) (all []Evidence) {
	hasFinding := func(kind detector.Kind) bool {
		return slices.ContainsFunc(findings, func(e Evidence) bool { return e.Kind == string(kind) })
	}
	hasDecoy, hasBulkRead := hasFinding(detector.DecoyUse), hasFinding(detector.BulkRead)
	index := make(map[string]int)
	for i := range b.Alerts {
		a := &b.Alerts[i]
		d := &a.Decision
		restatesFinding := slices.Contains(d.ByFindings, d.Rule) || (hasDecoy && a.Input.Place.Honey) || (hasBulkRead && onlyCountsReads(a))
		isOwnSeal := a.Input.Alert.Record == nil && a != b.main && len(b.Plans) > 0
		if !b.isSuspect[i] || d.Wanted < escalation.Watch || restatesFinding || isOwnSeal {
			continue
		}
		key := ReasonKey(&a.Input, d)
		next := Evidence{Kind: d.Rule, Severity: incident.SeverityOf(d.Wanted, d.Severity), At: timeOf(a)}
		at, known := index[key]
		if known && next.Severity < all[at].Severity {
			continue
		}
		if next.Text = reasonOf(a); next.Text == "" {
			continue
		}
		if known {
			next.At = all[at].At
			all[at] = next
			continue
		}
		index[key] = len(all)
		all = append(all, next)
	}
	return all
}

// onlyCountsReads reports whether the alert's reason is a frequency rule about reads, and has asked for no response.
func onlyCountsReads(a *Alert) bool {
	counted := a.Input.Evidence
	return counted != nil && counted.Claim.Operation == "read" && a.Decision.Wanted <= escalation.Notify
}

// ReasonKey is the same for alerts whose reasons mean the same.
func ReasonKey(in *escalation.Input, d *escalation.Decision) string {
	if !d.ByLevel && in.Evidence == nil {
		return d.Rule
	}
	if rows := escalation.RowsOf(in.Alert); len(rows) > 0 {
		return rows[0]
	}
	return in.Alert.Rule.ID
}

func reasonOf(a *Alert) string {
	d := a.Decision
	if len(d.ByFindings) > 0 && len(d.Reasons) > 1 { // the others are of lower responses, and have the findings' sizes of then
		d.Reasons = d.Reasons[:1]
	}
	text := display.Line(strings.TrimSuffix(event.Why(a.Input, d), "."), maxEvidenceText)
	if name := a.Input.Identity.Name(); name != "" && strings.HasPrefix(text, name) { // a name keeps its spelling
		return text
	}
	return event.Capitalize(text)
}
