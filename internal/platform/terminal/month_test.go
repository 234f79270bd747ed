package terminal

import (
	"testing"
	"time"

	"custom-vault/test/golden"
)

// Months are those of UTC, wherever the manager is.
func TestAMonthThatSomebodyTypes(t *testing.T) {
	t.Parallel()
	now := time.Date(2027, 1, 1, 3, 0, 0, 0, time.FixedZone("", 4*3600)) // it is still December in UTC
	for text, want := range map[string]string{
		"": "2026-11-01T00:00:00Z", "2026-12": "2026-12-01T00:00:00Z", "2024-02": "2024-02-01T00:00:00Z",
		"2027-01": "", "2026-13": "", "2026-1": "", "2026-11-01": "", "last": "",
	} {
		month, err := ParseMonth(text, now)
		if want == "" {
			golden.CheckError(t, text, err)
		} else if got := month.Format(time.RFC3339); err != nil || got != want {
			t.Errorf("%q: %s, %v; want %s", text, got, err, want)
		}
	}
}
