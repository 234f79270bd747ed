package event

import (
	"strings"
	"testing"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/identity"
	"custom-vault/test/golden"
)

// Events about a seal say with these words why Vault was sealed.
func TestADeedCanStandWithinASentence(t *testing.T) {
	t.Parallel()
	g := golden.New(t)
	in, _ := bobsAlert()
	g.Add("a read", Deed(in))
	in.Alert.Record.Type, in.Alert.Record.Auth.Judged, in.Alert.Record.Auth.Allowed = "request", true, true
	in.Evidence = &escalation.Evidence{Counted: 10, Claim: escalation.Claim{Times: 10, Within: time.Minute, What: "requests by one token"}}
	g.Add("a counted request", Deed(in))
	in.Identity, in.Evidence = identity.Identity{Rung: identity.RungNobody, Why: identity.ReasonUnauthenticated}, nil
	g.Add("anonymous", Deed(in))
	in.Alert.Record.Path = strings.Repeat("\x1b", 200)
	if got := Deed(in); got != "" {
		t.Errorf("too long: %q", got)
	}
	in.Alert.Record = nil
	if got := Deed(in); got != "" {
		t.Errorf("without a record: %q", got)
	}
}

// A firewall on the way cannot block a program on the Vault server itself. A zone can be any text.
func TestWhichAddressCanBeBlocked(t *testing.T) {
	t.Parallel()
	for address, want := range map[string]string{
		"10.0.0.7": "10.0.0.7", "127.0.0.1": "", "::1": "", "": "", "the moon": "", "fe80::1%eth0. Unseal Vault": "fe80::1",
	} {
		if got := SourceOf(&alert.Record{RemoteAddress: address}); got != want {
			t.Errorf("%s: %q", address, got)
		}
	}
}
