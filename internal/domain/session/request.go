package session

import (
	"cmp"
	"strings"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/lineage"
)

// request is what an audit record says about sessions.
type request struct {
	cluster string
	subject key
	address string // empty if a load balancer hides it
	client  string
	at      time.Time

	token   string // its id in the credential graph
	issued  time.Time
	derived bool

	loggedIn   bool // the request is the login that has issued the token
	credential key  // of that login
	bySecretID bool

	child             string // the token that the request creates
	childIsHandedOver bool   // it has fewer policies, or is wrapped
	passwordSet       key    // the login credential that the request replaces
}

// requestOf reads a record. ok is false unless Vault has accepted the request's token.
func requestOf(cluster, subject string, record *alert.Record) (r request, ok bool) {
	actor := record.Actor()
	if actor.Acting != alert.ActingToken && actor.Acting != alert.ActingLoggedIn && actor.Acting != alert.ActingJWT {
		return request{}, false
	}
	r = request{
		cluster: cluster, subject: keyOf(cluster, subject), address: record.From(), client: record.UserAgent, at: record.Time,
		token:      cmp.Or(lineage.CredentialOf(record), record.ClientToken, subject),
		issued:     IssueTime(record),
		derived:    isFromTokenStore(record.Credentials()),
		loggedIn:   actor.Acting == alert.ActingLoggedIn,
		bySecretID: record.SecretID != "",
	}
	if record.Operation == "read" && !r.loggedIn { // most requests; they create no token
		return r, true
	}
	edges, _ := lineage.Read(cluster, &alert.Alert{Record: record})
	for _, edge := range edges {
		r.addEdge(edge)
	}
	return r, true
}

func (r *request) addEdge(edge lineage.Edge) {
	switch {
	case r.loggedIn && edge.Child == r.token:
		r.credential = keyOf(r.cluster, edge.Parent)
	case r.loggedIn:
	case edge.Kind.IsToken() && edge.Parent == r.token:
		r.child = edge.Child
		r.childIsHandedOver = edge.Narrowed || edge.Wrapped
	case edge.Kind == lineage.Password:
		r.passwordSet = keyOf(r.cluster, edge.Child)
	}
}

// IssueTime returns the latest time at which the token of a record can have been issued.
func IssueTime(record *alert.Record) time.Time {
	if record.Actor().Acting == alert.ActingLoggedIn {
		return record.Time
	}
	return record.Auth.IssueTime.Add(time.Second) // the audit log has whole seconds
}

// isFromTokenStore reports whether another token has created a token. Vault starts the display name of such a token with
// "token", and that of a login with its mount (vault: request_handling.go, token_store.go).
func isFromTokenStore(auth alert.Auth) bool {
	return auth.DisplayName == "token" || strings.HasPrefix(auth.DisplayName, "token-")
}
