package access

import (
	"fmt"
	"slices"
)

// Method is how a principal was authenticated.
type Method string

// The methods of this release.
const (
	ByUnixPeer   Method = "unix-peer"   // the kernel named the process at the control socket
	ByFileAccess Method = "file-access" // the process could open the store's files
	ByPasskey    Method = "passkey"     // an invited person has logged in to the console
	ByOIDC       Method = "oidc"        // the provider has named them to the console
	ByToken      Method = "token"       // a program has sent a token of the console's API
)

// Principal is an authenticated caller. The zero value has no right.
type Principal struct {
	Name   string // for events and the ledger
	Method Method
	ID     string // the credential that the rights go by, for refusals: "user id 1000"
	Person Person // for the two-person rule
	Rights []Right
	Admin  bool // has every right
	Basis  Basis
}

// StoreReader is whoever has opened the store's files.
func StoreReader() Principal { return Principal{Method: ByFileAccess, Rights: []Right{Read, Secrets}} }

// Check returns a *Refused unless the principal has the right. Any right implies Look.
func (p Principal) Check(right Right) error {
	if p.Admin || slices.Contains(p.Rights, right) || right == Look && len(p.Rights) > 0 {
		return nil
	}
	return &Refused{ID: p.ID, Method: p.Method, Right: right}
}

// Refused says that a principal lacks a right.
type Refused struct {
	ID     string
	Method Method
	Right  Right
}

func (r *Refused) Error() string {
	if r.Right == Look && r.Method == ByUnixPeer {
		return fmt.Sprintf("only root and the users in access.people may use the daemon: use sudo (you are %s)", r.ID)
	}
	switch r.Method {
	case ByPasskey, ByOIDC:
		return fmt.Sprintf("%s is not allowed to %s: see console.people in the daemon's configuration", r.ID, r.Right)
	case ByToken:
		return fmt.Sprintf("%s may not %s", r.ID, r.Right)
	case ByUnixPeer, ByFileAccess:
	}
	return fmt.Sprintf("%s is not allowed to %s: see access.people in the daemon's configuration", r.ID, r.Right)
}

// Person is the human behind a principal, as far as that is known. Approvals store it.
type Person struct {
	UID uint32 `json:"uid"` // of the process; for root, who has logged in; 0: no Unix user
	// Login is who has logged in, where that is another user; 0: nobody else. It proves nothing by itself: a process
	// without a login can write any into its own (kernel/audit.c).
	Login uint32 `json:"login,omitempty"`
	// User and LoginUser are the names of those two: on another manager the same person may have another number.
	User      string `json:"user,omitempty"`
	LoginUser string `json:"login_user,omitempty"`
	Account   string `json:"account,omitempty"` // stable id at another authenticator than the kernel
	Realm     Method `json:"realm,omitempty"`   // which one that is
	Known     bool   `json:"known"`             // false: it can be several people
}

// Is reports whether two have a Unix user or an account in common. Root is not counted.
func (p Person) Is(other Person) bool {
	for _, uid := range []uint32{p.UID, p.Login} {
		if uid != 0 && (uid == other.UID || uid == other.Login) {
			return true
		}
	}
	for _, name := range []string{p.User, p.LoginUser} {
		if name != "" && (name == other.User || name == other.LoginUser) {
			return true
		}
	}
	return p.Account != "" && CanonicalKey(p.Account) == CanonicalKey(other.Account)
}

// Differs reports whether two are surely not the same person. A Unix user and an account, or accounts of two realms,
// can belong to one person, so an authenticator has to give an account its UID before the two count as different.
func (p Person) Differs(other Person) bool {
	sameRealm := p.UID != 0 && other.UID != 0 || p.Account != "" && other.Account != "" && p.Realm == other.Realm
	return p.Known && other.Known && sameRealm && !p.Is(other)
}
