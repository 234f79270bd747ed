package event

import (
	"strings"
	"testing"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/identity"
)

// Events about a seal say with these words why Vault was sealed.
func TestADeedCanStandWithinASentence(t *testing.T) {
	t.Parallel()
	in, _ := bobsAlert()
	says := func(want string) {
		t.Helper()
		if got := Deed(in); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
	says("bob read secret/data/x from 10.0.0.7")
	in.Alert.Record.Type, in.Alert.Record.Auth.Judged, in.Alert.Record.Auth.Allowed = "request", true, true
	in.Evidence = &escalation.Evidence{Counted: 10, Claim: escalation.Claim{Times: 10, Within: time.Minute, What: "requests by one token"}}
	says("Vault allowed bob to read secret/data/x from 10.0.0.7, the last of 10 requests by one token within 60 seconds")
	in.Identity, in.Evidence = identity.Identity{Rung: identity.RungNobody, Why: identity.ReasonUnauthenticated}, nil
	says("Vault allowed somebody without a token to read secret/data/x from 10.0.0.7")
	in.Alert.Record.Path = strings.Repeat("\x1b", 200)
	says("")
	in.Alert.Record = nil
	says("")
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
