package session

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/endpoint"
)

// request is what an audit record says about sessions.
type request struct {
	cluster string
	subject key
	address string // empty if a load balancer hides it
	client  string
	at      time.Time

	token   string // accessor, or the hash of a token that has none
	issued  time.Time
	derived bool

	loggedIn   bool // the request is the login that has issued the token
	credential key  // of that login
	bySecretID bool

	child              string // the token that the request creates
	childKeepsPolicies bool
	passwordSet        key // the login credential that the request replaces
}

// requestOf reads a record. ok is false unless Vault has accepted the request's token.
func requestOf(cluster, subject string, record *alert.Record) (r request, ok bool) {
	actor := record.Actor()
	if actor.Acting != alert.ActingToken && actor.Acting != alert.ActingLoggedIn && actor.Acting != alert.ActingJWT {
		return request{}, false
	}
	auth := record.Credentials()
	r = request{
		cluster: cluster, subject: keyOf(cluster, subject), address: record.From(), client: record.UserAgent, at: record.Time,
		token:    cmp.Or(actor.Accessor, auth.ClientToken, record.ClientToken, subject),
		issued:   IssueTime(record),
		derived:  isFromTokenStore(auth),
		loggedIn: actor.Acting == alert.ActingLoggedIn,
	}
	if record.Cut || record.Outcome() != alert.Done {
		return r, true
	}
	route := endpoint.RouteOf(record)
	switch {
	case r.loggedIn:
		_, name, _ := strings.Cut(strings.TrimPrefix(record.Path, record.MountPoint), "login/")
		r.credential = keyOf(cluster, record.Namespace, record.MountPoint, cmp.Or(strings.ToLower(name), subject))
		r.bySecretID = record.MountType == "approle"
	case record.CreatesToken():
		r.child = record.Response.AuthAccessor
		r.childKeepsPolicies = includesPolicies(record.Response.AuthPolicies, auth)
	case route.Name == endpoint.User && record.Operation != "read":
		name, _, _ := strings.Cut(route.Rest, "/")
		r.passwordSet = keyOf(cluster, record.Namespace, record.MountPoint, strings.ToLower(name))
	}
	return r, true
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

// includesPolicies reports whether a new token has all token policies of its parent, apart from the default policy.
func includesPolicies(child []string, parent alert.Auth) bool {
	policies := parent.TokenPolicies
	if len(policies) == 0 {
		policies = parent.Policies
	}
	return !slices.ContainsFunc(policies, func(policy string) bool {
		return policy != "default" && !slices.Contains(child, policy)
	})
}
