package response

import "time"

// Offspring is a credential that the audit log shows as made with a token: another token, or a lease.
type Offspring struct {
	Cluster string
	Parent  string // accessor of the token, as the audit log has it; empty for a batch token or a JWT
	Entity  string // of that token; empty: it has none
	// Child is the accessor of the other token, likewise, or the id of the lease. A batch token has no accessor: then it
	// is the id of the request that made it.
	Child   string
	Lease   bool
	Address string // that the request came from
	At      time.Time
	Expires time.Time // set only for a batch token that may be an orphan, which nothing but time ends
}
