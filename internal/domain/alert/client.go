package alert

import (
	"strings"

	"custom-vault/internal/platform/display"
)

// Client is where a request came from, as far as can be told. The zero value says that nobody has looked yet.
type Client struct {
	Address  string // empty: a load balancer stands before it, and Vault does not log for whom
	Balancer string // address of the load balancer that has passed the request on
	Claimed  string // whom X-Forwarded-For names although no load balancer of ours has written it: anybody can
}

// From is the address that the request came from, empty where a load balancer hides it.
func (r *Record) From() string {
	if r.Client == (Client{}) {
		return r.RemoteAddress
	}
	return r.Client.Address
}

// Locate finds out where the requests of an alert came from. clientOf knows the load balancers.
func (a *Alert) Locate(clientOf func(address string, forwardedFor []string) Client) {
	if a.Record != nil {
		a.Record.Client = clientOf(a.Record.RemoteAddress, a.Record.ForwardedFor)
	}
	for i := range a.Earlier {
		earlier := &a.Earlier[i]
		earlier.Address = clientOf(earlier.Address, earlier.ForwardedFor).Address
	}
}

const (
	maxHops   = 16   // proxies that a request may have passed
	maxHeader = 2048 // bytes of X-Forwarded-For
)

// forwardedFor reads X-Forwarded-For: all lines of the header, one address after the other. Each proxy adds one at the
// end, and whatever the client sent stands before. So it is the beginning that is left out where there is too much.
func forwardedFor(header value) []string {
	if !header.isArray() && !header.isString() {
		return nil
	}
	all := ""
	for line := range header.items() {
		all += "," + string(line.plain())
		if len(all) > maxHeader {
			all = all[len(all)-maxHeader:]
			_, all, _ = strings.Cut(all, ",") // the first one is not whole any more
		}
	}
	var hops []string
	for hop := range strings.SplitSeq(all, ",") {
		if hop = strings.TrimSpace(display.Clip(strings.TrimSpace(hop), maxName)); hop != "" {
			hops = append(hops, strings.Clone(hop))
		}
	}
	return last(hops)
}

// last gives as many of the last hops as are within the bounds.
func last(hops []string) []string {
	first, size := len(hops), 0
	for first > max(0, len(hops)-maxHops) {
		if size += len(hops[first-1]) + len(","); size > maxHeader {
			break
		}
		first--
	}
	return hops[first:]
}
