package smallfile

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"golang.org/x/sys/unix"
)

// Mounted reports whether a file is there as Kubernetes and Docker hand over secrets: it, or its folder, is a read-only
// mount of its own. No process that sees it so can change it, or turn a link beside it elsewhere.
func Mounted(path string) bool { return isReadOnlyMount(filepath.Dir(path)) || isReadOnlyMount(path) }

func isReadOnlyMount(path string) bool {
	var it, parent unix.Statx_t
	var disk unix.Statfs_t
	if unix.Statx(unix.AT_FDCWD, path, unix.AT_SYMLINK_NOFOLLOW, 0, &it) != nil || unix.Statx(unix.AT_FDCWD, filepath.Dir(path), 0, 0, &parent) != nil {
		return false
	}
	// Before Linux 5.8 only another device tells a mount.
	isMount := it.Attributes&unix.STATX_ATTR_MOUNT_ROOT != 0 || it.Dev_major != parent.Dev_major || it.Dev_minor != parent.Dev_minor
	return isMount && unix.Statfs(path, &disk) == nil && disk.Flags&unix.ST_RDONLY != 0
}

// openMounted follows links, but none that leaves the file's folder. The kubelet replaces a volume's files at once by
// turning the link ..data, so each read finds the current one.
func openMounted(path string, flags int) (*os.File, error) {
	folder, err := os.OpenRoot(filepath.Dir(path))
	if err != nil {
		return nil, err
	}
	defer func() { _ = folder.Close() }() // nothing was written
	return folder.OpenFile(filepath.Base(path), flags, 0)
}

// checkMountedMode lets a group of this process read a secret: the kubelet gives it to root and the pod's fsGroup.
func checkMountedMode(path string, want Want, mode fs.FileMode, gid int, groups []int) error {
	switch {
	case mode&^0o640 != 0:
		return fmt.Errorf("%s %s has mode %04o, which is too open: mount it with mode 0440 or 0400", want.What, path, mode.Perm())
	case mode&0o040 != 0 && !slices.Contains(groups, gid):
		return fmt.Errorf("%s %s can be read by group id %d, in which this process is not: mount it with mode 0400", want.What, path, gid)
	}
	return nil
}

func ownGroups() []int {
	groups, _ := os.Getgroups() // without them the first group has to do
	return append(groups, os.Getegid())
}
