package daemon_test

import (
	"bytes"
	"errors"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/tidwall/gjson"

	"custom-vault/internal/platform/exit"
)

func TestADamagedStoreIsFoundAndRestoredWhileTheDaemonRuns(t *testing.T) {
	t.Parallel()
	m := newMachine(t)
	run := func(want int, args ...string) string {
		t.Helper()
		code, said := m.quiet(args...)
		if code != want {
			t.Fatalf("enrich %q ends with %d:\n%s", args, code, said)
		}
		return said
	}
	m.start()
	m.alerts(alertLine("1.1", 12))
	m.receives(1)
	must(t, m.end()) // which moves every page from the log into the database
	m.start()
	run(exit.Done, "store", "backup", m.path("backup.db"))
	m.alerts(alertLine("1.2", 12))
	m.receives(1)

	text, err := os.ReadFile(m.path("state/state.db"))
	must(t, err)
	const pageSize = 4096
	pages := slices.Collect(slices.Chunk(text, pageSize))
	untouched := slices.IndexFunc(pages[1:], func(page []byte) bool { return page[0] == 13 && page[3]+page[4] == 0 }) + 1 // an empty table
	file, err := os.OpenFile(m.path("state/state.db"), os.O_WRONLY, 0)
	must(t, err)
	_, err = file.WriteAt(bytes.Repeat([]byte("x"), pageSize), int64(untouched*pageSize))
	must(t, errors.Join(err, file.Close()))
	if said := run(exit.Failed, "check", "--json"); !strings.Contains(said, `"store-damaged"`) || !strings.Contains(said, "enrich store restore") {
		t.Errorf("check says:\n%s", said)
	}
	run(exit.Failed, "store", "verify")

	run(exit.Done, "store", "restore", m.path("backup.db"))
	m.hears("READY=1")
	run(exit.Done, "store", "verify")
	m.alerts(alertLine("1.3", 12))
	for seen := false; !seen; { // events that were not echoed may come again
		seen = m.receives(1)["1.3"] > 0
	}
	alerts := gjson.Get(run(exit.Done, "incident", "show", "--raw", "last"), "..#.alert_id").Raw
	if alerts != `["1.1","1.3"]` {
		t.Errorf("alerts %s", alerts)
	}
	must(t, m.end())
}
