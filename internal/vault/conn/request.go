package conn

import "time"

// Request is one request that a process of ours sends to Vault with our token.
type Request struct {
	Number    string // no two requests have the same
	Cluster   string
	Operation string // in Vault's words: read, update, list
	Path      string
	At        time.Time
	Relayed   bool // another manager has sent it, so its audit record may be here first
}

// LogEntry is one step of a request: Sent before it leaves, or the answer.
type LogEntry struct {
	Sent *Request
	// Number and ID are those of an answer. Vault gives its successful answers the id that the request has in the audit
	// log. Errors have none.
	Number string
	ID     string
}
