package incident

import (
	"fmt"
	"slices"

	"custom-vault/internal/domain/escalation"
)

// Severity orders incidents. Its numbers are stored; JSON has its names.
type Severity int

// The severities. Low is that of observations.
const (
	Low Severity = iota
	Medium
	High
	Critical
)

var severityNames = []string{"low", "medium", "high", "critical"}

// Rule severities, on Wazuh's scale, from which an alert that pages is high or critical.
const (
	highFrom     = 13
	criticalFrom = 15
)

// SeverityOf grades one decision by the action that its rule asked for, and by that rule's severity.
func SeverityOf(wanted escalation.Action, ruleSeverity int) Severity {
	switch {
	case wanted < escalation.Notify:
		return Low
	case wanted == escalation.Seal || ruleSeverity >= criticalFrom:
		return Critical
	case wanted > escalation.Notify || ruleSeverity >= highFrom:
		return High
	}
	return Medium
}

func (s Severity) String() string { return severityNames[max(Low, min(s, Critical))] }

// Choices returns the names, the lowest first.
func (Severity) Choices() []string { return slices.Clone(severityNames) }

// MarshalText writes the name.
func (s Severity) MarshalText() ([]byte, error) { return []byte(s.String()), nil }

// UnmarshalText reads a name.
func (s *Severity) UnmarshalText(text []byte) error {
	i := slices.Index(severityNames, string(text))
	if i < 0 {
		return fmt.Errorf("unknown severity %q: use low, medium, high or critical", text)
	}
	*s = Severity(i)
	return nil
}
