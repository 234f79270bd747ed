package terminal

import (
	"fmt"
	"strconv"
	"strings"
	"time"
)

// ParseSince reads a day, a time, or how long ago it was; empty: the zero time.
func ParseSince(text string, now time.Time) (time.Time, error) {
	return moment("--since", text, now, -1)
}

// ParseUntil reads a day, a time, or how long it is until then; empty: the zero time.
func ParseUntil(text string, now time.Time) (time.Time, error) {
	return moment("--until", text, now, 1)
}

func moment(flag, text string, now time.Time, sign int) (time.Time, error) {
	if text == "" {
		return time.Time{}, nil
	}
	for _, layout := range []string{time.DateOnly, time.RFC3339} {
		if at, err := time.ParseInLocation(layout, text, time.Local); err == nil {
			return at, nil
		}
	}
	if days, err := strconv.Atoi(strings.TrimSuffix(text, "d")); err == nil && strings.HasSuffix(text, "d") && days >= 0 {
		return now.AddDate(0, 0, sign*days), nil
	}
	if span, err := time.ParseDuration(text); err == nil && span >= 0 {
		return now.Add(time.Duration(sign) * span), nil
	}
	return time.Time{}, fmt.Errorf("%s %q is no time: write 2026-11-24, 2026-11-24T14:00:00Z, 30d or 12h", flag, text)
}
