package daemon

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/sirupsen/logrus/hooks/test"

	"custom-vault/internal/domain/event"
	"custom-vault/internal/store"
)

// A backup of /var may bring back the store and the mark beside the journal together: nothing contradicts then but the
// time at which the file system made the mark.
func TestAStoreThatIsPutBackWithItsMarkIsNoticed(t *testing.T) {
	t.Parallel()
	m := newManager(t)
	m.configure("")
	cfg, err := m.load()
	must(t, err)
	log, _ := test.NewNullLogger()
	serve := func() (began time.Time, told []store.LastEvent) {
		t.Helper()
		s, err := openSharedState(t.Context(), cfg, Options{}, log)
		must(t, err)
		must(t, s.store.Commit(t.Context(), store.Commit{At: time.Now(), Bookmarks: map[string]string{"alerts": `{"source":"alerts"}`}}))
		told, err = s.store.LastEvents(t.Context(), time.Now().Add(-time.Hour))
		must(t, err)
		began = s.history.Began(time.Now())
		must(t, s.close())
		return began, told
	}
	first, _ := serve()
	backup := make(map[string][]byte)
	for _, folder := range []string{"state", "ossec/queue/custom-vault/journal"} {
		files, err := filepath.Glob(m.path(folder) + "/*")
		must(t, err)
		for _, file := range files {
			if info, err := os.Stat(file); err != nil || info.IsDir() {
				continue // what was asked of Vault
			}
			text, err := os.ReadFile(file)
			must(t, err)
			backup[file] = text
		}
	}
	if again, told := serve(); !again.Equal(first.Truncate(time.Millisecond)) || len(told) != 0 {
		t.Fatalf("a restart: began at %s and %s, told %v", first, again, told)
	}
	for file, text := range backup {
		must(t, os.Remove(file))
		must(t, os.WriteFile(file, text, 0o600))
	}
	if began, told := serve(); !began.After(first) || len(told) != 1 || told[0].Kind != string(event.KindStore) {
		t.Errorf("after the backup was put back: began at %s, told %v", began, told)
	}
	if _, told := serve(); len(told) != 1 {
		t.Errorf("told again: %v", told)
	}
}
