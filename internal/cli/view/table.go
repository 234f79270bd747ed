package view

import "time"

// Table is a result that has a form in CSV. Its columns are a contract: they are only ever added, at the end.
type Table interface {
	Table() (header []string, rows [][]string)
}

// timeCell is empty for the zero time.
func timeCell(t time.Time) string {
	if t.IsZero() {
		return ""
	}
	return t.UTC().Format(time.RFC3339)
}
