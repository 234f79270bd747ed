package daemon_test

import (
	"bytes"
	"io"
	"os"
	"strings"

	"github.com/tidwall/gjson"

	"custom-vault/internal/daemon/service"
	"custom-vault/internal/platform/exit"
	"custom-vault/test/golden"
)

// certified takes the certificate of a plan to another machine, where nothing is known but the public key.
func (m *machine) certified(plan string) {
	m.t.Helper()
	var text string
	m.until("the certificate", func(service.Status) bool {
		code, said := m.quiet("incident", "certificate", plan)
		text = said
		return code == exit.Done
	})
	var key string
	for line := range strings.Lines(m.prints("ledger", "show", "--json")) {
		if own := gjson.Get(line, "key").String(); own != "" {
			key = own
		}
	}
	file := m.path("closure.txt")
	verify := func(text string, code int, args ...string) string {
		m.t.Helper()
		must(m.t, os.WriteFile(file, []byte(text), 0o644))
		args = append([]string{"-c", m.path("elsewhere.yml"), "verify", file}, args...)
		var out bytes.Buffer
		if got := run(m.t.Context(), args, nil, &out, io.Discard); got != code {
			m.t.Errorf("enrich %q ends with %d, want %d: %s", args, got, code, &out)
		}
		return out.String()
	}
	said := verify(text, exit.Done, "--key", key)
	golden.CheckLines(m.t, "the certified node", said, "vault-1:")
	if !strings.Contains(said, " 001 ") { // the rest of its line depends on whether the receipt came before the proof
		m.t.Errorf("the agent is not named: %s", said)
	}
	verify(strings.Replace(text, "vault-1", "vault-2", 1), exit.Failed, "--key", key)
	verify(text, exit.Usage)
}
