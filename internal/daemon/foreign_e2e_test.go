package daemon_test

import (
	"fmt"
	"strings"
	"testing"

	"custom-vault/internal/platform/exit"
)

// Sixty files named for hours in 2099, and a name that would act on a terminal, lie in the journal's folder.
func TestForeignFilesInTheJournalAreToldAndHideNoAlert(t *testing.T) {
	t.Parallel()
	const folder = "ossec/queue/custom-vault/journal/"
	m := newMachine(t)
	m.start()
	for i := range 60 {
		m.append(fmt.Sprintf("%s209901%02d%02d.jsonl", folder, 1+i/24, i%24), "{}\n")
	}
	m.append(folder+"\x1b[2Jx", "")
	m.journal(alertLine("1.1", 12))
	m.receives(1)
	code, said := m.statusSays()
	for _, want := range []string{"journal-foreign", `x1b[2Jx`, "2099010100.jsonl", " 58 ", m.hasFault("journal-foreign").Do} {
		if !strings.Contains(said, want) {
			t.Errorf("status does not say %s", want)
		}
	}
	if code != exit.Failed || strings.Contains(said, "\x1b") {
		t.Errorf("exit code %d: %q", code, said)
	}
	if err := m.end(); err != nil {
		t.Error(err)
	}
	m.journal(alertLine("1.2", 12))
	m.start()
	m.receives(1)
	if err := m.end(); err != nil {
		t.Error(err)
	}
}
