package unixhttp

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"unsafe"

	"golang.org/x/sys/unix"
)

// NoLogin is the login of a process that nobody has logged in for, or of which that is not known.
const NoLogin = 1<<32 - 1

// Peer is the process at the other end of a socket. User and groups are the kernel's word, of the moment at which it
// connected.
type Peer struct {
	UID uint32
	// Groups are those of the login, whatever the group database says since. The group as which a program runs is not
	// one of them: whoever was in a group can keep a program that gives it to him (setgid).
	Groups []uint32
	Login  uint32 // the user who has logged in, whoever he has become since by su or sudo (pam_loginuid(8)); NoLogin
	Hidden bool   // its login cannot be read: it has ended since, or /proc does not show it
}

// PeerOf tells whose process connected (SO_PEERCRED and SO_PEERGROUPS, unix(7)).
func PeerOf(conn net.Conn) (Peer, error) {
	sock, ok := conn.(*net.UnixConn)
	if !ok {
		return Peer{}, errors.New("not a unix socket")
	}
	raw, err := sock.SyscallConn()
	if err != nil {
		return Peer{}, fmt.Errorf("look at the peer: %w", err)
	}
	var peer Peer
	var failed error
	err = raw.Control(func(fd uintptr) { peer, failed = peerOf(int(fd)) })
	if err = errors.Join(err, failed); err != nil {
		return Peer{}, fmt.Errorf("look at the peer: %w", err)
	}
	return peer, nil
}

func peerOf(fd int) (Peer, error) {
	cred, err := unix.GetsockoptUcred(fd, unix.SOL_SOCKET, unix.SO_PEERCRED)
	if err != nil {
		return Peer{}, err
	}
	groups, err := peerGroups(fd)
	if err != nil {
		return Peer{}, err
	}
	if len(groups) == 0 {
		groups = []uint32{cred.Gid} // no login has made this process
	}
	login, known := loginOf(fd, cred)
	return Peer{UID: cred.Uid, Groups: groups, Login: login, Hidden: !known}, nil
}

// maxGroups is how many groups a process can have (NGROUPS_MAX).
const maxGroups = 65536

func peerGroups(fd int) ([]uint32, error) {
	buffer := make([]byte, 4*64)
	for {
		size := uint32(len(buffer))
		_, _, errno := unix.Syscall6(unix.SYS_GETSOCKOPT, uintptr(fd), unix.SOL_SOCKET, unix.SO_PEERGROUPS,
			uintptr(unsafe.Pointer(&buffer[0])), uintptr(unsafe.Pointer(&size)), 0)
		switch {
		case errno == unix.ERANGE && int(size) > len(buffer) && size <= 4*maxGroups:
			buffer = make([]byte, size)
		case errno != 0:
			return nil, errno
		default:
			var groups []uint32
			for group := range slices.Chunk(buffer[:size], 4) {
				groups = append(groups, binary.NativeEndian.Uint32(group))
			}
			return groups, nil
		}
	}
}

// loginOf finds out who has logged in; ok is false where that cannot be known. The kernel has it under the process's
// number, which another process can have by now. A folder of /proc stays that of the process for which it was opened,
// so it is enough to know that this was the peer: Linux 6.5 and later say whether it still lives. Before, the process
// has to run as the same user at least. (That cannot be used to gain anything: whoever can start processes as a user
// can also log in as that user, by cron.)
func loginOf(fd int, cred *unix.Ucred) (login uint32, ok bool) {
	if cred.Pid <= 0 { // it is in another PID namespace
		return NoLogin, false
	}
	folder, err := os.Open("/proc/" + strconv.Itoa(int(cred.Pid)))
	if err != nil {
		return NoLogin, false
	}
	defer folder.Close()
	alive, err := unix.GetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_PEERPIDFD)
	switch {
	case err == nil:
		err := unix.PidfdSendSignal(alive, 0, nil, 0)
		if closed := unix.Close(alive); closed != nil || err != nil && !errors.Is(err, unix.EPERM) {
			return NoLogin, false
		}
	case !errors.Is(err, unix.ENOPROTOOPT): // it has ended
		return NoLogin, false
	default:
		info, err := folder.Stat()
		if err != nil {
			return NoLogin, false
		}
		if owner, ok := info.Sys().(*syscall.Stat_t); !ok || owner.Uid != cred.Uid {
			return NoLogin, false
		}
	}
	return readLogin(fmt.Sprintf("/proc/self/fd/%d/loginuid", folder.Fd()))
}

// readLogin reads a login. A kernel without audit has no such file, and nobody has one there.
func readLogin(path string) (login uint32, ok bool) {
	text, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return NoLogin, true
	}
	number, wrong := strconv.ParseUint(strings.TrimSpace(string(text)), 10, 32)
	if err != nil || wrong != nil {
		return NoLogin, false
	}
	return uint32(number), true
}

// Self is this process, as another one would see it that it connects to.
func Self() (Peer, error) {
	pair, err := unix.Socketpair(unix.AF_UNIX, unix.SOCK_STREAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return Peer{}, fmt.Errorf("look at this process: %w", err)
	}
	self, err := peerOf(pair[0])
	if err = errors.Join(err, unix.Close(pair[0]), unix.Close(pair[1])); err != nil {
		return Peer{}, fmt.Errorf("look at this process: %w", err)
	}
	return self, nil
}
