package probe

import (
	"context"
	"fmt"

	"golang.org/x/sys/unix"

	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/platform/display"
)

// Bounds of free room. A day of alerts of a busy manager fits into some gigabytes.
const (
	fullBytes     = 64 << 20
	fullFiles     = 1000
	fillingBytes  = 2 << 30
	fillingShares = 20 // less than one part of 20, which is 5 %
)

// writable says why this process cannot write to a folder. It writes nothing.
func writable(dir string) error { return unix.Access(dir, unix.W_OK|unix.X_OK) }

// disks look at the room that is left where alerts, journal and store are written. Folders on one disk are told once.
func (i *Installation) disks(context.Context) (found []catalog.Finding, err error) {
	seen := make(map[unix.Fsid]bool)
	for _, dir := range []string{i.Config.Store.Dir, i.home("logs", "alerts"), i.Config.Wazuh.JournalDir()} {
		var disk unix.Statfs_t
		if unix.Statfs(dir, &disk) != nil || seen[disk.Fsid] { // a folder that is missing is a fault of its own
			continue
		}
		seen[disk.Fsid] = true
		found = append(found, judgeDisk(dir, room{
			free: disk.Bavail * uint64(disk.Bsize), all: disk.Blocks * uint64(disk.Bsize), files: disk.Ffree, allFiles: disk.Files,
		})...)
	}
	return found, nil
}

// room is what a disk has, in bytes and in files. Some file systems do not count files, and say 0 for all.
type room struct{ free, all, files, allFiles uint64 }

func judgeDisk(dir string, r room) []catalog.Finding {
	left := fmt.Sprintf("%d MiB are left on the disk of %s", r.free>>20, dir)
	noFiles := r.allFiles > 0 && r.files < fullFiles
	if noFiles {
		left = fmt.Sprintf("the disk of %s has room for %s (inodes)", dir, display.Count(int64(r.files), "more file"))
	}
	switch {
	case r.free < fullBytes || noFiles:
		return fault(catalog.DiskFull, dir, catalog.With{"file": dir}, "%s", left)
	case r.free < fillingBytes && r.free < r.all/fillingShares:
		return fault(catalog.DiskFilling, dir, catalog.With{"file": dir}, "%s", left)
	}
	return nil
}

// mounts look at the options of file systems. The daemon cannot: its unit mounts most of them read-only.
func (i *Installation) mounts(context.Context) (found []catalog.Finding, err error) {
	need := func(dir string, flag int64, has, option string) {
		var disk unix.Statfs_t
		if unix.Statfs(dir, &disk) == nil && disk.Flags&flag != 0 {
			found = append(found, fault(catalog.MountWrong, dir, catalog.With{"file": dir, "option": option}, "the file system of %s is mounted %s", dir, has)...)
		}
	}
	need(i.Config.Store.Dir, unix.ST_RDONLY, "read-only", "rw")
	need(i.Config.Wazuh.JournalDir(), unix.ST_RDONLY, "read-only", "rw")
	need(i.home("integrations"), unix.ST_NOEXEC, "with noexec", "exec")
	return found, nil
}
