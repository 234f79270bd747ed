package display

import (
	"encoding/csv"
	"io"
	"strings"
)

// WriteCSV writes a table in which each cell stays text in a spreadsheet. Control characters are escaped as by Visible, and an
// apostrophe is put before whatever could begin a formula.
func WriteCSV(w io.Writer, header []string, rows [][]string) error {
	out := csv.NewWriter(w)
	if err := out.Write(header); err != nil {
		return err
	}
	for _, row := range rows {
		cells := make([]string, len(row))
		for i, text := range row {
			cells[i] = csvCell(text)
		}
		if err := out.Write(cells); err != nil {
			return err
		}
	}
	out.Flush()
	return out.Error()
}

// formulaStarts includes the full-width forms, which Excel accepts in Asian locales.
const formulaStarts = "=+-@＝＋－＠"

// csvCell also guards what follows a semicolon: in many locales a spreadsheet begins a new cell there, even within quotes.
func csvCell(text string) string {
	var cell strings.Builder
	atStart := true
	for _, r := range Visible(text) {
		if atStart && strings.ContainsRune(formulaStarts, r) {
			cell.WriteByte('\'')
		}
		cell.WriteRune(r)
		skipped := r == ' ' || r == '"'
		atStart = r == ';' || (atStart && skipped)
	}
	return cell.String()
}
