package escalation

import (
	"strings"

	"custom-vault/internal/domain/alert"
)

// rowGroup begins the groups by which the pack's rules name the rows that they detect: vault_a1.
const rowGroup = "vault_"

// RowsOf are the rows of the table in docs/detections.md that the alert's rule detects. They stay the same where the
// ids of rules were moved.
func RowsOf(a *alert.Alert) []string {
	var rows []string
	for _, group := range a.Rule.Groups {
		if row, ok := strings.CutPrefix(group, rowGroup); ok && isRow(row) {
			rows = append(rows, strings.ToUpper(row))
		}
	}
	return rows
}

// isRow reports whether a text is a letter and one or two digits.
func isRow(text string) bool {
	if len(text) < 2 || len(text) > 3 || text[0] < 'a' || text[0] > 'z' {
		return false
	}
	return strings.Trim(text[1:], "0123456789") == ""
}
