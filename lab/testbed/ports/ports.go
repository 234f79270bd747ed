// Package ports reserves a port for a server that cannot be handed a listener, or that stops and listens again.
package ports

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"sync"
	"syscall"
	"time"
)

// The range lies below that of the lab's Vaults and the kernel's ephemeral ports, so that neither a listener on port 0 nor an
// outgoing connection takes a port while its server is down.
const (
	first    = 10000
	count    = 10000
	attempts = 100
)

const listenPatience = 5 * time.Second

// claims keeps the sockets of Claim from the garbage collector, which would close them.
var claims struct {
	sync.Mutex
	sockets []net.PacketConn
}

// Claim reserves a TCP port of the loopback address until the process ends, against every other caller in any process. It holds
// the UDP port of the same number, which leaves the TCP port free for the server.
func Claim(port int) error {
	socket, err := net.ListenPacket("udp", fmt.Sprint("127.0.0.1:", port))
	if err != nil {
		return err
	}
	claims.Lock()
	defer claims.Unlock()
	claims.sockets = append(claims.sockets, socket)
	return nil
}

// Free claims a port of the loopback address on which nothing listens.
func Free() (port int, err error) {
	for range attempts {
		port = first + rand.IntN(count)
		if err = Claim(port); err != nil {
			continue
		}
		if err = Probe(port); err == nil {
			return port, nil
		}
	}
	return 0, err
}

// Probe returns an error if a server listens on the port. It binds and does not listen: a child process that is being
// started keeps a copy of each socket for a moment, and the copy of a listener would keep the server out.
func Probe(port int) error {
	socket, err := syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM|syscall.SOCK_CLOEXEC, 0)
	if err != nil {
		return err
	}
	defer func() { _ = syscall.Close(socket) }()
	if err := syscall.SetsockoptInt(socket, syscall.SOL_SOCKET, syscall.SO_REUSEADDR, 1); err != nil {
		return err
	}
	return syscall.Bind(socket, &syscall.SockaddrInet4{Port: port, Addr: [4]byte{127, 0, 0, 1}})
}

// Listen listens on a claimed port. It waits for a child process that still has a copy of the previous listener.
func Listen(address string) (net.Listener, error) {
	deadline := time.Now().Add(listenPatience)
	for {
		listener, err := net.Listen("tcp", address)
		if !errors.Is(err, syscall.EADDRINUSE) || time.Now().After(deadline) {
			return listener, err
		}
		time.Sleep(10 * time.Millisecond)
	}
}
