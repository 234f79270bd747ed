package unixhttp

import (
	"time"

	"golang.org/x/time/rate"

	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/report"
)

// maxError bounds an error of net/http, in bytes: a panic comes with its whole stack.
const maxError = 1000

// errorLog passes on what net/http says of requests that go wrong. Whoever connects can cause it, and can have words in
// it: it is bounded in length and in number, and does nothing where it is read.
type errorLog struct {
	report report.Func
	some   *rate.Sometimes
}

func newErrorLog(report report.Func) *errorLog {
	return &errorLog{report, &rate.Sometimes{First: 3, Interval: time.Minute}}
}

// Write takes one message.
func (e *errorLog) Write(message []byte) (int, error) {
	e.some.Do(func() {
		e.report(report.Entry{Level: report.Warning, Text: "serve: a request to the daemon failed: " + display.Line(string(message), maxError)})
	})
	return len(message), nil
}
