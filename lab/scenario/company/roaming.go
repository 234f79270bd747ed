package company

import (
	"encoding/binary"
	"fmt"
	"net/netip"
	"time"
)

const (
	// meanStay is how long a roaming person stays on one network, on average.
	meanStay = 150 * time.Minute
	// How many providers share the homes and the telephones of a company's people.
	homeProviders   = 5
	mobileProviders = 3
)

// accessProvider is an internet provider. Its networks are in 240.0.0.0/4 and 3fff::/20, which are not routed.
type accessProvider struct{ v4, v6 netip.Prefix }

// line is a subscriber's connection: one IPv4 address, and one IPv6 network of 64 bits.
type line struct {
	v4 string
	v6 netip.Prefix
}

func (d dice) accessProvider() accessProvider {
	return accessProvider{
		v4: netip.MustParsePrefix(fmt.Sprintf("%d.%d.0.0/16", d.between(240, 254), d.IntN(256))),
		v6: netip.MustParsePrefix(fmt.Sprintf("3fff:%x::/32", d.IntN(1<<12))),
	}
}

func (d dice) line(from accessProvider) line {
	base := from.v6.Addr().As16()
	binary.BigEndian.PutUint32(base[4:], d.Uint32())
	return line{v4: d.host(from.v4), v6: netip.PrefixFrom(netip.AddrFrom16(base), 64)}
}

// addressOn returns the line's IPv4 address or, with the chance shareV6, a new temporary IPv6 address.
func (d dice) addressOn(l line, shareV6 float64) string {
	if !d.chance(shareV6) {
		return l.v4
	}
	address := l.v6.Addr().As16()
	binary.BigEndian.PutUint64(address[8:], d.Uint64())
	return netip.AddrFrom16(address).String()
}

// prepareRoaming opens Vault to the internet, and makes sessions outlast a day's moves.
func (c *company) prepareRoaming(seed uint64) {
	d := newDice(seed, "roaming")
	c.public = true
	c.sessionTTL = pick(d, 12*time.Hour, day, 3*day, 7*day)
	for range homeProviders {
		c.homeProviders = append(c.homeProviders, d.accessProvider())
	}
	for range mobileProviders {
		c.mobileProviders = append(c.mobileProviders, d.accessProvider())
	}
}

// stranger returns a new address on the internet. Where people roam, it is of the same sorts as theirs, so that the
// range of an address does not give an attacker away.
func (c *company) stranger(d dice) string {
	if !c.network.Roaming {
		return d.host(c.internet(d))
	}
	from := pick(d, d.accessProvider(), d.accessProvider(), pick(d, c.homeProviders...))
	return d.addressOn(d.line(from), 0.25)
}

// itinerary holds the networks between which one person moves.
type itinerary struct {
	dice
	provider, mobile accessProvider
	home             line
	shareV6          float64 // of the connections from home
	renumbering      float64 // the chance that the home line has new addresses at a move
}

func (c *company) drawItinerary(d dice) *itinerary {
	i := &itinerary{
		dice: d, provider: pick(d, c.homeProviders...), mobile: pick(d, c.mobileProviders...),
		shareV6: pick(d, 0, 0.5, 0.9), renumbering: pick(d, 0.003, 0.02, 0.1),
	}
	i.home = d.line(i.provider)
	return i
}

// move takes the person to their next network.
func (i *itinerary) move(c *company, p *person, now time.Time) {
	if i.chance(i.renumbering) {
		i.home = i.line(i.provider)
	}
	p.home = i.addressOn(i.home, i.shareV6)
	switch roll := i.IntN(100); {
	case roll < 14:
		p.address = i.addressOn(i.line(i.mobile), 0.6)
	case roll < 20: // a hotel, a train or a customer's office
		p.address = c.stranger(i.dice)
	case roll < 38:
		p.address = i.host(c.vpn)
	case p.abroad != "":
		p.address = p.abroad
	case p.isAtWork(now) && !i.chance(p.remote):
		p.address = pick(i.dice, p.desk, i.host(p.site.office)) // by cable or wireless
	default:
		p.address = p.home
	}
}

func (p *person) isAtWork(now time.Time) bool {
	local := now.Add(p.zone)
	timeOfDay := local.Sub(local.Truncate(day))
	return workday(int(local.Weekday()+6)) && timeOfDay >= p.begins && timeOfDay < p.begins+p.hours
}

// roam moves a person from network to network until the calendar ends.
func (w *world) roam(a *actor, p *person) {
	route := w.drawItinerary(a.dice)
	for {
		route.move(w.company, p, w.now)
		a.waitUntil(w.now.Add(a.gap(meanStay)))
	}
}
