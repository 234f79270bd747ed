package terminal

import (
	"fmt"
	"time"
)

// ParseMonth reads a month and gives its beginning, in UTC; empty: the last month that is over.
func ParseMonth(text string, now time.Time) (time.Time, error) {
	now = now.UTC()
	current := time.Date(now.Year(), now.Month(), 1, 0, 0, 0, 0, time.UTC)
	if text == "" {
		return current.AddDate(0, -1, 0), nil
	}
	month, err := time.Parse("2006-01", text)
	if err != nil {
		return month, fmt.Errorf("--month %q is no month: write %s", text, current.Format("2006-01"))
	}
	if month.After(current) {
		return month, fmt.Errorf("--month %s has not begun: it is %s (UTC)", text, now.Format("2006-01-02"))
	}
	return month, nil
}
