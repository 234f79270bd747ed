package terminal

import (
	"strings"
	"testing"
	"time"
)

// Months are those of UTC, wherever the manager is.
func TestAMonthThatSomebodyTypes(t *testing.T) {
	t.Parallel()
	now := time.Date(2027, 1, 1, 3, 0, 0, 0, time.FixedZone("", 4*3600)) // it is still December in UTC
	for text, want := range map[string]string{
		"": "2026-11-01T00:00:00Z", "2026-12": "2026-12-01T00:00:00Z", "2024-02": "2024-02-01T00:00:00Z",
		"2027-01": "--month 2027-01 has not begun: it is 2026-12-31 (UTC)", "2026-13": "is no month: write 2026-12", "2026-1": "is no month", "2026-11-01": "is no month", "last": "is no month",
	} {
		month, err := ParseMonth(text, now)
		got := month.Format(time.RFC3339)
		if err != nil {
			got = err.Error()
		}
		if !strings.Contains(got, want) {
			t.Errorf("%q: %s, want %s", text, got, want)
		}
	}
}
