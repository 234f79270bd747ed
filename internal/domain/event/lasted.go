package event

import (
	"time"

	"custom-vault/internal/platform/display"
)

// Lasted is how long something took; empty: no time at all.
func Lasted(span time.Duration) string {
	switch {
	case span < time.Second:
		return ""
	case span < 2*time.Minute:
		return display.Count(int64(span/time.Second), "second")
	case span < 2*time.Hour:
		return display.Count(int64(span.Round(time.Minute)/time.Minute), "minute")
	case span < 48*time.Hour:
		return display.Count(int64(span.Round(time.Hour)/time.Hour), "hour")
	}
	return display.Count(int64(span/(24*time.Hour)), "day")
}
