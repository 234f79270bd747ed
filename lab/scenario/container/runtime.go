package container

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"syscall"

	"golang.org/x/sys/unix"
)

// The first arguments with which the demo starts itself.
const (
	asInit     = "-init"          // sets a container up from within, and becomes its program
	asRoot     = "-as-root"       // plays, in a network of its own
	asFakeRoot = "-as-namespaced" // the same for an ordinary user, who has only one id to give to files and processes
)

// spec is a container, as a runtime is told of it.
type spec struct {
	Root     string
	Hostname string
	Args     []string
	Env      []string
	UID, GID int
	Groups   []int
	Mounts   []mount
	Mapped   bool // the ids come from a user namespace
}

type mount struct {
	From, To string
	ReadOnly bool
}

// Main is the whole program. It starts itself again in a network namespace with nothing but loopback, so that the ports
// of the shipped files are free, and reach nobody.
func Main(ctx context.Context, args []string) error {
	switch {
	case len(args) == 2 && args[0] == asInit:
		return initContainer(args[1])
	case len(args) == 2 && (args[0] == asRoot || args[0] == asFakeRoot):
		if err := loopbackUp(); err != nil {
			return fmt.Errorf("bring loopback up: %w", err)
		}
		return play(ctx, args[1], args[0] == asRoot)
	case len(args) != 1:
		return errors.New("usage: container IMAGE-ARCHIVE")
	}
	cmd := exec.CommandContext(ctx, "/proc/self/exe", asRoot, args[0])
	cmd.Stdout, cmd.Stderr, cmd.SysProcAttr = os.Stdout, os.Stderr, &syscall.SysProcAttr{Cloneflags: unix.CLONE_NEWNET, Pdeathsig: unix.SIGTERM}
	cmd.Cancel = func() error { return cmd.Process.Signal(unix.SIGTERM) }
	if os.Geteuid() != 0 {
		cmd.Args[1] = asFakeRoot
		mapUser(cmd.SysProcAttr, 0, 0)
	}
	if err := cmd.Start(); err != nil {
		return fmt.Errorf("this needs root, or user namespaces: %w", err)
	}
	return cmd.Wait()
}

// mapUser makes this process's user another one in a new user namespace.
func mapUser(attr *syscall.SysProcAttr, uid, gid int) {
	attr.Cloneflags |= unix.CLONE_NEWUSER
	attr.UidMappings = []syscall.SysProcIDMap{{ContainerID: uid, HostID: os.Geteuid(), Size: 1}}
	attr.GidMappings = []syscall.SysProcIDMap{{ContainerID: gid, HostID: os.Getegid(), Size: 1}}
}

func loopbackUp() error {
	socket, err := unix.Socket(unix.AF_INET, unix.SOCK_DGRAM, 0)
	if err != nil {
		return err
	}
	defer func() { _ = unix.Close(socket) }() // nothing was sent
	request, err := unix.NewIfreq("lo")
	if err != nil {
		return err
	}
	request.SetUint16(unix.IFF_UP | unix.IFF_LOOPBACK | unix.IFF_RUNNING)
	return unix.IoctlIfreq(socket, unix.SIOCSIFFLAGS, request)
}

// command runs the container's program as process 1, in namespaces of its own for mounts, processes, IPC and host name.
func (s spec) command(ctx context.Context) *exec.Cmd {
	text, _ := json.Marshal(s) // it has only texts and numbers
	cmd := exec.CommandContext(ctx, "/proc/self/exe", asInit, string(text))
	cmd.SysProcAttr = &syscall.SysProcAttr{Cloneflags: unix.CLONE_NEWNS | unix.CLONE_NEWPID | unix.CLONE_NEWIPC | unix.CLONE_NEWUTS}
	if s.Mapped {
		mapUser(cmd.SysProcAttr, s.UID, s.GID)
		cmd.SysProcAttr.AmbientCaps = []uintptr{unix.CAP_SYS_ADMIN, unix.CAP_SYS_CHROOT}
	}
	return cmd
}

func initContainer(text string) error {
	var s spec
	if err := json.Unmarshal([]byte(text), &s); err != nil {
		return err
	}
	runtime.LockOSThread() // capabilities belong to a thread
	if err := errors.Join(unix.Sethostname([]byte(s.Hostname)), s.enter()); err != nil {
		return err
	}
	if !s.Mapped {
		if err := errors.Join(syscall.Setgroups(s.Groups), syscall.Setgid(s.GID), syscall.Setuid(s.UID)); err != nil {
			return err
		}
	}
	err := errors.Join(
		unix.Prctl(unix.PR_CAP_AMBIENT, unix.PR_CAP_AMBIENT_CLEAR_ALL, 0, 0, 0), unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0),
		unix.Prctl(unix.PR_SET_PDEATHSIG, uintptr(unix.SIGKILL), 0, 0, 0))
	if err != nil {
		return err
	}
	return unix.Exec(s.Args[0], s.Args, s.Env)
}

// enter makes the image the read-only root, with the mounts and a /proc.
func (s spec) enter() error {
	readOnly := func(path string) error {
		return unix.MountSetattr(unix.AT_FDCWD, path, 0, &unix.MountAttr{Attr_set: unix.MOUNT_ATTR_RDONLY})
	}
	proc := filepath.Join(s.Root, "proc")
	err := errors.Join(unix.Mount("", "/", "", unix.MS_REC|unix.MS_PRIVATE, ""), unix.Mount(s.Root, s.Root, "", unix.MS_BIND, ""),
		os.MkdirAll(proc, 0o755), unix.Mount("proc", proc, "proc", unix.MS_NOSUID|unix.MS_NODEV|unix.MS_NOEXEC, ""))
	if err != nil {
		return err
	}
	for _, m := range s.Mounts {
		to := filepath.Join(s.Root, m.To)
		info, err := os.Stat(m.From)
		if err == nil && info.IsDir() {
			err = os.MkdirAll(to, 0o755)
		} else if err == nil {
			err = errors.Join(os.MkdirAll(filepath.Dir(to), 0o755), os.WriteFile(to, nil, 0o644))
		}
		if err == nil {
			err = unix.Mount(m.From, to, "", unix.MS_BIND, "")
		}
		if err == nil && m.ReadOnly {
			err = readOnly(to)
		}
		if err != nil {
			return fmt.Errorf("mount %s: %w", m.To, err)
		}
	}
	return errors.Join(readOnly(s.Root), unix.Chroot(s.Root), os.Chdir("/"))
}
