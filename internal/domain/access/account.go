package access

import (
	"slices"
	"strings"

	"custom-vault/internal/domain/escalation"
)

// Account is somebody who logs in to the console, or a program with a token.
type Account struct {
	Method Method   `json:"method"`
	ID     string   `json:"id"`               // the name that was invited, the provider's subject, or the name of a token
	Name   string   `json:"name"`             // as people know them
	Issuer string   `json:"issuer,omitempty"` // of the provider; empty in what 0.2.0 stored
	Groups []string `json:"-"`                // at the provider, when they logged in
}

// Key names the account in approvals and in the store.
func (a Account) Key() string { return string(a.Method) + ":" + a.ID }

// AccountGrant is what an invited person, a subject of the provider, or everybody in a group there may do.
type AccountGrant struct {
	Name, Subject, Group string // one of them
	UID                  uint32 // the same person's Unix user; 0: not known
	User                 string // and its name
	May                  []Right
	Approve              escalation.Action
}

// AccountGrants are what the configuration grants to accounts.
type AccountGrants []AccountGrant

// Principal gives an account its rights. One that no grant names has none.
func (t AccountGrants) Principal(a Account) Principal {
	p := Principal{Name: a.Name, Method: a.Method, ID: "account " + a.Key()}
	p.Person = Person{Account: a.Key(), Realm: a.Method, Known: true}
	p.Basis = Basis{Issuer: a.Issuer}
	for _, grant := range t {
		if !grant.isFor(a) {
			continue
		}
		p.Rights = slices.Concat(p.Rights, []Right{Read}, granted(grant.May, grant.Approve))
		if grant.Group != "" {
			p.Basis.Groups = append(p.Basis.Groups, grant.Group)
		}
		if grant.UID != 0 {
			p.Person.UID, p.Person.User = grant.UID, grant.User
		}
	}
	return p
}

func (g AccountGrant) isFor(a Account) bool {
	if a.Method == ByPasskey {
		return g.Name != "" && strings.EqualFold(g.Name, a.ID)
	}
	return a.Method == ByOIDC && (g.Subject != "" && g.Subject == a.ID || g.Group != "" && slices.Contains(a.Groups, g.Group))
}
