package vaults

import (
	"testing"

	logtest "github.com/sirupsen/logrus/hooks/test"

	"custom-vault/internal/platform/report"
)

func TestALineOfAConnectionHasOneCode(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ code, text, want string }{
		{"lookup", "x", "lookup: x"},
		{"lookup", "lookup: x", "lookup: x"},
		{"response", "lookup: x", "response: x"},
	} {
		log, lines := logtest.NewNullLogger()
		logAs(c.code, log)(report.Entry{Text: c.text})
		if got := lines.LastEntry().Message; got != c.want {
			t.Errorf("%q as %s: got %q, want %q", c.text, c.code, got, c.want)
		}
	}
}
