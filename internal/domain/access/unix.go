package access

import (
	"cmp"
	"fmt"
	"slices"

	"custom-vault/internal/domain/escalation"
)

// UnixUser is what the kernel says of a local process.
type UnixUser struct {
	UID    uint32
	Groups []uint32
	Login  uint32 // who has logged in, before any su or sudo; UID if nobody has
	Hidden bool   // the login could not be read
}

// Nobody is the user whom the kernel names where it cannot tell who it is, as one of another user namespace
// (user_namespaces(7)). It never has a right.
const Nobody = 65534

// Grant is what one Unix user, or everybody in one group, may do.
type Grant struct {
	ID      uint32 // of the user or the group
	Name    string // as the configuration has it; the same on every manager, which ID need not be
	Group   bool
	May     []Right
	Approve escalation.Action // the highest act that they may approve; anything below Revoke: none
}

// Table is what the configuration grants. The empty table grants nothing, which leaves root.
type Table []Grant

// Principal gives a process its rights and its name. Rights go by the user as whom it runs, and root has all. The name
// has every user that the person has been, so that nobody acts in the name of another user alone.
func (t Table) Principal(user UnixUser, nameOf func(uid uint32) string) Principal {
	p := Principal{Method: ByUnixPeer, ID: fmt.Sprintf("user id %d", user.UID), Person: user.person(), Admin: user.UID == 0}
	p.Name = nameOf(p.Person.UID)
	if p.Person.UID != 0 {
		p.Person.User = p.Name
	}
	if p.Person.Login != 0 {
		p.Person.LoginUser = nameOf(p.Person.Login)
		p.Name += " (logged in as " + p.Person.LoginUser + ")"
	}
	for _, grant := range t {
		if !grant.isFor(user) {
			continue
		}
		p.Basis.Grants = append(p.Basis.Grants, grant.key())
		p.Rights = append(p.Rights, granted(grant.May, grant.Approve)...)
	}
	return p
}

// granted are the rights that one grant gives.
func granted(may []Right, approve escalation.Action) []Right {
	rights := append([]Right{Look}, may...)
	for act := escalation.Revoke; act <= approve; act++ {
		rights = append(rights, Approving(act))
	}
	return rights
}

// key names the grant in a vote.
func (g Grant) key() string {
	name := cmp.Or(g.Name, fmt.Sprint(g.ID))
	if g.Group {
		return "group:" + name
	}
	return "user:" + name
}

func (g Grant) isFor(user UnixUser) bool {
	if user.UID == Nobody {
		return false
	}
	if g.Group {
		return slices.Contains(user.Groups, g.ID)
	}
	return g.ID == user.UID
}

// person is the user, and whoever has logged in and become that user. Root alone names nobody.
func (u UnixUser) person() Person {
	p := Person{UID: u.UID, Known: u.Login != 0 && !u.Hidden}
	switch {
	case u.UID == 0:
		p.UID = u.Login
	case u.Login != u.UID:
		p.Login = u.Login
	}
	return p
}
