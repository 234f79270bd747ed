package incidentview

import (
	"fmt"
	"slices"

	"custom-vault/internal/domain/fingerprint"
	"custom-vault/internal/platform/display"
)

// RotationSummary says how far the exposed secrets are rotated.
type RotationSummary struct {
	Rotated  int      `json:"rotated"`
	Text     string   `json:"text"`     // "1 of 3 exposed secrets rotated"
	Warnings []string `json:"warnings"` // false rotations, then copies; each begins with the secret
}

// summarizeRotations returns nil while there is nothing to say.
func summarizeRotations(v *View) *RotationSummary {
	summary := &RotationSummary{}
	var falseRotations, copies []string
	isWritten := false
	for _, s := range v.Secrets {
		r := s.Rotation
		if r == nil {
			continue
		}
		isWritten = isWritten || r.Outcome != fingerprint.Pending
		if r.IsDone() {
			summary.Rotated++
		}
		if r.IsFalse() {
			falseRotations = append(falseRotations, s.Path+": "+r.Text)
		}
		if len(r.Copies) > 0 {
			copies = append(copies, s.Path+": "+r.copiesNote())
		}
	}
	if !isWritten && len(copies) == 0 {
		return nil
	}
	summary.Text = fmt.Sprintf("%d of %s rotated", summary.Rotated, display.Count(v.Totals.SecretsRead, "exposed secret"))
	summary.Warnings = append([]string{}, listed(slices.Concat(falseRotations, copies))...)
	return summary
}

// secretsToRotate counts the exposed secrets that are not rotated, or whose exposed value is still in another secret.
func secretsToRotate(v *View) int {
	open := v.Totals.SecretsRead
	for _, s := range v.Secrets {
		if r := s.Rotation; r != nil && r.IsDone() && len(r.Copies) == 0 {
			open--
		}
	}
	return open
}
