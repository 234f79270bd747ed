package screen

import (
	"time"

	"custom-vault/internal/vault/conn"
)

// RequestLog is what our processes have written down of their requests.
type RequestLog interface {
	// Read gives what was noted since it was last called. All requests since a time are noted, or are in an earlier
	// answer.
	Read(now time.Time) (notes []conn.LogEntry, since time.Time)
	// Found notes the id of a request whose answer brought none: it was found in the audit log. An empty id takes that
	// back.
	Found(number, id string)
}

// NopRequestLog is for those who judge one alert and end.
type NopRequestLog struct{}

// Read knows of nothing.
func (NopRequestLog) Read(now time.Time) ([]conn.LogEntry, time.Time) { return nil, now }

// Found keeps nothing.
func (NopRequestLog) Found(string, string) {}
