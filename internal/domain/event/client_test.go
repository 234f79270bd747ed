package event

import (
	"testing"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/declared"
	"custom-vault/internal/domain/escalation"
	"custom-vault/test/golden"
)

func TestWhereARequestCameFromIsSaidAsFarAsItCanBeBelieved(t *testing.T) {
	t.Parallel()
	g := golden.New(t)
	for name, client := range map[string]alert.Client{
		"direct":    {},
		"balancer":  {Address: "203.0.113.9", Balancer: "10.0.0.5"},
		"claimed":   {Address: "10.0.0.5", Claimed: "203.0.113.9"},
		"no header": {Balancer: "10.0.0.5"},
	} {
		in, decision := bobsAlert()
		in.Alert.Record.RemoteAddress, in.Alert.Record.Client = "10.0.0.5", client
		in.Place = declared.Place{Network: "office"}
		e := Enriched(in, decision, "")
		g.Add(name, e.Wording.Headline)
		if e.Request.ClientAddress != in.Alert.Record.From() || e.Request.ForwardedFor != client.Claimed || e.Request.Network != "office" {
			t.Errorf("%q\n%+v", e.Sentence, e.Request)
		}
	}
}

// A rule that counts by address means nobody, if the address is a load balancer's.
func TestAClaimAboutALoadBalancerIsNotProved(t *testing.T) {
	t.Parallel()
	evidence := escalation.Evidence{Missing: 5, Hidden: true, Claim: escalation.Claim{Rule: "100851", Times: 5, What: "failed logins from one address"}}
	if evidence.Verdict() != escalation.Incomplete {
		t.Errorf("%s: %s", evidence.Verdict(), evidence.String())
	}
}
