package logs

import (
	"bytes"
	"strings"
	"testing"
	"unicode"

	"github.com/sirupsen/logrus"

	"custom-vault/internal/config"
	"custom-vault/internal/platform/report"
)

// What a terminal or a reader can be misled by: escape sequences, the one-character CSI, marks that turn the writing
// direction, a character of no width, one beyond the basic plane, DEL and a newline.
const hostile = "a\x1b[31mb\u009b31mc\u202ed\u200be\U000e0041f\x7fg\nh"

func TestLogLinesHideNothing(t *testing.T) {
	t.Parallel()
	for _, format := range []string{"json", "text"} {
		var out bytes.Buffer
		log, end := New(config.Config{Log: config.Log{Level: "info", Format: format}}, &out)
		log.WithField("path", hostile).WithFields(logrus.Fields{"list": []string{hostile}}).Warn(hostile)
		if err := end(); err != nil {
			t.Fatal(err)
		}
		line := strings.TrimSuffix(out.String(), "\n")
		if strings.ContainsFunc(line, func(r rune) bool { return !unicode.IsPrint(r) }) {
			t.Errorf("%s: %q", format, out.String())
		}
	}
}

// The line is that of net/http in Go 1.26, for a receiver whose answer is longer than its Content-Length.
func TestALibraryLogsNothingThatAServerHasSent(t *testing.T) {
	t.Parallel()
	const what = "Unsolicited response received on idle HTTP channel"
	var out strings.Builder
	if _, err := (Library{&out}).Write([]byte(what + ` starting with "Bearer secret"; err=<nil>` + "\n")); err != nil || out.String() != what+"\n" {
		t.Errorf("%v: %q", err, out.String())
	}
}

func TestNoWarningOrErrorLacksACode(t *testing.T) {
	t.Parallel()
	var out strings.Builder
	log, _ := New(config.Config{Log: config.Log{Level: "info", Format: "text"}}, &out)
	Write(log, report.Failure("it failed", nil, nil))
	log.Warn("lookup: it waits")
	if !strings.Contains(out.String(), `msg="serve: it failed"`) || !strings.Contains(out.String(), `msg="lookup: it waits"`) {
		t.Error(out.String())
	}
}
