package company

import (
	"net/netip"
	"testing"
	"time"
)

func TestParseNetwork(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]Network{
		"direct": {}, "balancer": {Balancer: true}, "nat": {NAT: true}, "roaming,nat": {NAT: true, Roaming: true},
	} {
		got, err := ParseNetwork(text)
		if err != nil || got != want {
			t.Errorf("%q: got %+v, %v", text, got, err)
		}
	}
	for _, text := range []string{"", "nat,", "direct,nat", "NAT", "proxy"} {
		if _, err := ParseNetwork(text); err == nil {
			t.Errorf("%q is accepted", text)
		}
	}
}

func FuzzParseNetwork(f *testing.F) {
	f.Add("direct")
	f.Add("roaming,nat,balancer")
	f.Fuzz(func(t *testing.T, text string) {
		first, _ := ParseNetwork(text)
		second, err := ParseNetwork(first.String())
		if err != nil || second != first {
			t.Errorf("%q is %+v, and then %+v, %v", text, first, second, err)
		}
	})
}

// addressesOf returns the addresses under which Vault sees the clients during one day.
func addressesOf(c *company, clients ...string) (seen []string) {
	for _, client := range clients {
		for hour := range 24 {
			seen = include(seen, c.addressAtVault(client, c.start.Add(time.Duration(hour)*time.Hour)))
		}
	}
	return seen
}

func TestBalancerHidesEveryClient(t *testing.T) {
	t.Parallel()
	for seed := range uint64(20) {
		c := draw(Options{Seed: seed, Network: Network{Balancer: true}})
		one := addressesOf(c, c.backup.address)
		all := addressesOf(c, c.backup.address, c.people[0].desk, c.people[0].home, "3fff::1")
		if len(one) < 2 || len(all) > 3 {
			t.Errorf("seed %d: one client has %v, and all have %v", seed, one, all)
		}
	}
}

func TestNATHidesMachinesButNotPeople(t *testing.T) {
	t.Parallel()
	c := draw(Options{Seed: 1, Network: Network{NAT: true}})
	d := newDice(1, "test")
	machines := append(d.hosts(c.cluster, 30), c.backup.address, c.terraform.address)
	if got := addressesOf(c, machines...); len(got) != 2 {
		t.Errorf("the machines have %v, want two gateways", got)
	}
	if got := addressesOf(c, machines[0]); len(got) != 1 {
		t.Errorf("a pod changes its gateway: %v", got)
	}
	machines = append(machines, d.hosts(c.addMachineNetwork(d, "new", 20), 30)...)
	if got := addressesOf(c, machines...); len(got) != 4 {
		t.Errorf("with a second network the machines have %v, want four gateways", got)
	}
	desk := c.people[0].desk
	if got := c.addressAtVault(desk, c.start); got != desk {
		t.Errorf("the desk %s is seen as %s", desk, got)
	}
}

func TestRoamingVisitsEachSortOfNetwork(t *testing.T) {
	t.Parallel()
	c := draw(Options{Seed: 1, Network: Network{Roaming: true}})
	p := c.people[0]
	p.remote = 0.4
	route := c.drawItinerary(newDice(1, "test"))
	route.shareV6 = 0.5
	route.renumbering = 0.1
	places := map[string]netip.Prefix{
		"office": p.site.office, "vpn": c.vpn, "home by IPv4": route.provider.v4, "home by IPv6": route.provider.v6,
		"telephone by IPv4": route.mobile.v4, "telephone by IPv6": route.mobile.v6,
	}
	visited := map[string][]string{}
	for hour := range 21 * 24 {
		route.move(c, p, c.start.Add(time.Duration(hour)*time.Hour))
		address := netip.MustParseAddr(p.address)
		subnet := netip.PrefixFrom(address, min(64, address.BitLen())).Masked()
		for name, network := range places {
			if network.Contains(address) {
				visited[name] = include(visited[name], subnet.String())
			}
		}
	}
	for name := range places {
		if len(visited[name]) < 2 {
			t.Errorf("%s: visited %v, want changing addresses", name, visited[name])
		}
	}
}

func TestLabelsFollowWhatTheLogCanShow(t *testing.T) {
	t.Parallel()
	balancer := Network{Balancer: true}
	for name, c := range map[string]struct {
		options Options
		agent   string
		min     string
		visible bool
	}{
		"direct":                  {Options{NoUserAgent: true}, "victim", revoke, true},
		"balancer, same agent":    {Options{Network: balancer}, "victim", notify, false},
		"balancer, another agent": {Options{Network: balancer}, "curl", notify, true},
		"balancer, no agent":      {Options{Network: balancer, NoUserAgent: true}, "curl", notify, false},
	} {
		w := &world{company: draw(c.options), options: c.options}
		s := &scene{actor: &actor{w: w}, event: &Event{Min: revoke}}
		s.needsAddressToRevoke()
		s.showsOnlyByOrigin(caller{agent: c.agent}, "victim")
		if s.event.Min != c.min || s.event.isVisible() != c.visible {
			t.Errorf("%s: min %s, visible %t", name, s.event.Min, s.event.isVisible())
		}
	}
}
