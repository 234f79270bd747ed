package daemon

import (
	"fmt"
	"os"
	"os/user"
	"strconv"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/access"
	"custom-vault/internal/platform/unixhttp"
)

// permissionsOf looks up the people whom the configuration names.
func permissionsOf(cfg config.Config) (access.Table, error) {
	table, found := cfg.Permissions()
	if len(found) > 0 {
		return nil, &ConfigError{joined(found)}
	}
	return table, nil
}

// Check implements control.Service. The daemon's own user may look, since whoever is that user can read the store.
func (d *Daemon) Check(who unixhttp.Peer, right access.Right) error {
	if right == access.Look && who.UID == uint32(os.Geteuid()) {
		return nil
	}
	return d.permissions.Load().Check(who, right)
}

// knows tells those who may ask from strangers.
func (d *Daemon) knows(who unixhttp.Peer) bool { return d.Check(who, access.Look) == nil }

// nameOf names a user to people.
func nameOf(uid uint32) string {
	account, err := user.LookupId(strconv.FormatUint(uint64(uid), 10))
	if err != nil { // not in /etc/passwd
		return fmt.Sprintf("user id %d", uid)
	}
	return account.Username
}
