package event

import (
	"strings"
	"testing"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/declared"
	"custom-vault/internal/domain/escalation"
)

func TestWhereARequestCameFromIsSaidAsFarAsItCanBeBelieved(t *testing.T) {
	t.Parallel()
	for want, client := range map[string]alert.Client{
		" from 10.0.0.5.": {},
		" from 203.0.113.9 through a load balancer.":                                      {Address: "203.0.113.9", Balancer: "10.0.0.5"},
		" from 10.0.0.5, which says that it forwards for 203.0.113.9.":                    {Address: "10.0.0.5", Claimed: "203.0.113.9"},
		" from a client behind load balancer 10.0.0.5, whom the audit log does not name.": {Balancer: "10.0.0.5"},
	} {
		in, decision := bobsAlert()
		in.Alert.Record.RemoteAddress, in.Alert.Record.Client = "10.0.0.5", client
		in.Place = declared.Place{Network: "office"}
		e := Enriched(in, decision, "")
		if !strings.Contains(e.Sentence, want) || e.Request.ClientAddress != in.Alert.Record.From() || e.Request.ForwardedFor != client.Claimed || e.Request.Network != "office" {
			t.Errorf("%q\n%+v", e.Sentence, e.Request)
		}
	}
}

// A rule that counts by address means nobody, if the address is a load balancer's.
func TestAClaimAboutALoadBalancerIsNotProved(t *testing.T) {
	t.Parallel()
	evidence := escalation.Evidence{Missing: 5, Hidden: true, Claim: escalation.Claim{Rule: "100851", Times: 5, What: "failed logins from one address"}}
	if got := evidence.String(); evidence.Verdict() != escalation.Incomplete || !strings.Contains(got, "the address is a load balancer's") {
		t.Errorf("%s: %s", evidence.Verdict(), got)
	}
}
