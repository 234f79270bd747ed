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
	"custom-vault/test/golden"
)

// Vault calls it an update when somebody destroys a secret.
func TestWhatIsDoneToASecretIsCalledByItsName(t *testing.T) {
	t.Parallel()
	g := golden.New(t)
	for _, r := range []alert.Record{
		{Operation: "update", Path: "secret/destroy/a/b"},
		{Operation: "delete", Path: "secret/metadata/a/b"},
		{Operation: "delete", Path: "secret/metadata/metadata/a"},
		{Operation: "update", Path: "secret/delete/a/b"},
		{Operation: "update", Path: "secret/undelete/a/b"},
		{Operation: "update", Path: "secret/data/destroy/b"},
		{Operation: "update", Path: "secret/destroy/a", Error: "permission denied"},
	} {
		r.Type, r.MountType, r.MountPoint = "response", "kv", "team/secret/"
		g.Add(r.Operation+" "+r.Path, actText(&r))
	}
	g.Add("delete sys/audit/file", actText(&alert.Record{Type: "response", Operation: "delete", Path: "sys/audit/file"}))
}

func TestOneActorHasOneName(t *testing.T) {
	t.Parallel()
	for login, shown := range map[string]string{
		"approle-ci": "approle-ci", "userpass-bob": "", "token-root": "", "approle": "", "": "", "x-ray. Sealed": `"x-ray. Sealed"`,
	} {
		in, _ := bobsAlert()
		in.Identity.Token.DisplayName = login
		got, _ := whoText(in.Identity)
		if !strings.HasPrefix(got, "bob") || !strings.Contains(got, shown) || (shown == "") != (got == "bob") {
			t.Errorf("%s: %s", login, got)
		}
	}
}

// actionsOf lists the actions of an event's steps.
func actionsOf(e Event) string {
	var actions []string
	for _, step := range e.Wording.Steps {
		actions = append(actions, string(step.Action))
	}
	return strings.Join(actions, " ")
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
	g := golden.New(t)
	in, decision := bobsAlert()
	decision.Held = []escalation.Held{{Guard: escalation.MovedOn, Reason: "the guard's reason"}}
	check := func(label, want string) {
		t.Helper()
		e := Enriched(in, decision, "")
		g.Add(label, e.Sentence)
		if got := actionsOf(e); got != want {
			t.Errorf("%s: steps %q, want %q", label, got, want)
		}
	}
	in.State.Closed = escalation.Closure{At: time.Unix(1, 0)}
	check("sealed", "block investigate")
	in.State.Closed.Open = true
	check("unsealed", "revoke seal")
	in.Alert.Record, in.Identity = nil, identity.Identity{}
	check("unsealed, without a record", "seal")
}

// Malware is known that acts when its token is revoked, so its machine comes first.
func TestTheMachineIsIsolatedBeforeItLosesAccess(t *testing.T) {
	t.Parallel()
	g := golden.New(t)
	in, decision := bobsAlert()
	decision.Held = nil
	for name, c := range map[string]struct {
		action            escalation.Action
		noResponder, host string
		steps             string
	}{
		"revoke":             {escalation.Revoke, "", "", "investigate"},
		"revoke, with agent": {escalation.Revoke, "", "agent 007 (web)", "block investigate"},
		"disable":            {escalation.Disable, "", "", "investigate"},
		"by hand":            {escalation.Revoke, "there is no token", "agent 007 (web)", "block revoke"},
	} {
		decision.Action, decision.Wanted, decision.Undone, decision.For = c.action, c.action, c.noResponder, 4*3600
		in.State.Host, in.State.NoResponder = c.host, c.noResponder
		e := Enriched(in, decision, "")
		g.Add(name, e.Sentence)
		if got := actionsOf(e); got != c.steps || !strings.Contains(e.Do, c.host) {
			t.Errorf("%s: steps %q, want %q: %s", name, got, c.steps, e.Do)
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
	if actions := actionsOf(Enriched(in, replayed, "inc-1")); actions != "investigate revoke" {
		t.Errorf("replayed lines must not get an operator to seal: %s", actions)
	}
}
