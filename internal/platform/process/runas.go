// Package process gives up root's rights for those of the daemon's user. It must never give a process more rights than
// it had.
package process

import (
	"errors"
	"fmt"
	"os"
	"os/user"
	"strconv"
	"syscall"
)

// OwnerOf changes a process of root's for good into one of the user to whom the folder belongs, the daemon's. Root
// reads every file, and would call a configuration good that the daemon cannot read; and it must not believe secrets
// that belong to somebody else.
func OwnerOf(dir string) error {
	info, err := os.Stat(dir)
	if err != nil || os.Geteuid() != 0 {
		return nil // there is no daemon here yet, or this is its user already
	}
	stat, ok := info.Sys().(*syscall.Stat_t)
	if !ok || stat.Uid == 0 {
		return nil
	}
	if err := Become(int(stat.Uid), int(stat.Gid)); err != nil {
		return fmt.Errorf("become user id %d, to whom %s belongs: %w", stat.Uid, dir, err)
	}
	return nil
}

// Become changes a process of root's for good into one of a user, with all groups of that user.
func Become(uid, gid int) error {
	groups := []int{gid}
	if account, err := user.LookupId(strconv.Itoa(uid)); err == nil {
		ids, _ := account.GroupIds() // without them the folder's group has to do
		for _, id := range ids {
			if group, err := strconv.Atoi(id); err == nil {
				groups = append(groups, group)
			}
		}
	}
	return errors.Join(syscall.Setgroups(groups), syscall.Setgid(gid), syscall.Setuid(uid))
}

// Names are the names of a user and a group for commands, or their numbers where the machine knows none.
func Names(uid, gid int) (userName, groupName string) {
	userName, groupName = strconv.Itoa(uid), strconv.Itoa(gid)
	if known, err := user.LookupId(userName); err == nil {
		userName = known.Username
	}
	if known, err := user.LookupGroupId(groupName); err == nil {
		groupName = known.Name
	}
	return userName, groupName
}
