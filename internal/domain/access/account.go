package access

import (
	"slices"

	"custom-vault/internal/domain/escalation"
)

// Account is somebody who has logged in to the console.
type Account struct {
	Method Method   // ByPasskey or ByOIDC
	ID     string   // the name that was invited, or the provider's subject
	Name   string   // as people know them
	Groups []string // at the provider
}

// Key names the account in approvals and in the store.
func (a Account) Key() string { return string(a.Method) + ":" + a.ID }

// AccountGrant is what an invited person, a subject of the provider, or everybody in a group there may do.
type AccountGrant struct {
	Name, Subject, Group string // one of them
	UID                  uint32 // the same person's Unix user; 0: not known
	May                  []Right
	Approve              escalation.Action
}

// AccountGrants are what the configuration grants to accounts.
type AccountGrants []AccountGrant

// Principal gives an account its rights. One that no grant names has none.
func (t AccountGrants) Principal(a Account) Principal {
	p := Principal{Name: a.Name, Method: a.Method, ID: "account " + a.Key()}
	p.Person = Person{Account: a.Key(), Realm: a.Method, Known: true}
	for _, grant := range t {
		if !grant.isFor(a) {
			continue
		}
		p.Rights = slices.Concat(p.Rights, []Right{Read}, granted(grant.May, grant.Approve))
		if grant.UID != 0 {
			p.Person.UID = grant.UID
		}
	}
	return p
}

func (g AccountGrant) isFor(a Account) bool {
	if a.Method == ByPasskey {
		return g.Name != "" && g.Name == a.ID
	}
	return a.Method == ByOIDC && (g.Subject != "" && g.Subject == a.ID || g.Group != "" && slices.Contains(a.Groups, g.Group))
}
