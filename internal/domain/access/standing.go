package access

import (
	"slices"
	"strings"
	"time"
)

// Basis is what a principal's rights rest on, besides its user or account. A vote keeps it, to be checked again.
type Basis struct {
	Admin  bool     `json:"admin,omitempty"`
	Issuer string   `json:"issuer,omitempty"`
	Groups []string `json:"groups,omitempty"` // at the provider, as far as a grant named them
	Grants []string `json:"grants,omitempty"` // the keys of a Unix user's grants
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
		stillGrants := func(g Grant) bool {
			return slices.Contains(basis.Grants, g.key()) && slices.Contains(granted(g.May, g.Approve), right)
		}
		return basis.Admin || slices.ContainsFunc(r.Users, stillGrants)
	}
	if r.Removals.Since(person.Account, since) || (person.Realm == ByOIDC && basis.Issuer != r.Issuer) {
		return false
	}
	_, id, _ := strings.Cut(person.Account, ":")
	return r.Accounts.Principal(Account{Method: person.Realm, ID: id, Groups: basis.Groups}).Check(right) == nil
}

// WidestBasis stands in for the basis of a vote that 0.2.0 stored without one. A Unix user may have voted through sudo,
// and a user of the provider through any group.
func (r Roster) WidestBasis(person Person) Basis {
	basis := Basis{Admin: person.Account == "", Issuer: r.Issuer}
	for _, grant := range r.Accounts {
		if grant.Group != "" {
			basis.Groups = append(basis.Groups, grant.Group)
		}
	}
	return basis
}
