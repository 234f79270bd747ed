package escalation

import (
	"fmt"
	"testing"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/declared"
	"custom-vault/internal/domain/observe"
)

// failedLogins is an alert of the rule that counts failed logins by address, about five that came from there.
func failedLogins(rule string, header func(i int) []string) *alert.Alert {
	at := time.Date(2026, 11, 30, 23, 20, 0, 0, time.UTC)
	a := &alert.Alert{Kind: alert.KindAudit, Rule: alert.Rule{ID: rule, Frequency: 5}, Record: &alert.Record{
		Type: "response", Operation: "update", RequestID: "r0", Time: at, RemoteAddress: "10.0.0.5", ForwardedFor: header(0),
	}}
	for i := 1; i < 5; i++ {
		a.Earlier = append(a.Earlier, alert.Counted{
			RequestID: fmt.Sprint("r", i), Time: at.Add(-time.Duration(i) * time.Second), Operation: "update", Address: "10.0.0.5", ForwardedFor: header(i),
		})
	}
	return a
}

func TestClientsBehindALoadBalancerAreCountedAndNotTheBalancer(t *testing.T) {
	t.Parallel()
	var balancer declared.Addresses
	if err := balancer.UnmarshalText([]byte("10.0.0.5")); err != nil {
		t.Fatal(err)
	}
	one := func(i int) []string { return []string{fmt.Sprint("198.51.100.", i), "203.0.113.9"} } // he makes up a beginning
	many := func(i int) []string { return []string{fmt.Sprint("203.0.113.", i)} }
	none := func(int) []string { return nil }
	for _, c := range []struct {
		about     string
		balancers []declared.Addresses
		header    func(int) []string
		want      Verdict
		hidden    bool
	}{
		{"one client", []declared.Addresses{balancer}, one, Proved, false},
		{"five clients", []declared.Addresses{balancer}, many, Refuted, false},
		{"nobody knows who", []declared.Addresses{balancer}, none, Incomplete, true},
		{"an address that is no balancer's, whatever it says", nil, many, Proved, false},
	} {
		for _, rule := range []string{"100851", "100855"} {
			a := failedLogins(rule, c.header)
			a.Locate((&declared.Declared{Balancers: c.balancers}).ClientOf)
			got := Weigh(observe.New(1), "prod", a)
			if got.Verdict() != c.want || got.Hidden != c.hidden {
				t.Errorf("%s, rule %s: %s, %+v", c.about, rule, got.Verdict(), got)
			}
		}
	}
}
