package view

import "custom-vault/internal/domain/coverage"

// lackHeadline names a missing signal, with the evidence.
func lackHeadline(l coverage.Lack) string {
	text := l.Title() + ". " + l.Evidence
	if l.Cluster != "" {
		text = "cluster " + l.Cluster + ": " + text
	}
	return text
}
