package daemon_test

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"custom-vault/internal/domain/baseline"
	"custom-vault/internal/platform/exit"
	"custom-vault/test/golden"
)

// nightlyLog is a job that reads fifty secrets on each of the last ten days.
func nightlyLog() string {
	var log strings.Builder
	for day := -10; day < 0; day++ {
		for i := range 50 {
			fmt.Fprintf(&log, `{"auth":{"accessor":"a%[1]d","client_token":"hmac-sha256:0%[2]d","display_name":"approle","entity_id":"e-1",`+
				`"metadata":{"role_name":"backup"},"policies":["backup"]},"request":{"id":"r%[1]d-%[2]d","mount_point":"secret/","mount_type":"kv",`+
				`"operation":"read","path":"secret/data/app/key%[2]d","remote_address":"10.3.0.7"},"time":%[3]q,"type":"response"}`+"\n",
				day, i, time.Now().AddDate(0, 0, day).Add(time.Duration(i)*time.Millisecond).UTC().Format(time.RFC3339Nano))
		}
	}
	return log.String()
}

func TestWhatAScanHasLearnedOutlivesARestartUntilItIsReset(t *testing.T) {
	t.Parallel()
	m, _ := revokingMachine(t)
	config, err := os.ReadFile(m.path("config.yml"))
	must(t, err)
	must(t, os.WriteFile(m.path("config.yml"), []byte(strings.Replace(string(config), "[revoke]", "[silence]", 1)), 0o600))
	must(t, os.WriteFile(m.path("audit.log"), []byte(nightlyLog()), 0o600))
	m.start()
	must(t, os.WriteFile(m.path("audit.log.1.gz"), []byte("\x1f\x8b\x08\x00\x00\x00\x00\x00\x00\x03"), 0o600)) // it breaks off
	code, said := m.tries("scan", "--learn", m.path("audit.log"), m.path("audit.log.1.gz"))
	if after, _ := m.tries("baseline", "show", "backup"); code != exit.Failed || after != exit.Unknown {
		t.Errorf("a scan with a damaged archive ends with %d, and baseline show with %d: %s", code, after, said)
	}
	m.prints("scan", "--learn", m.path("audit.log"))
	must(t, m.end())
	m.start()
	want := baseline.Progress{Cluster: "prod", Days: 10, Ready: true, Identities: 1, Established: 1}
	if _, s := m.status(); len(s.Learning) != 1 || s.Learning[0] != want {
		t.Errorf("the status has %+v", s.Learning)
	}
	shown := m.prints("baseline", "show", "backup")
	golden.CheckLines(t, "the network", shown, "10.3.0.0/16")
	golden.CheckLines(t, "the volume", shown, " 50")
	m.prints("baseline", "reset", "backup", "--why", "a new task")
	must(t, m.end())
	m.start()
	if code, said := m.tries("baseline", "show", "backup"); code != exit.Unknown {
		t.Errorf("after the reset it ends with %d: %s", code, said)
	}
	if said := m.prints("ledger", "show"); !strings.Contains(said, "a new task") {
		t.Errorf("the ledger says %s", said)
	}
	must(t, m.end())
}

func TestAProposalIsAConfiguration(t *testing.T) {
	t.Parallel()
	m := newMachine(t)
	must(t, os.WriteFile(m.path("audit.log"), []byte(nightlyLog()), 0o600))
	proposal := m.prints("scan", "--propose", m.path("audit.log"))
	if m.configure(proposal); !strings.Contains(proposal, `entity: "e-1"`) {
		t.Errorf("proposed:\n%s", proposal)
	}
	if said := m.prints("scan", "--decisions", "-", m.path("audit.log")); said != "" {
		t.Errorf("with it the job still leads to %s", said)
	}
}
