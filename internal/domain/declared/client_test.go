package declared

import (
	"testing"

	"custom-vault/internal/domain/alert"
)

func TestALoadBalancerIsBelievedAndNobodyElse(t *testing.T) {
	t.Parallel()
	d := new(Declared)
	for _, text := range []string{"10.0.0.5", "10.0.1.0/24", "2001:db8::5", "::ffff:10.0.2.5", "::ffff:10.0.3.0/120"} {
		var balancer Addresses
		if err := balancer.UnmarshalText([]byte(text)); err != nil {
			t.Fatal(err)
		}
		d.Balancers = append(d.Balancers, balancer)
	}
	for _, c := range []struct {
		about, from string
		header      []string
		want        alert.Client
	}{
		{"direct", "192.0.2.7", nil, alert.Client{Address: "192.0.2.7"}},
		{"a stranger who names another", "192.0.2.7", []string{"203.0.113.9"}, alert.Client{Address: "192.0.2.7", Claimed: "203.0.113.9"}},
		{"a stranger who writes a text", "192.0.2.7", []string{"me. Decided: record."}, alert.Client{Address: "192.0.2.7"}},
		{"behind one", "10.0.0.5", []string{"203.0.113.9"}, alert.Client{Address: "203.0.113.9", Balancer: "10.0.0.5"}},
		{"with a beginning made up", "10.0.0.5", []string{"198.51.100.4", "203.0.113.9"}, alert.Client{Address: "203.0.113.9", Balancer: "10.0.0.5"}},
		{"behind two", "10.0.0.5", []string{"198.51.100.4", "203.0.113.9", "10.0.1.6"}, alert.Client{Address: "203.0.113.9", Balancer: "10.0.0.5"}},
		{"a balancer made up before", "10.0.0.5", []string{"10.0.1.6", "203.0.113.9"}, alert.Client{Address: "203.0.113.9", Balancer: "10.0.0.5"}},
		{"a balancer itself", "10.0.0.5", []string{"10.0.1.6"}, alert.Client{Address: "10.0.1.6", Balancer: "10.0.0.5"}},
		{"with a port", "10.0.0.5", []string{"203.0.113.9:4711"}, alert.Client{Address: "203.0.113.9", Balancer: "10.0.0.5"}},
		{"IPv6", "2001:db8::5", []string{"[2001:db8:1::9]:4711"}, alert.Client{Address: "2001:db8:1::9", Balancer: "2001:db8::5"}},
		{"IPv6 in brackets", "::ffff:10.0.0.5", []string{"[2001:db8:1::9]"}, alert.Client{Address: "2001:db8:1::9", Balancer: "::ffff:10.0.0.5"}},
		{"declared in IPv6's words", "10.0.2.5", []string{"203.0.113.9", "10.0.3.9"}, alert.Client{Address: "203.0.113.9", Balancer: "10.0.2.5"}},
		{"not audited", "10.0.0.5", nil, alert.Client{Balancer: "10.0.0.5"}},
		{"hashed", "10.0.0.5", []string{"hmac-sha256:aa"}, alert.Client{Balancer: "10.0.0.5"}},
		{"hidden, with one made up before", "10.0.0.5", []string{"203.0.113.9", "unknown"}, alert.Client{Balancer: "10.0.0.5"}},
		{"no address", "", []string{"203.0.113.9"}, alert.Client{Claimed: "203.0.113.9"}},
	} {
		if got := d.ClientOf(c.from, c.header); got != c.want {
			t.Errorf("%s: %+v, want %+v", c.about, got, c.want)
		}
	}
}
