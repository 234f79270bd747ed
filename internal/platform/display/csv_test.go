package display

import (
	"encoding/csv"
	"strings"
	"testing"
)

func TestACellOfACSVFileStaysText(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"secret/a-b, \"c\"": "secret/a-b, \"c\"",
		"=1+1":              "'=1+1",
		"  @SUM(A1)":        "  '@SUM(A1)",
		"-2+3":              "'-2+3",
		"＝1":                "'＝1",
		`a;=1;"+2`:          `a;'=1;"'+2`,
		"\t=1\r\n=2":        Visible("\t=1\r\n=2"),
	} {
		var out strings.Builder
		if err := WriteCSV(&out, []string{"path", "count"}, [][]string{{text, "1"}}); err != nil {
			t.Fatal(err)
		}
		rows, err := csv.NewReader(strings.NewReader(out.String())).ReadAll()
		if err != nil || len(rows) != 2 || rows[1][0] != want || strings.Count(out.String(), "\n") != 2 {
			t.Errorf("%q: got %q (%v), want the cell %q", text, out.String(), err, want)
		}
	}
}
