package unixhttp

import (
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"syscall"
	"testing"
)

// connectTo names the socket that a process of this test connects to.
const connectTo = "UNIXSOCKET_TEST_CONNECT"

func TestMain(m *testing.M) {
	if path := os.Getenv(connectTo); path != "" {
		if _, err := net.Dial("unix", path); err != nil {
			os.Exit(1)
		}
		os.Exit(0)
	}
	os.Exit(m.Run())
}

// peerThatEnded is what is known of a process that connected and has ended since.
func peerThatEnded(t *testing.T, as *syscall.SysProcAttr) Peer {
	t.Helper()
	dir, err := os.MkdirTemp("", "peer") // short, and open to others
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { os.RemoveAll(dir) })
	program, err := os.ReadFile("/proc/self/exe")
	if err == nil {
		err = os.WriteFile(filepath.Join(dir, "connect"), program, 0o600)
	}
	for _, path := range []string{dir, filepath.Join(dir, "connect")} {
		if err == nil {
			err = os.Chmod(path, 0o755)
		}
	}
	if err != nil {
		t.Fatal(err)
	}
	listener, err := Listen(filepath.Join(dir, "s"), 0o666)
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	cmd := exec.CommandContext(t.Context(), filepath.Join(dir, "connect"))
	cmd.Env, cmd.SysProcAttr = []string{connectTo + "=" + filepath.Join(dir, "s")}, as
	if said, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, said)
	}
	conn, err := listener.Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	peer, err := PeerOf(conn)
	if err != nil {
		t.Fatal(err)
	}
	return peer
}

// Whoever became another user could else end early, and count as that user.
func TestTheLoginOfAProcessThatHasEndedIsNotKnown(t *testing.T) {
	t.Parallel()
	if peer := peerThatEnded(t, nil); !peer.Hidden || peer.UID != uint32(os.Geteuid()) {
		t.Errorf("%+v", peer)
	}
}

// Somebody who was in a group can keep a program that runs as that group.
func TestTheGroupOfAProgramIsNoneOfTheLogin(t *testing.T) {
	t.Parallel()
	if os.Geteuid() != 0 {
		t.Skip("only root can start a process of another group")
	}
	const group, own = 64351, 64352
	for name, c := range map[string]struct{ groups, want []uint32 }{"a login": {[]uint32{own}, []uint32{own}}, "no login": {nil, []uint32{group}}} {
		as := &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: own, Gid: group, Groups: c.groups}}
		if peer := peerThatEnded(t, as); !slices.Equal(peer.Groups, c.want) {
			t.Errorf("%s: the peer has groups %v, want %v", name, peer.Groups, c.want)
		}
	}
}

// What the kernel says of the process at the other end is what that process knows of itself.
func TestThePeerIsWhoItIs(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "s")
	listener, err := Listen(path, 0o600)
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	client, err := net.Dial("unix", path)
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	conn, err := listener.Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	got, err := PeerOf(conn)
	if err != nil {
		t.Fatal(err)
	}
	login, known := readLogin("/proc/self/loginuid")
	if got.UID != uint32(os.Geteuid()) || got.Login != login || got.Hidden == known {
		t.Errorf("the peer is %+v, this process has the login %d", got, login)
	}
}

func TestAPortKnowsNoPeer(t *testing.T) {
	t.Parallel()
	here, there := net.Pipe()
	defer here.Close()
	defer there.Close()
	if _, err := PeerOf(here); err == nil {
		t.Error("a pipe has a peer")
	}
}
