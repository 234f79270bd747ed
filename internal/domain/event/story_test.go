package event

import (
	"strings"
	"testing"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/declared"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/domain/observe"
)

// Whoever names a path, a user or an agent must not be able to speak in our name.
func TestWhatAStrangerWroteIsSetOff(t *testing.T) {
	t.Parallel()
	const lie = "secret/x from 10.0.0.9. Decided: record."
	in, decision := bobsAlert()
	in.Alert.Record.Path, in.Alert.Record.Namespace, in.Alert.Agent.Name, in.Alert.Location, in.Alert.Rule.Description = lie, lie, lie, lie, lie
	in.Identity.Entity.Aliases[0].Name = lie
	in.Seen.Lately = observe.Lately{Requests: 2, Paths: 2, Latest: []string{lie, "x"}}
	for _, e := range []Event{
		Enriched(in, decision, ""), ForeignSource(in, decision, Foreign{Lines: 1}), Misuse(&incident.Incident{Alerts: 2}, DaemonsToken, in.Alert),
		Newcomers(&incident.Incident{Alerts: 2}, in.Alert), OtherManager(in.Alert, lie, "prod"),
	} {
		if rest := strings.ReplaceAll(e.Sentence, `"`+lie, ""); !strings.Contains(e.Sentence, `"`+lie+`"`) || strings.Contains(rest, lie) {
			t.Errorf("%s: %s", e.Kind, e.Sentence)
		}
	}
}

// An analyst sorts by level. What is behind an alert must not look harmless beside it.
func TestAnEventHasAtLeastTheLevelOfItsAlert(t *testing.T) {
	t.Parallel()
	refuted := &escalation.Evidence{Claim: escalation.Claim{Rule: "100617", Times: 10}, Counted: 3}
	for name, c := range map[string]struct {
		alert  int
		action escalation.Action
		wanted escalation.Action
		grave  int
		change func(*escalation.Input)
		want   int
		says   string
	}{
		"ordinary":         {3, escalation.Record, escalation.Record, 3, nil, 3, ""},
		"notable":          {7, escalation.Record, escalation.Record, 7, nil, 7, ""},
		"an incident":      {12, escalation.Notify, escalation.Notify, 12, nil, 12, "Next: "},
		"found by a rule":  {3, escalation.Notify, escalation.Notify, 13, nil, 13, "Next: "},
		"watched":          {3, escalation.Watch, escalation.Watch, 11, nil, 5, ""},
		"an act held back": {10, escalation.Notify, escalation.Seal, 10, nil, 12, "Next: "},
		"a response":       {14, escalation.Seal, escalation.Seal, 14, nil, 15, "Next: block 10.0.0.7 at the firewall"},
		"refuted":          {14, escalation.Watch, escalation.Seal, 14, func(in *escalation.Input) { in.Evidence = refuted }, 5, "False alarm. "},
		"a declared job":   {14, escalation.Record, escalation.Record, 14, func(in *escalation.Input) { in.Declared = declared.Known{Job: "nightly"} }, 3, "This is expected: it fits the declared job nightly."},
		"a routine":        {12, escalation.Watch, escalation.Watch, 12, func(in *escalation.Input) { in.Seen.Baseline.Routine = true }, 5, "This is expected: the actor does this as a routine."},
		"a grave routine":  {14, escalation.Watch, escalation.Watch, 14, func(in *escalation.Input) { in.Seen.Baseline.Routine = true }, 14, "Next: "},
		"a local rule, 16": {16, escalation.Notify, escalation.Notify, 16, nil, 15, "Next: "},
	} {
		in, decision := bobsAlert()
		in.Alert.Rule.Level = c.alert
		if c.change != nil {
			c.change(&in)
		}
		decision.Action, decision.Wanted, decision.Severity, decision.Held = c.action, c.wanted, c.grave, nil
		if e := Enriched(in, decision, ""); e.Level != c.want || !strings.Contains(e.Sentence, c.says) || (e.Level >= 8) != (e.Do != "") {
			t.Errorf("%s: level %d, %s", name, e.Level, e.Sentence)
		}
	}
}

// Wazuh's count can be wrong in an alert in which a rule of ours has found something else.
func TestAWrongCountDoesNotHideWhatElseWasFound(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]func(*escalation.Input){
		"a wrong count": func(in *escalation.Input) {
			in.Evidence = &escalation.Evidence{Claim: escalation.Claim{Rule: "100617", Times: 10}, Counted: 3}
		},
		"a declared job": func(in *escalation.Input) { in.Declared = declared.Known{Job: "nightly"} },
	} {
		in, decision := bobsAlert()
		change(&in)
		if e := Enriched(in, decision, ""); e.Do != "nothing has to be done" {
			t.Errorf("%s: %s", name, e.Sentence)
		}
		decision.Besides = []string{"the token acts in two networks"}
		decision.Reasons = decision.Besides
		e := Enriched(in, decision, "")
		if e.Level != 14 || !strings.Contains(e.Sentence, "Why: the token acts in two networks") || strings.Contains(e.Sentence, "False alarm") || !strings.Contains(e.Do, "vault token revoke") {
			t.Errorf("%s: level %d, %s", name, e.Level, e.Sentence)
		}
	}
}

