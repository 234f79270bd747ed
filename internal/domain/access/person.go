package access

import "custom-vault/internal/platform/unixhttp"

// Person is who sits behind a process, as far as that can be known.
type Person struct {
	UID uint32 `json:"uid"` // of the process; for root, who has logged in
	// Login is who has logged in, where that is another user; 0: nobody else. It proves nothing by itself: a process
	// without a login can write any into its own (kernel/audit.c).
	Login uint32 `json:"login,omitempty"`
	Known bool   `json:"known"` // false: it can be several people
}

// PersonOf tells who it was: the user, and whoever has logged in and become that user. Root alone names nobody.
func PersonOf(who unixhttp.Peer) Person {
	login := who.Login
	if login == unixhttp.NoLogin {
		login = who.UID
	}
	p := Person{UID: who.UID, Known: login != 0 && !who.Hidden}
	switch {
	case who.UID == 0:
		p.UID = login
	case login != who.UID:
		p.Login = login
	}
	return p
}

// Is reports whether two have a user in common, so that they can be one person. Root is not counted.
func (p Person) Is(other Person) bool {
	for _, uid := range []uint32{p.UID, p.Login} {
		if uid != 0 && (uid == other.UID || uid == other.Login) {
			return true
		}
	}
	return false
}

// Differs reports whether two are surely not the same person.
func (p Person) Differs(other Person) bool { return p.Known && other.Known && !p.Is(other) }

// Name names a person by all users that he has been.
func (p Person) Name(nameOf func(uid uint32) string) string {
	if p.Login != 0 {
		return nameOf(p.UID) + " (logged in as " + nameOf(p.Login) + ")"
	}
	return nameOf(p.UID)
}
