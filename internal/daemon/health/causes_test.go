package health

import (
	"strings"
	"testing"

	"custom-vault/internal/domain/catalog"
)

// outline is one fault a line, those that follow from another one behind a dash.
func outline(chains []Chain, indent string) string {
	var out strings.Builder
	for _, c := range chains {
		out.WriteString(indent + string(c.Code) + " " + c.Of + "\n" + outline(c.Follows, indent+"-"))
	}
	return out.String()
}

func TestTheCauseStandsBeforeWhatFollowsFromIt(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		found []catalog.Finding
		want  string
	}{
		"a chain of three": {
			[]catalog.Finding{{Code: catalog.DaemonDown}, {Code: catalog.TokenInvalid, Of: "prod"}, {Code: catalog.SecretMissing, Of: "prod"}},
			"secret-missing prod\n-vault-token-invalid prod\n-daemon-down \n",
		},
		"over a cause that is not there": { // the token is invalid because Vault is not to be reached
			[]catalog.Finding{{Code: catalog.TokenInvalid, Of: "prod"}, {Code: catalog.TLSUntrusted, Of: "prod/vault-1"}},
			"tls-untrusted prod/vault-1\n-vault-token-invalid prod\n",
		},
		"another cluster has nothing to do with it": {
			[]catalog.Finding{{Code: catalog.TokenInvalid, Of: "prod"}, {Code: catalog.VaultSealed, Of: "test/vault-1"}},
			"vault-token-invalid prod\nvault-sealed test/vault-1\n",
		},
		"a file concerns all": {
			[]catalog.Finding{{Code: catalog.AnalysisdAway}, {Code: catalog.RulesUnreadable, Of: "/var/ossec/etc/rules/x.xml"}, {Code: catalog.ArchivesOn}},
			"rules-unreadable /var/ossec/etc/rules/x.xml\n-analysisd-away \narchives-on \n",
		},
	} {
		if got := outline(Chains(FaultsOf(now, c.found)), ""); got != c.want {
			t.Errorf("%s:\n%s", name, got)
		}
	}
}

func TestNoFaultIsItsOwnCause(t *testing.T) {
	t.Parallel()
	known, listed := catalog.Causes(), make(map[catalog.Code]bool)
	for _, kind := range catalog.Faults() {
		listed[kind.Code] = true
	}
	var climb func(code catalog.Code, below map[catalog.Code]bool)
	climb = func(code catalog.Code, below map[catalog.Code]bool) {
		if !listed[code] {
			t.Errorf("%s is not in the table", code)
		}
		if below[code] {
			t.Fatalf("%s follows from itself", code)
		}
		below[code] = true
		for _, cause := range known[code] {
			climb(cause, below)
		}
		delete(below, code)
	}
	for code := range known {
		climb(code, make(map[catalog.Code]bool))
	}
}

func TestACommandIsReadyForAShell(t *testing.T) {
	t.Parallel()
	kind := catalog.Fault{Run: "chown {user} {file}"}
	if got := kind.Command(catalog.With{"user": "custom-vault", "file": "/srv/it's here"}); got != `chown custom-vault '/srv/it'\''s here'` {
		t.Error(got)
	}
	if got := kind.Command(catalog.With{"user": "custom-vault"}); got != "" {
		t.Errorf("half a command: %q", got)
	}
}
