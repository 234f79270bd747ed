package casefile

import (
	"fmt"
	"os"
	"runtime"
	"strings"
	"testing"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/store"
	"custom-vault/internal/store/sqlite"
)

// bytesRead is how much do reads from files. SQLite reads on the goroutine of its caller.
func bytesRead(t *testing.T, do func()) int {
	t.Helper()
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	sofar := func() (n int) {
		text, err := os.ReadFile("/proc/thread-self/io")
		if err != nil {
			t.Skip("this kernel does not count the bytes that a thread reads:", err)
		}
		_, err = fmt.Sscanf(string(text), "rchar: %d", &n)
		must(t, err)
		return n
	}
	before := sofar()
	do()
	return sofar() - before
}

// grow adds the alerts and incidents of other actors, of the same time and later.
func grow(t *testing.T, dir string, at time.Time, n int) {
	t.Helper()
	s, err := sqlite.Open(t.Context(), dir)
	must(t, err)
	c := store.Commit{At: at}
	for i := range n {
		id, when := fmt.Sprintf("%d.9%d", at.Unix(), i), at.Add(time.Duration(i)*time.Second)
		c.Alerts = append(c.Alerts, store.Alert{Key: alert.KeyOf([]byte(id)), AlertID: id, At: when, Subject: id, Decision: strings.Repeat("x", 1500)})
		c.Incidents = append(c.Incidents, incident.Incident{ID: fmt.Sprintf("inc-%012x", i), Subject: id, Name: strings.Repeat("x", 200), Opened: when, Last: when})
	}
	must(t, s.Commit(t.Context(), c))
	must(t, s.Close())
}

func TestReadingAnIncidentOrAnAlertCostsTheSameInALargeStore(t *testing.T) {
	t.Parallel()
	dir, from := kept(t, stolen(t))
	n, err := Read(t.Context(), from, "last", now)
	must(t, err)
	costs := func() []int {
		cost := func(do func(*store.Reader) error) int {
			from := look(t, dir) // with an empty cache
			return bytesRead(t, func() { must(t, do(from)) })
		}
		return []int{
			cost(func(r *store.Reader) error { _, err := Read(t.Context(), r, n.ID, now); return err }),
			cost(func(r *store.Reader) error { _, err := Read(t.Context(), r, n.Alert, now); return err }),
			cost(func(r *store.Reader) error { _, err := Find(t.Context(), r, "last"); return err }),
			cost(func(r *store.Reader) error { _, _, err := r.Find(t.Context(), "1.1"); return err }),
		}
	}
	small := costs()
	grow(t, dir, n.Begin.Add(-time.Minute), 2000)
	const deeperTrees = 8 * 4096 // and the keys of its alerts are on more pages
	for i, large := range costs() {
		if small[i] < 4096 || large > 2*small[i]+deeperTrees {
			t.Errorf("query %d reads %d bytes of the small store, and %d of the large one", i, small[i], large)
		}
	}
}
