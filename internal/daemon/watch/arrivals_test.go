package watch

import (
	"maps"
	"testing"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/catalog"
)

func TestLinesAreCountedByTheirSourcesInBoundedMemory(t *testing.T) {
	t.Parallel()
	counted := make(map[string]int)
	a := NewArrivals(func(ways string) { counted[ways]++ })
	for source, keys := range map[string][]byte{"alerts": {1, 2, 3}, "journal": {3, 4}, "command": {5}} {
		for _, key := range keys {
			a.Note(source, &alert.Alert{Key: alert.Key{key}}, epoch)
		}
	}
	a.Note("alerts", &alert.Alert{Key: alert.Key{6}, Kind: alert.KindOwn}, epoch)
	a.Report(&catalog.Report{Now: epoch.Add(otherSourceWithin)})
	if want := map[string]int{"both": 1, "alerts-only": 2, "journal-only": 1}; !maps.Equal(counted, want) {
		t.Errorf("%v, want %v", counted, want)
	}
	for i := range 3 * maxOpenLines {
		a.Note("alerts", &alert.Alert{Key: alert.Key{byte(i), byte(i >> 8), byte(i >> 16)}}, epoch.Add(time.Hour))
	}
	if n := len(a.open); n > maxOpenLines || n != len(a.order) {
		t.Errorf("%d open lines, in an order of %d", n, len(a.order))
	}
}
