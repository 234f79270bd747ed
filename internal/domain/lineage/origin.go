package lineage

import (
	"net/netip"
	"slices"
	"time"
)

// Networks tells which addresses belong together. The zero value knows no declared network.
type Networks struct {
	// Name gives the declared network of an address; empty: it is in none. nil: the site declares no networks.
	Name func(netip.Addr) string
}

// Lengths of the prefix that counts as one network where none is declared.
const (
	ipv4NetworkBits = 24
	ipv6NetworkBits = 64
)

// Of names the network of an address: the declared one, or else its prefix.
func (n Networks) Of(address string) string {
	parsed, err := netip.ParseAddr(address)
	if err != nil {
		return address
	}
	parsed = parsed.Unmap()
	if n.Name != nil && n.Name(parsed) != "" {
		return n.Name(parsed)
	}
	bits := ipv6NetworkBits
	if parsed.Is4() {
		bits = ipv4NetworkBits
	}
	return netip.PrefixFrom(parsed.WithZone(""), bits).Masked().String()
}

// locate reports whether networks are declared and can say something about an address, and whether it is in one of them.
func (n Networks) locate(address string) (located, inside bool) {
	parsed, err := netip.ParseAddr(address)
	if err != nil || n.Name == nil || parsed.IsLoopback() {
		return false, false
	}
	return true, n.Name(parsed.Unmap()) != ""
}

// attackWindow is how long before the evidence the attacker is assumed to have had a credential, unless his address shows more.
const attackWindow = time.Hour

// roamingNetworks is the number of networks from which on another one says nothing about who is using a login.
const roamingNetworks = 4

// home is where the owner of a credential uses it.
type home struct {
	addresses []string
	networks  []string
}

func (h *home) add(address string, networks Networks) {
	if address == "" || h.has(address) {
		return
	}
	h.addresses = append(h.addresses, address)
	if network := networks.Of(address); !slices.Contains(h.networks, network) {
		h.networks = append(h.networks, network)
	}
}

func (h *home) has(address string) bool { return slices.Contains(h.addresses, address) }

// homeOf finds where the owner uses a credential: where a token was issued, where it was first used, and where it was used before
// the attack. The suspect's address is among them only if the credential has started there.
func (t *tracer) homeOf(id string) *home {
	if h := t.homes[id]; h != nil {
		return h
	}
	h := new(home)
	made, known := t.makerOf(id)
	if known && kindOf(id).IsToken() {
		h.add(made.Address, t.Networks)
	}
	loggedIn := made.FromLogin() && made.Address != "" // so the first holder is known
	for i, use := range t.uses[id] {
		first := i == 0 && !loggedIn
		established := !t.isRecent(use.At) && use.Address != t.Address
		if first || established {
			h.add(use.Address, t.Networks)
		}
	}
	t.homes[id] = h
	return h
}

// origin is where a request came from, compared with the home of the credential that it presented.
type origin int

const (
	fromShared      origin = iota // the owner and the suspect cannot be told apart there
	fromSuspect                   // the address of the evidence, which is not the owner's
	fromHome                      // an address of the owner
	fromNearby                    // another address in a network of the owner, or there is no known owner
	fromSecondPlace               // another network, where the credential was before the suspect had it
	fromStranger                  // outside the declared networks, or another network where it came after the suspect had it
)

func (t *tracer) originOf(e Edge) origin {
	h := t.homeOf(e.Parent)
	switch {
	case e.Address == "", t.Address == "":
		return fromShared
	case e.Address == t.Address && (h.has(e.Address) || len(h.addresses) == 0):
		return fromShared
	case e.Address == t.Address:
		return fromSuspect
	case h.has(e.Address):
		return fromHome
	case len(h.addresses) == 0, slices.Contains(h.networks, t.Networks.Of(e.Address)):
		return fromNearby
	case t.isOutside(e.Address), t.followsSuspect(e):
		return fromStranger
	}
	return fromSecondPlace
}

// followsSuspect reports whether the parent of an edge came to its address only after it had come to the suspect's.
func (t *tracer) followsSuspect(e Edge) bool {
	arrived, used := t.firstUseFrom(e.Parent, t.Address)
	there, _ := t.firstUseFrom(e.Parent, e.Address)
	return used && there.After(arrived) && !t.homeOf(e.Parent).has(t.Address)
}

// isOutside reports whether networks are declared, and an address is in none of them.
func (t *tracer) isOutside(address string) bool {
	located, inside := t.Networks.locate(address)
	return located && !inside
}

func (t *tracer) isRecent(at time.Time) bool { return t.At.Sub(at) < attackWindow }

// firstUseFrom is when a credential was first presented from an address.
func (t *tracer) firstUseFrom(id, address string) (at time.Time, used bool) {
	i := slices.IndexFunc(t.uses[id], func(use Use) bool { return use.Address == address })
	if i < 0 {
		return at, false
	}
	return t.uses[id][i].At, true
}

// wasHandedOn reports whether a credential was first used at another address than where it was made, and not by the suspect.
func (t *tracer) wasHandedOn(e Edge) bool {
	uses := t.uses[e.Child]
	return len(uses) > 0 && uses[0].Address != e.Address && uses[0].Address != t.Address
}
