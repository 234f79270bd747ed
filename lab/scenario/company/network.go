package company

import (
	"fmt"
	"net/netip"
	"strings"
	"time"
)

// Network says what lies between the clients and Vault. With the zero value, Vault sees each client's own address.
type Network struct {
	// Balancer puts all clients behind a load balancer that forwards no address.
	Balancer bool
	// NAT puts pods, VMs and build machines behind gateways.
	NAT bool
	// Roaming lets people move between networks during the day, and keep their tokens.
	Roaming bool
}

// ParseNetwork reads "direct", or a list of shapes such as "nat,roaming".
func ParseNetwork(text string) (Network, error) {
	var n Network
	if text == "direct" {
		return n, nil
	}
	for shape := range strings.SplitSeq(text, ",") {
		switch shape {
		case "balancer":
			n.Balancer = true
		case "nat":
			n.NAT = true
		case "roaming":
			n.Roaming = true
		default:
			return Network{}, fmt.Errorf("unknown network shape %q: use direct, or a list of balancer, nat and roaming", shape)
		}
	}
	return n, nil
}

// String returns the text that ParseNetwork reads.
func (n Network) String() string {
	var shapes []string
	if n.Balancer {
		shapes = append(shapes, "balancer")
	}
	if n.NAT {
		shapes = append(shapes, "nat")
	}
	if n.Roaming {
		shapes = append(shapes, "roaming")
	}
	if len(shapes) == 0 {
		return "direct"
	}
	return strings.Join(shapes, ",")
}

// connectionLifetime is how long a client stays with one node of the load balancer, at most.
const connectionLifetime = 90 * time.Second

// natZone is a network whose hosts reach Vault through gateways.
type natZone struct {
	inside   netip.Prefix
	gateways []string
}

// drawMiddleboxes has its own dice, so that a balancer or NAT leaves the rest of the company as it is.
func (c *company) drawMiddleboxes(seed uint64) {
	d := newDice(seed, "middleboxes")
	if c.network.Balancer {
		c.balancers = d.hosts(c.private(d, "balancer", 24), d.between(2, 3))
	}
	c.addGateways(d, "gateways", c.cluster, c.vms, c.build)
}

// addGateways puts networks behind a new pair of gateways, if the company uses NAT.
func (c *company) addGateways(d dice, name string, networks ...netip.Prefix) {
	if !c.network.NAT {
		return
	}
	gateways := d.hosts(c.private(d, name, 24), 2)
	for _, inside := range networks {
		c.natZones = append(c.natZones, natZone{inside, gateways})
	}
}

// addMachineNetwork returns a new private network for machines. With NAT it has gateways of its own.
func (c *company) addMachineNetwork(d dice, name string, bits int) netip.Prefix {
	network := c.private(d, name, bits)
	c.addGateways(d, name+"-gateways", network)
	return network
}

// addressAtVault returns the address that Vault sees for a client. A host keeps its gateway, and each of its
// connections reaches any node of the load balancer.
func (c *company) addressAtVault(client string, now time.Time) string {
	if c.network.Balancer {
		connection := now.Truncate(connectionLifetime).Unix()
		return pick(newDice(uint64(connection), client), c.balancers...)
	}
	for _, zone := range c.natZones {
		if zone.inside.Contains(netip.MustParseAddr(client)) {
			return pick(newDice(0, client), zone.gateways...)
		}
	}
	return client
}

// origin returns the address and the User-Agent with which a request reaches Vault. Go sends no empty User-Agent.
func (c caller) origin() (address, agent string) {
	address = c.address
	if c.carrier != nil {
		address = c.carrier.address
	}
	if !c.w.options.NoUserAgent {
		agent = c.agent
	}
	return c.w.addressAtVault(address, c.w.now), agent
}
