package e2e

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// The database is moved away under the daemon, and put back. Wazuh hears of both, and the alert in between is not lost.
func TestSlowAStoreThatFailsIsReportedPastIt(t *testing.T) {
	t.Parallel()
	w := newWorld(t, "")
	w.stops(t)
	bob := w.user(t, "bob", "readonly")
	s := serve(t, w)
	database := filepath.Join(w.dir, "store", "state.db")
	must(t, os.Rename(database, database+".away"))
	s.raise(t, w.record(t, "raw", "response", w.read(t, bob.ClientToken, "meanwhile")).Line)
	await(t, "an event about the store", func() bool { return s.saidOf(`"event":"fault"`, `"code":"store-failing"`) })
	for _, command := range []string{"status", "check"} {
		if out, code := w.run(t, command, "--json"); code == 0 || !strings.Contains(out, `"store-failing"`) {
			t.Errorf("%s: exit code %d: %s", command, code, out)
		}
	}
	must(t, os.Rename(database+".away", database))
	await(t, "an event about its end", func() bool { return s.saidOf(`"code":"store-failing"`, `"over":true`) })
	await(t, "the event about bob", func() bool { return s.saidOf("meanwhile") })
}