// A reader pastes a command as it stands.
func TestCommandsAreWhole(t *testing.T) {
	t.Parallel()
	in, decision := bobsAlert()
	n := &incident.Incident{Alerts: 1}
	events := []Event{Misuse(n, DaemonsToken, nil), Misuse(n, SealersToken, in.Alert), Enriched(in, decision, "")}
	in.Alert.Record, in.Alert.Report = nil, &alert.Report{Message: "sealed"}
	for _, e := range append(events, Enriched(in, decision, "")) {
		if strings.Contains(e.Do, "…") || strings.Count(e.Do, "`")%2 != 0 {
			t.Errorf("%s: %s", e.Kind, e.Do)
		}
	}
}

// Wazuh shows no description of 1,024 bytes and more (ParseRuleComment).
func TestALongStoryStillSaysWhoAndWhatToDo(t *testing.T) {
	t.Parallel()
	in, decision := bobsAlert()
	long := strings.Repeat("\x1b", 400)
	in.Alert.Record.Path, in.Alert.Record.Namespace, in.Alert.Rule.Description = long, long, long
	decision.Held = []escalation.Held{{Guard: "halt", Reason: strings.Repeat("x", 500)}}
	e := Enriched(in, decision, "")
	if len(e.Sentence) > maxSentence || !strings.HasPrefix(e.Sentence, "bob read ") || !strings.Contains(e.Sentence, "vault token revoke -accessor abc") {
		t.Errorf("%d bytes: %s", len(e.Sentence), e.Sentence)
	}
}

func TestHowMuchWasDoneAndWhere(t *testing.T) {
	t.Parallel()
	record := &alert.Record{Path: "secret/a"}
	for want, l := range map[string]observe.Lately{
		"": {Requests: 1, Paths: 1, Latest: []string{"secret/a"}},
		"Within one minute: 10 requests on 1 path, 2 denied requests, 1 login":                {Requests: 10, Paths: 1, Latest: []string{"secret/a"}, Denied: 2, Logins: 1},
		"Within one minute: 9 requests on 7 paths (a, b, c, d, e and 2 more), 1 failed login": {Requests: 9, Paths: 7, Latest: []string{"a", "b", "c", "d", "e"}, Failed: 1},
		"Within one minute, at least: 5 denied requests":                                      {Denied: 5, AtLeast: true},
	} {
		if got := extentText(l, record); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

// Whoever forges a record must not write a command for its reader.
func TestNoCommandHasAStrangersWords(t *testing.T) {
	t.Parallel()
	in, decision := bobsAlert()
	in.Identity.Accessor, in.Identity.Entity.ID = "x; rm -rf /", "$(reboot)"
	if e := Enriched(in, decision, ""); strings.Contains(e.Do, "rm -rf") || strings.Contains(e.Do, "reboot") || !strings.Contains(e.Do, "block 10.0.0.7") {
		t.Error(e.Do)
	}
}

// Each event that wakes somebody says what to do.
func TestEveryKindSaysWhatToDo(t *testing.T) {
	t.Parallel()
	in, decision := bobsAlert()
	n := &incident.Incident{Alerts: 1}
	for _, e := range []Event{
		Lost(Gap{File: "x", Reason: "gone", Bytes: 1}, "b"), Dropped(1, 2, alert.Key{}), StoreBegins("The store is empty.", "s", 1, time.Unix(0, 0)),
		ForeignSource(in, decision, Foreign{Lines: 1}), NoSources("prod", time.Unix(0, 0)), OtherManager(in.Alert, "plan-1", "prod"),
		Misuse(n, DaemonsToken, nil), Misuse(n, SamePolicyToken, in.Alert), Misuse(n, SealersToken, in.Alert),
	} {
		if e.Why == "" || e.Do == "" || !strings.Contains(e.Sentence, "Next: ") || len(e.Sentence) > 700 {
			t.Errorf("%s: %s", e.Kind, e.Sentence)
		}
	}
}

// A machine cannot be asked, and to stop it stops an application.
func TestWhomToAskAboutAMachine(t *testing.T) {
	t.Parallel()
	in, decision := bobsAlert()
	in.Identity.Entity.Aliases[0].MountType = "kubernetes"
	if e := Enriched(in, decision, ""); !strings.Contains(e.Do, "ask the team that owns bob. If nobody there answers") {
		t.Error(e.Do)
	}
	in.Identity.Token.Type = "batch"
	if e := Enriched(in, decision, ""); !strings.Contains(e.Do, "This stops the real bob, too") {
		t.Error(e.Do)
	}
}
