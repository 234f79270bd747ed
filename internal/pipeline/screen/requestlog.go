package screen

import "time"

// Request is one request that a process of ours sends to Vault with our token.
type Request struct {
	Number    string // no two requests have the same
	Cluster   string
	Operation string // in Vault's words: read, update, list
	Path      string
	At        time.Time
}

// LogEntry is one step of a request: Sent before it leaves, or the answer.
type LogEntry struct {
	Sent *Request
	// Number and ID are those of an answer. Vault gives its successful answers the id that the request has in the audit
	// log. Errors have none.
	Number string
	ID     string
}

// RequestLog is what our processes have written down of their requests.
type RequestLog interface {
	// Read gives what was noted since it was last called. All requests since a time are noted, or are in an earlier
	// answer.
	Read(now time.Time) (notes []LogEntry, since time.Time)
	// Found notes the id of a request whose answer brought none: it was found in the audit log. An empty id takes that
	// back.
	Found(number, id string)
}

// NopRequestLog is for those who judge one alert and end.
type NopRequestLog struct{}

// Read knows of nothing.
func (NopRequestLog) Read(now time.Time) ([]LogEntry, time.Time) { return nil, now }

// Found keeps nothing.
func (NopRequestLog) Found(string, string) {}
