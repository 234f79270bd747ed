package event

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/identity"
)

// Vault calls it an update when somebody destroys a secret.
func TestWhatIsDoneToASecretIsCalledByItsName(t *testing.T) {
	t.Parallel()
	for want, r := range map[string]alert.Record{
		"permanently destroyed versions of secret/a/b":            {Operation: "update", Path: "secret/destroy/a/b"},
		"permanently destroyed all versions of secret/a/b":        {Operation: "delete", Path: "secret/metadata/a/b"},
		"permanently destroyed all versions of secret/metadata/a": {Operation: "delete", Path: "secret/metadata/metadata/a"},
		"deleted versions of secret/a/b":                          {Operation: "update", Path: "secret/delete/a/b"},
		"restored versions of secret/a/b":                         {Operation: "update", Path: "secret/undelete/a/b"},
		"updated secret/data/destroy/b":                           {Operation: "update", Path: "secret/data/destroy/b"},
		"was not allowed to permanently destroy versions of secret/a": {
			Operation: "update", Path: "secret/destroy/a", Error: "permission denied",
		},
	} {
		r.Type, r.MountType, r.MountPoint = "response", "kv", "team/secret/"
		if got := actText(&r); got != want {
			t.Errorf("%s, want %s", got, want)
		}
	}
	if got := actText(&alert.Record{Type: "response", Operation: "delete", Path: "sys/audit/file"}); got != "switched off the audit log sys/audit/file" {
		t.Error(got)
	}
}

func TestOneActorHasOneName(t *testing.T) {
	t.Parallel()
	for login, want := range map[string]string{
		"approle-ci": "bob (login name approle-ci)", "userpass-bob": "bob", "token-root": "bob", "approle": "bob", "": "bob",
		"x-ray. Sealed": `bob (login name "x-ray. Sealed")`,
	} {
		in, _ := bobsAlert()
		in.Identity.Token.DisplayName = login
		if got := whoText(in.Identity); got != want {
			t.Errorf("%s: %s, want %s", login, got, want)
		}
	}
}

// A row that no rule of the pack has would never be told.
func TestEachMeaningBelongsToARuleOfThePack(t *testing.T) {
	t.Parallel()
	files, err := filepath.Glob("../../../ossec-snippets/rules/*.xml")
	if err != nil {
		t.Fatal(err)
	}
	var pack strings.Builder
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		pack.Write(text)
	}
	for row := range meanings {
		if !strings.Contains(pack.String(), "vault_"+strings.ToLower(row)+",") {
			t.Errorf("no rule has row %s", row)
		}
	}
}

// What was sealed and unsealed since is left to a person, who has to know how to go on: also where no request is behind
// the alert.
func TestWhatToDoAfterASealThatWasUndone(t *testing.T) {
	t.Parallel()
	in, decision := bobsAlert()
	decision.Held = []escalation.Held{{Guard: escalation.MovedOn, Reason: "somebody has unsealed it"}}
	says := func(want string) {
		t.Helper()
		if e := Enriched(in, decision, ""); !strings.Contains(e.Sentence, want) {
			t.Errorf("%s: %s", want, e.Sentence)
		}
	}
	in.State.Closed = escalation.Closure{At: time.Unix(1, 0)}
	says("Next: block 10.0.0.7 at the firewall, and do not unseal Vault yet")
	in.State.Closed.Open = true
	says("An attack from before Vault was sealed. bob read secret/data/x from 10.0.0.7. Somebody has unsealed it, so custom-vault does not seal it again. ")
	says("; since Vault was unsealed, tokens from before work again. ")
	says("Next: ask whoever unsealed Vault whether the attacker was stopped first. If not, revoke the token")
	in.Alert.Record, in.Identity = nil, identity.Identity{}
	says("Next: if the attack goes on, seal Vault by hand, as a Vault administrator: `vault operator seal`")
}

// Malware is known that acts when its token is revoked, so its machine comes first.
func TestWhatIsSaidWhenSomebodyLosesHisAccess(t *testing.T) {
	t.Parallel()
	in, decision := bobsAlert()
	decision.Held = nil
	for _, c := range []struct {
		action escalation.Action
		undone string
		host   string
		says   []string
	}{
		{escalation.Revoke, "", "", []string{"The Vault token of bob is being revoked now. ", "revokes the token because of this", "Next: see whether Vault confirms this"}},
		{escalation.Revoke, "", "agent 007 (web)", []string{"Next: isolate the machine that the requests came from, before anything else: it has Wazuh agent 007 (web). Then see"}},
		{escalation.Disable, "", "", []string{"The user bob is being disabled in Vault now, for 4h0m: ", "disables the user's entity"}},
		{escalation.Revoke, "there is no token: do it by hand", "agent 007 (web)", []string{"Somebody has to do that by hand, since there is no token.", "first isolate the machine", "Then revoke the token"}},
	} {
		decision.Action, decision.Wanted, decision.Undone, decision.For = c.action, c.action, c.undone, 0
		if c.action == escalation.Disable {
			decision.For = 4 * 3600
		}
		in.State.Host, in.State.NoResponder = c.host, strings.TrimSuffix(c.undone, ": do it by hand")
		for _, want := range c.says {
			if e := Enriched(in, decision, ""); !strings.Contains(e.Sentence, want) {
				t.Errorf("%s: it does not say %q: %s", c.action, want, e.Sentence)
			}
		}
	}
}

func TestTheNextStepFitsTheDecision(t *testing.T) {
	t.Parallel()
	in, _ := bobsAlert()
	if do := Enriched(in, escalation.Decision{Action: escalation.Revoke, Wanted: escalation.Revoke}, "inc-1").Do; !strings.Contains(do, "`enrich incident show inc-1`") {
		t.Errorf("a revocation has no command: %s", do)
	}
	replayed := escalation.Decision{Action: escalation.Notify, Wanted: escalation.Seal, Held: []escalation.Held{{Guard: "stale", Reason: "it is old"}}}
	if do := Enriched(in, replayed, "inc-1").Do; strings.Contains(do, "operator seal") || !strings.Contains(do, "replays") {
		t.Errorf("whoever replays old lines gets a person to seal: %s", do)
	}
}
