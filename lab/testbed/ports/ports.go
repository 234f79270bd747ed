// Package ports reserves a port for a server that cannot be handed a listener, or that stops and listens again.
package ports

import (
	"fmt"
	"math/rand/v2"
	"net"
	"sync"
)

// The range lies below that of the lab's Vaults and the kernel's ephemeral ports, so that neither a listener on port 0 nor an
// outgoing connection takes a port while its server is down.
const (
	first    = 10000
	count    = 10000
	attempts = 100
)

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
		if err = probe(port); err == nil {
			return port, nil
		}
	}
	return 0, err
}

func probe(port int) error {
	listener, err := net.Listen("tcp", fmt.Sprint("127.0.0.1:", port))
	if err != nil {
		return err
	}
	return listener.Close()
}
