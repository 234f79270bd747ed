package direct

import (
	"io"
	"net/netip"
	"slices"
	"sync"
	"time"

	"golang.org/x/time/rate"
)

// Bounds of the gate.
const (
	maxOpen       = 64 // connections that have not shown the key
	maxFromSource = 8
	maxSources    = 1024 // whose rate is remembered
	maxManagers   = 32
	// New connections a second. Twice as many may come at once.
	sourceRate   = 10
	strangerRate = 100
)

// gate bounds connections and their rate before the handshake, so that a flood does not keep an order out. A source that has
// shown the key before is a manager's: it does not share the strangers' rate, and they never take its place. The daemon
// asks for the status regularly, so it is known before it has an order. It is safe for concurrent use.
type gate struct {
	mu        sync.Mutex
	open      []*entrant // the oldest first
	rates     map[netip.Prefix]*rate.Limiter
	strangers *rate.Limiter
	managers  []netip.Prefix // the one that was seen last comes last
}

// entrant is a connection that has not shown the key yet.
type entrant struct {
	conn   io.Closer
	source netip.Prefix
}

func newGate() *gate {
	return &gate{rates: make(map[netip.Prefix]*rate.Limiter), strangers: rate.NewLimiter(strangerRate, 2*strangerRate)}
}

// sourceOf is the address, or with IPv6 its /64, which one host can have to itself.
func sourceOf(address netip.Addr) netip.Prefix {
	address = address.Unmap().WithZone("")
	return netip.PrefixFrom(address, min(address.BitLen(), 64)).Masked()
}

// enter lets a connection in; nil: it comes too fast. A full gate closes an older one, so idle connections keep nobody out.
func (g *gate) enter(conn io.Closer, from netip.Addr, now time.Time) *entrant {
	g.mu.Lock()
	defer g.mu.Unlock()
	fresh := &entrant{conn, sourceOf(from)}
	if !g.allows(fresh.source, now) {
		return nil
	}
	same := func(e *entrant) bool { return e.source == fresh.source }
	stranger := func(e *entrant) bool { return !slices.Contains(g.managers, e.source) }
	if g.count(same) >= maxFromSource {
		g.evict(same)
	} else if stranger(fresh) && g.count(stranger) >= maxOpen {
		g.evict(stranger)
	}
	g.open = append(g.open, fresh)
	return fresh
}

func (g *gate) allows(source netip.Prefix, now time.Time) bool {
	own := g.rates[source]
	if own == nil {
		if len(g.rates) >= maxSources {
			clear(g.rates) // the strangers' common rate still holds
		}
		own = rate.NewLimiter(sourceRate, 2*sourceRate)
		g.rates[source] = own
	}
	return own.AllowN(now, 1) && (slices.Contains(g.managers, source) || g.strangers.AllowN(now, 1))
}

func (g *gate) count(of func(*entrant) bool) (n int) {
	for _, e := range g.open {
		if of(e) {
			n++
		}
	}
	return n
}

func (g *gate) evict(oldestOf func(*entrant) bool) {
	at := slices.IndexFunc(g.open, oldestOf)
	_ = g.open[at].conn.Close() // its handshake fails, whatever the error
	g.open = slices.Delete(g.open, at, at+1)
}

// leave frees the place of a connection whose handshake has ended.
func (g *gate) leave(e *entrant, showedKey bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.open = slices.DeleteFunc(g.open, func(other *entrant) bool { return other == e })
	if showedKey {
		g.managers = append(slices.DeleteFunc(g.managers, func(p netip.Prefix) bool { return p == e.source }), e.source)
		g.managers = g.managers[max(0, len(g.managers)-maxManagers):]
	}
}
