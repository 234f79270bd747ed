package daemon

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/sirupsen/logrus/hooks/test"

	"custom-vault/internal/respond/ledger"
	"custom-vault/internal/store/sqlite"
)

// A ledger has one key, until its store is another one: what the old key has signed may contradict the ledger of now.
func TestALedgerOfAReplacedStoreGetsAnotherKey(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "state")
	if err := os.Mkdir(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	kept, err := sqlite.Open(t.Context(), dir)
	if err != nil {
		t.Fatal(err)
	}
	defer kept.Close()
	log, said := test.NewNullLogger()
	// open gives the key, and the newest entry that names one.
	open := func(replaced string) (string, ledger.Entry) {
		t.Helper()
		s := &sharedState{store: kept, dir: dir}
		if err := s.openLedger(t.Context(), replaced, log); err != nil {
			t.Fatal(err)
		}
		last, _, err := kept.LastEntry(t.Context(), ledger.Began)
		if err != nil {
			t.Fatal(err)
		}
		return s.ledgerKey.Public, last
	}
	first, entry := open("")
	if first == "" || entry.Key != first {
		t.Errorf("the first start: key %q, entry %+v", first, entry)
	}
	if again, entry := open(""); again != first || entry.Key != first {
		t.Errorf("the next start: key %q", again)
	}
	other, entry := open("The daemon's store is an old copy that somebody put back.")
	if other == first || entry.Key != other || !strings.Contains(entry.Text, "an old copy") {
		t.Errorf("after a copy: key %q, entry %+v", other, entry)
	}
	if len(said.Entries) > 0 {
		t.Errorf("the log says %q", said.LastEntry().Message)
	}
	if err := os.Chmod(ledger.KeyFile(dir), 0o644); err != nil {
		t.Fatal(err)
	}
	if key, _ := open(""); key != "" || len(said.Entries) != 1 {
		t.Errorf("a key that others can read is used: %q", key)
	}
}
