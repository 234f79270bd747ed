package daemon_test

import (
	"os"
	"strings"
	"testing"
	"time"

	"github.com/tidwall/gjson"

	"custom-vault/internal/platform/exit"
)

func TestLearningALogTwiceCountsItOnce(t *testing.T) {
	t.Parallel()
	m, _ := revokingMachine(t)
	m.edit("[revoke]", "[silence, secrets]")
	log := strings.ReplaceAll(nightlyLog(), `,"time"`, `,"response":{"data":{"data":{"key":"hmac-sha256:1"}}},"time"`)
	lastNights := log[len(log)/2:]
	_, lastNights, _ = strings.Cut(lastNights, "\n")
	must(t, os.WriteFile(m.path("all.log"), []byte(log), 0o600))
	must(t, os.WriteFile(m.path("last.log"), []byte(lastNights), 0o600))
	m.start()
	for _, file := range []string{"last.log", "all.log", "all.log"} {
		m.prints("scan", "--learn", m.path(file))
	}
	must(t, m.end())
	m.start()
	m.prints("scan", "--learn", m.path("last.log"))

	want := m.prints("secret", "--json", "secret/app", m.path("all.log"))
	if gjson.Get(want, "uses.0.count").Int() != 500 || gjson.Get(want, "coverage.gap_count").Int() != 9 {
		t.Fatalf("the log alone gives %s", want)
	}
	same := func(got string) bool {
		return gjson.Get(got, "[uses,secrets,coverage]").Raw == gjson.Get(want, "[uses,secrets,coverage]").Raw
	}
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(50 * time.Millisecond) {
		got := m.prints("secret", "--json", "secret/app")
		if same(got) {
			break
		}
		if time.Now().After(deadline) {
			t.Fatalf("the daemon has %s", gjson.Get(got, "[uses,coverage]"))
		}
	}
	if code, said := m.tries("unused", "--cluster", "other"); code != exit.Unknown {
		t.Errorf("another cluster: %d, %s", code, said)
	}
	must(t, m.end())
}
