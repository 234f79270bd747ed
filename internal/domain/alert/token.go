package alert

import (
	"cmp"
	"strings"
	"time"
)

const createToken = "auth/token/create"

// defaultMaxTTL is how long a token lives at most, unless operators have raised max_lease_ttl.
const defaultMaxTTL = 768 * time.Hour

// CreatesToken reports whether the request asks the token store for a token: as a child, as an orphan, or by a role.
func (r *Record) CreatesToken() bool {
	return strings.HasPrefix(withoutDots(r.Path), createToken)
}

// BatchOrphan reports whether the record hands out a batch token that may outlive its maker, and until when at most.
//
// The audit log never says that a token is an orphan (Vault 2.0.1). It shows a child in two ways: the request is a plain
// create, or the token has inherited its maker's entity. Of a wrapped token it shows neither entity nor lifetime; that
// it is a batch token follows from the missing accessor.
func (r *Record) BatchOrphan() (expires time.Time, ok bool) {
	made := &r.Response
	if !r.CreatesToken() || r.Outcome() != Done || made.AuthAccessor+made.WrappedAccessor != "" {
		return time.Time{}, false
	}
	inherits := made.AuthEntityID != "" && made.AuthEntityID == r.Auth.EntityID
	if !r.Detaches && (withoutDots(r.Path) == createToken || inherits) {
		return time.Time{}, false
	}
	return r.Time.Add(cmp.Or(time.Duration(made.AuthTTL)*time.Second, defaultMaxTTL)), true
}
