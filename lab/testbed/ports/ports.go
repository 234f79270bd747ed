// Package ports finds one for a program that cannot be handed a listener.
package ports

import (
	"fmt"
	"math/rand/v2"
	"net"
)

// Free is a port of the loopback address. It is below those of the lab's Vaults and the ephemeral ones, so that neither they nor an
// outgoing connection take it before the program does, or while it restarts.
func Free() (port int, err error) {
	for range 100 {
		port = 10000 + rand.IntN(10000)
		var listener net.Listener
		if listener, err = net.Listen("tcp", fmt.Sprint("127.0.0.1:", port)); err == nil {
			return port, listener.Close()
		}
	}
	return 0, err
}
