package declared

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"custom-vault/internal/domain/alert"
)

// Addresses is one address or a range of them.
type Addresses netip.Prefix

// UnmarshalText reads 10.0.0.5 or 10.0.0.0/24.
func (a *Addresses) UnmarshalText(text []byte) error {
	if address, err := netip.ParseAddr(string(text)); err == nil {
		address = address.Unmap()
		*a = Addresses(netip.PrefixFrom(address, address.BitLen()))
		return nil
	}
	prefix, err := netip.ParsePrefix(string(text))
	if err != nil {
		return fmt.Errorf("%q is no address such as 10.0.0.5 or 10.0.0.0/24", text)
	}
	if address := prefix.Addr(); address.Is4In6() && prefix.Bits() >= 96 { // an IPv4 network in IPv6's words
		prefix = netip.PrefixFrom(address.Unmap(), prefix.Bits()-96)
	}
	*a = Addresses(prefix)
	return nil
}

// MarshalText writes them as they are read.
func (a Addresses) MarshalText() ([]byte, error) { return netip.Prefix(a).MarshalText() }

func (d *Declared) isBalancer(address netip.Addr) bool {
	return slices.ContainsFunc(d.Balancers, func(a Addresses) bool { return netip.Prefix(a).Contains(address) })
}

// ClientOf finds out where a request came from that Vault had from an address. A load balancer is believed about whom
// it passes on, which stands at the end of X-Forwarded-For; what stands before it the client may have made up.
func (d *Declared) ClientOf(address string, forwardedFor []string) alert.Client {
	peer, ok := addressOf(address)
	if !ok || !d.isBalancer(peer) {
		client := alert.Client{Address: address}
		if n := len(forwardedFor); n > 0 {
			if claimed, ok := addressOf(forwardedFor[n-1]); ok { // any other text may be made to be read
				client.Claimed = claimed.String()
			}
		}
		return client
	}
	client := alert.Client{Balancer: address}
	for i := len(forwardedFor) - 1; i >= 0; i-- {
		hop, ok := addressOf(forwardedFor[i])
		switch {
		case !ok: // hashed, hidden or nonsense: what stands before it need not be true
			return client
		case i == 0 || !d.isBalancer(hop):
			client.Address = hop.String()
			return client
		}
	}
	return client
}

// addressOf reads an address as proxies write it: with a port, and in brackets.
func addressOf(text string) (netip.Addr, bool) {
	if withPort, err := netip.ParseAddrPort(text); err == nil {
		return withPort.Addr().Unmap().WithZone(""), true
	}
	address, err := netip.ParseAddr(strings.TrimSuffix(strings.TrimPrefix(text, "["), "]"))
	return address.Unmap().WithZone(""), err == nil
}
