package watch

import (
	"testing"
	"time"

	"custom-vault/internal/wazuhapi"
)

func TestTheAgentsTimeZoneIsTakenOut(t *testing.T) {
	t.Parallel()
	now := time.Date(2026, 12, 26, 20, 0, 0, 0, time.UTC)
	at := now.Add(-40 * time.Second)
	for offset, trusted := range map[time.Duration]bool{0: true, -11 * time.Hour: true, 345 * time.Minute: true, 5 * time.Minute: false} {
		period := wazuhapi.Period{Start: at.Add(offset - time.Minute), End: at.Add(offset)}
		r := readingOf(wazuhapi.CollectorStats{Global: period, Interval: period}, wazuhapi.CollectorSettings{}, "/a.log", now)
		if r.Comparable != trusted || (trusted && !r.At.Equal(at)) {
			t.Errorf("%s: %+v", offset, r)
		}
	}
}
