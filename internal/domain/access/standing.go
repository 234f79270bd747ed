package access

import (
	"strings"
	"time"
)

// Basis is what a principal's rights rest on, besides its user or account. A vote keeps it, to be checked again.
type Basis struct {
	Admin  bool     `json:"admin,omitempty"`
	Issuer string   `json:"issuer,omitempty"`
	Groups []string `json:"groups,omitempty"` // at the provider, as far as a grant named them
	GIDs   []uint32 `json:"gids,omitempty"`   // likewise
}

// CanonicalKey is the same for all spellings of an account's key. Invited names ignore case; subjects do not.
func CanonicalKey(key string) string {
	if strings.HasPrefix(key, string(ByPasskey)+":") {
		return strings.ToLower(key)
	}
	return key
}

// Removals says when each account's access was last removed, by canonical key.
type Removals map[string]time.Time

// Since reports whether an account's access was removed at or after a time.
func (r Removals) Since(key string, since time.Time) bool {
	at, removed := r[CanonicalKey(key)]
	return removed && !at.Before(since)
}

// Roster is who has which rights now.
type Roster struct {
	Users    Table
	Accounts AccountGrants
	Issuer   string
	Removals Removals
}

// StillMay reports whether a person who used a right at some time has had it ever since.
func (r Roster) StillMay(right Right, person Person, basis Basis, since time.Time) bool {
	if person.Account == "" {
		user := UnixUser{UID: person.UID, Login: person.UID, Groups: basis.GIDs}
		return basis.Admin || r.Users.Principal(user, func(uint32) string { return "" }).Check(right) == nil
	}
	if r.Removals.Since(person.Account, since) || (person.Realm == ByOIDC && basis.Issuer != r.Issuer) {
		return false
	}
	_, id, _ := strings.Cut(person.Account, ":")
	return r.Accounts.Principal(Account{Method: person.Realm, ID: id, Groups: basis.Groups}).Check(right) == nil
}
