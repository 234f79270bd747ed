package api

import (
	"fmt"
	"net"
	"net/http"
	"os"
	"os/user"
	"strconv"
	"sync/atomic"

	"custom-vault/internal/domain/access"
	"custom-vault/internal/platform/unixhttp"
)

// Listen listens at the control socket. Every local user can connect to it: rights are checked for each request.
func Listen(socket string) (net.Listener, error) { return unixhttp.Listen(socket, 0o666) }

// UnixAuth turns the peers of the control socket into principals. It is safe for concurrent use. Until SetGrants, only
// root and the daemon's own user have rights.
type UnixAuth struct{ grants atomic.Pointer[access.Table] }

// SetGrants replaces what access.people grants.
func (a *UnixAuth) SetGrants(grants access.Table) { a.grants.Store(&grants) }

// Authenticate is the Authenticator of a listener that unixhttp serves.
func (a *UnixAuth) Authenticate(r *http.Request) (access.Principal, bool) {
	peer, ok := unixhttp.Caller(r.Context())
	if !ok {
		return access.Principal{}, false
	}
	return a.Principal(peer), true
}

// Principal is who a process is, by the grants of now.
func (a *UnixAuth) Principal(peer unixhttp.Peer) access.Principal { return a.principal(peer, userName) }

// Knows reports whether a process has any right. It reads no file: any local user can make the daemon call it.
func (a *UnixAuth) Knows(peer unixhttp.Peer) bool {
	return a.principal(peer, func(uint32) string { return "" }).Check(access.Look) == nil
}

func (a *UnixAuth) principal(peer unixhttp.Peer, nameOf func(uint32) string) access.Principal {
	process := access.UnixUser(peer)
	if peer.Login == unixhttp.NoLogin {
		process.Login = peer.UID
	}
	var grants access.Table
	if set := a.grants.Load(); set != nil {
		grants = *set
	}
	who := grants.Principal(process, nameOf)
	if peer.UID == uint32(os.Geteuid()) { // the daemon's own user can read the store anyway
		who.Rights = append(who.Rights, access.Look)
	}
	return who
}

func userName(uid uint32) string {
	account, err := user.LookupId(strconv.FormatUint(uint64(uid), 10))
	if err != nil { // not in /etc/passwd
		return fmt.Sprintf("user id %d", uid)
	}
	return account.Username
}
