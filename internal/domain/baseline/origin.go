package baseline

import (
	"net/netip"
	"strings"
	"unique"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/platform/display"
)

// named is a key with its name for people.
type named struct {
	key  key // 0: there is none
	name string
}

func name(of class, text string) named { return named{keyOf(of, text), text} }

// origin is where a request came from, and with which client.
type origin struct {
	network named
	subnet  named // only of a public address that is in no declared network
	address named
	client  named
}

func (o origin) public() bool { return o.subnet.key != 0 }

// place is the network, as finely as it tells people apart.
func (o origin) place() named {
	if o.public() {
		return o.subnet
	}
	return o.network
}

// Carrier-grade NAT (RFC 6598), which overlay networks and Kubernetes use as private addresses.
var sharedSpace = netip.MustParsePrefix("100.64.0.0/10")

func originOf(record *alert.Record, declaredNetwork string) origin {
	o := origin{client: name(ofClient, clientOf(record.UserAgent))}
	at, err := netip.ParseAddr(record.From())
	switch at = at.Unmap().WithZone(""); {
	case err != nil:
	case declaredNetwork != "":
		o.network, o.address = name(ofNetwork, declaredNetwork), name(ofAddress, record.From())
	default:
		wide, narrow := 16, 24
		if at.Is6() {
			wide, narrow = 48, 64
		}
		o.network, o.address = name(ofNetwork, netip.PrefixFrom(at, wide).Masked().String()), name(ofAddress, record.From())
		if at.IsGlobalUnicast() && !at.IsPrivate() && !sharedSpace.Contains(at) {
			o.subnet = name(ofSubnet, netip.PrefixFrom(at, narrow).Masked().String())
		}
	}
	return o
}

// clientOf is the product without its version, so that an upgrade is no new client.
func clientOf(userAgent string) string {
	if end := strings.IndexAny(userAgent, "/(,0123456789"); end > 0 {
		userAgent = userAgent[:end]
	}
	if userAgent = strings.TrimSpace(userAgent); userAgent == "" {
		return "no user agent"
	}
	return userAgent
}

// maxName bounds a name that is kept, in bytes.
const maxName = 80

// clip also frees the alert that a name was cut from, and shares the name among profiles.
func clip(text string) string { return unique.Make(display.Clip(text, maxName)).Value() }
