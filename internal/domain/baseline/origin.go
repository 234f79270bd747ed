package baseline

import (
	"net/netip"
	"strings"

	"github.com/hashicorp/golang-lru/v2/simplelru"

	"custom-vault/internal/domain/alert"
)

// Origin is where a request came from, and with which client.
type Origin struct {
	Network Feature // a declared network, else a /16 or a /48
	Subnet  Feature // the /24 or /64 of a public address that is in no declared network
	Address Feature
	Client  Feature
}

// IsPublic reports whether the request came from the internet.
func (o Origin) IsPublic() bool { return o.Subnet.Key != 0 }

// HasClient reports whether the record names a User-Agent.
func (o Origin) HasClient() bool { return o.Client.Name != noClient }

// Place returns the network, as finely as it tells people apart.
func (o Origin) Place() Feature {
	if o.IsPublic() {
		return o.Subnet
	}
	return o.Network
}

// Carrier-grade NAT (RFC 6598), which overlay networks and Kubernetes use as private addresses.
var sharedSpace = netip.MustParsePrefix("100.64.0.0/10")

// originSource is what an Origin is computed from.
type originSource struct{ address, declaredNetwork, client string }

func sourceOf(record *alert.Record, declaredNetwork string) originSource {
	return originSource{address: record.From(), declaredNetwork: declaredNetwork, client: clientOf(record.UserAgent)}
}

func (s originSource) origin() Origin {
	o := Origin{Client: featureOf(ofClient, s.client)}
	address, err := netip.ParseAddr(s.address)
	if err != nil {
		return o
	}
	o.Address = featureOf(ofAddress, s.address)
	if s.declaredNetwork != "" {
		o.Network = featureOf(ofNetwork, s.declaredNetwork)
		return o
	}

	address = address.Unmap().WithZone("")
	networkBits, subnetBits := 16, 24
	if address.Is6() {
		networkBits, subnetBits = 48, 64
	}
	o.Network = featureOf(ofNetwork, netip.PrefixFrom(address, networkBits).Masked().String())
	if address.IsGlobalUnicast() && !address.IsPrivate() && !sharedSpace.Contains(address) {
		o.Subnet = featureOf(ofSubnet, netip.PrefixFrom(address, subnetBits).Masked().String())
	}
	return o
}

// noClient is a frozen identifier.
const noClient = "no user agent"

// clientOf returns the product without its version, so that an upgrade is no new client.
func clientOf(userAgent string) string {
	if end := strings.IndexAny(userAgent, "/(,0123456789"); end > 0 {
		userAgent = userAgent[:end]
	}
	if userAgent = strings.TrimSpace(userAgent); userAgent == "" {
		return noClient
	}
	return userAgent
}

// originCache saves the hashing and formatting of an origin for all but its first request.
type originCache struct {
	*simplelru.LRU[originSource, Origin]
}

const cachedOrigins = 4096

func newOriginCache() originCache {
	cache, _ := simplelru.NewLRU[originSource, Origin](cachedOrigins, nil) // fails only for a size below 1
	return originCache{cache}
}

// OriginOf returns the origin of a request.
func (b *Baselines) OriginOf(record *alert.Record, declaredNetwork string) Origin {
	source := sourceOf(record, declaredNetwork)
	if origin, found := b.origins.Get(source); found {
		return origin
	}
	if len(source.address)+len(source.client) > 2*maxName {
		return source.origin()
	}
	// Parts of a record would keep the whole alert in memory.
	source.address = strings.Clone(source.address)
	source.client = strings.Clone(source.client)
	origin := source.origin()
	b.origins.Add(source, origin)
	return origin
}
