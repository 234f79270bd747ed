package daemon_test

import (
	"strings"
	"testing"
	"time"
)

// A daemon that is stopped in the middle of an attack, and started again, goes on counting where it was.
func TestWhatSubjectsDidOutlivesARestart(t *testing.T) {
	t.Parallel()
	m := newMachine(t)
	m.configure("")
	seen := func(alert, want string) {
		t.Helper()
		m.alerts(alertLine(alert, 12))
		b := make([]byte, 1<<16)
		for deadline := time.Now().Add(patience); ; {
			must(t, m.queue.SetReadDeadline(deadline))
			n, err := m.queue.Read(b)
			must(t, err)
			if text := string(b[:n]); strings.Contains(text, `"alert_id":"`+alert+`"`) {
				if !strings.Contains(text, want) {
					t.Errorf("alert %s has no %s: %s", alert, want, text)
				}
				return
			}
		}
	}
	for i, alert := range []string{"1.1", "1.2", "1.3"} {
		m.start()
		seen(alert, []string{`"seen":{"requests":1,`, `"seen":{"requests":2,`, `"seen":{"requests":3,`}[i])
		must(t, m.end())
	}
}
