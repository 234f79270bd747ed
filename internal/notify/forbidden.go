package notify

import (
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"syscall"
)

// errForbidden is an address that no notification goes to.
var errForbidden = errors.New("the address is link-local or belongs to a metadata service: no notification goes there")

// metadata are services of clouds that give credentials to whoever asks, outside of the link-local networks.
var metadata = []netip.Prefix{
	netip.MustParsePrefix("fd00:ec2::/32"),      // AWS: fd00:ec2::254, https://docs.aws.amazon.com/AWSEC2/latest/UserGuide/instancedata-data-retrieval.html
	netip.MustParsePrefix("fd20:ce::/32"),       // Google: fd20:ce::254, https://cloud.google.com/compute/docs/metadata/querying-metadata
	netip.MustParsePrefix("100.100.100.200/32"), // Alibaba, https://www.alibabacloud.com/help/en/ecs/user-guide/view-instance-metadata
	netip.MustParsePrefix("168.63.129.16/32"),   // Azure, https://learn.microsoft.com/en-us/azure/virtual-network/what-is-ip-address-168-63-129-16
	netip.MustParsePrefix("192.0.0.192/32"),     // Oracle, once
}

// Prefixes of IPv6 addresses that stand for one of IPv4, and where in them that is.
var embedding = []struct {
	netip.Prefix
	at int
}{
	{netip.MustParsePrefix("64:ff9b::/96"), 12}, {netip.MustParsePrefix("2002::/16"), 2}, {netip.MustParsePrefix("::/96"), 12},
}

// mayDial is the last look before a connection is made, when the name has become an address: what the name stood for
// earlier proves nothing. It is a net.Dialer.Control.
func mayDial(_, address string, _ syscall.RawConn) error {
	to, err := netip.ParseAddrPort(address)
	if err != nil {
		return fmt.Errorf("%w (it cannot be parsed)", errForbidden)
	}
	if forbidden(to.Addr()) {
		return errForbidden
	}
	return nil
}

// forbiddenHost judges a host as it stands in an address, without DNS.
func forbiddenHost(host string) bool {
	if ip, err := netip.ParseAddr(host); err == nil {
		return forbidden(ip)
	}
	return slices.Contains([]string{"metadata.google.internal", "metadata.goog", "instance-data.ec2.internal"}, strings.ToLower(strings.TrimSuffix(host, ".")))
}

func forbidden(to netip.Addr) bool {
	to = to.Unmap().WithZone("")
	if to.IsLoopback() {
		return false
	}
	if to.IsLinkLocalUnicast() || to.IsMulticast() || to.IsUnspecified() || to == netip.AddrFrom4([4]byte{255, 255, 255, 255}) {
		return true
	}
	for _, network := range metadata {
		if network.Contains(to) {
			return true
		}
	}
	for _, e := range embedding {
		if e.Contains(to) {
			bytes := to.As16()
			return forbidden(netip.AddrFrom4([4]byte(bytes[e.at : e.at+4])))
		}
	}
	return false
}
