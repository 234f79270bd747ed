package health

import (
	"strings"
	"testing"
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
		found []Found
		want  string
	}{
		"a chain of three": {
			[]Found{{Code: DaemonDown}, {Code: TokenInvalid, Of: "prod"}, {Code: SecretMissing, Of: "prod"}},
			"secret-missing prod\n-vault-token-invalid prod\n-daemon-down \n",
		},
		"over a cause that is not there": { // the token is invalid because Vault is not to be reached
			[]Found{{Code: TokenInvalid, Of: "prod"}, {Code: TLSUntrusted, Of: "prod/vault-1"}},
			"tls-untrusted prod/vault-1\n-vault-token-invalid prod\n",
		},
		"another cluster has nothing to do with it": {
			[]Found{{Code: TokenInvalid, Of: "prod"}, {Code: VaultSealed, Of: "test/vault-1"}},
			"vault-token-invalid prod\nvault-sealed test/vault-1\n",
		},
		"a file concerns all": {
			[]Found{{Code: AnalysisdAway}, {Code: RulesUnreadable, Of: "/var/ossec/etc/rules/x.xml"}, {Code: ArchivesOn}},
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
	known, listed := causes(), make(map[Code]bool)
	for _, kind := range Table() {
		listed[kind.Code] = true
	}
	var climb func(code Code, below map[Code]bool)
	climb = func(code Code, below map[Code]bool) {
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
		climb(code, make(map[Code]bool))
	}
}

func TestACommandIsReadyForAShell(t *testing.T) {
	t.Parallel()
	kind := Kind{Run: "chown {user} {file}"}
	if got := kind.Command(With{"user": "custom-vault", "file": "/srv/it's here"}); got != `chown custom-vault '/srv/it'\''s here'` {
		t.Error(got)
	}
	if got := kind.Command(With{"user": "custom-vault"}); got != "" {
		t.Errorf("half a command: %q", got)
	}
}
