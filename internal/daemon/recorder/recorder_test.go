package recorder

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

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
	var said []any
	// open gives the key, and the newest entry that names one.
	open := func(replaced string) (string, ledger.Entry) {
		t.Helper()
		r, err := Open(t.Context(), kept, dir, replaced, nil, func(what any) { said = append(said, what) })
		if err != nil {
			t.Fatal(err)
		}
		last, _, err := kept.LastEntry(t.Context(), ledger.Began)
		if err != nil {
			t.Fatal(err)
		}
		return r.key.Public, last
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
	if len(said) > 0 {
		t.Errorf("the log says %v", said)
	}
	if err := os.Chmod(ledger.KeyFile(dir), 0o644); err != nil {
		t.Fatal(err)
	}
	if key, _ := open(""); key != "" || len(said) != 1 {
		t.Errorf("a key that others can read is used: %q", key)
	}
}
