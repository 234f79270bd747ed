package observe

import (
	"strings"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/endpoint"
)

// wrap is what is known of a wrapping token. Its fields are sums; 0: not known.
type wrap struct {
	Network  uint32 // from which somebody wrapped data of his own choice
	OpenedAt uint32 // address from which it was used up
}

// followWrap follows a wrapping token from sys/wrapping/wrap to its use, and to attempts after that. Answers that Vault
// wraps, such as secret ids, are meant to travel, so only their second use counts.
func (s *shared) followWrap(d Doing, from origin, found *Pattern) {
	record, route := d.Record, d.route
	if route.Name == endpoint.Wrap && record.Response.WrapToken != "" {
		s.Wraps.put(sumOf(d.Cluster, record.Response.WrapToken), wrap{Network: from.Network})
	}
	if record.Unwraps == "" || from.Address == 0 {
		return
	}
	key := sumOf(d.Cluster, record.Unwraps)
	known := s.Wraps.Kept[key]
	switch {
	case strings.Contains(record.Error, "wrapping token is not valid"):
		found.Intercepted = known.OpenedAt != 0 && known.OpenedAt != from.Address
	case record.Outcome() == alert.Done && route.Name != endpoint.LookupWrap:
		found.WrappedAway = known.Network != 0 && known.Network != from.Network && !from.Declared
		s.Wraps.put(key, wrap{Network: known.Network, OpenedAt: from.Address})
		if next := record.Response.WrapToken; next != "" { // the same data behind a new token
			s.Wraps.put(sumOf(d.Cluster, next), wrap{Network: known.Network})
		}
	}
}
