package postgres

import (
	"testing"

	"custom-vault/internal/domain/catalog"
)

func TestAnEncodingThatRejectsCharactersIsReported(t *testing.T) {
	t.Parallel()
	for encoding, want := range map[string]bool{"UTF8": false, "SQL_ASCII": false, "": false, "LATIN1": true, "EUC_JP": true} {
		var r catalog.Report
		ReportEncoding(&r, encoding)
		if got := r.Has(catalog.DatabaseEncoding, ""); got != want {
			t.Errorf("%q: reported is %t", encoding, got)
		}
	}
}
