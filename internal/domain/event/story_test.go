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
	"custom-vault/test/golden"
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
	g := golden.New(t)
	refuted := &escalation.Evidence{Claim: escalation.Claim{Rule: "100617", Times: 10}, Counted: 3}
	for name, c := range map[string]struct {
		alert  int
		action escalation.Action
		wanted escalation.Action
		grave  int
		change func(*escalation.Input)
		want   int
	}{
		"ordinary":         {3, escalation.Record, escalation.Record, 3, nil, 3},
		"notable":          {7, escalation.Record, escalation.Record, 7, nil, 7},
		"an incident":      {12, escalation.Notify, escalation.Notify, 12, nil, 12},
		"found by a rule":  {3, escalation.Notify, escalation.Notify, 13, nil, 13},
		"watched":          {3, escalation.Watch, escalation.Watch, 11, nil, 5},
		"an act held back": {10, escalation.Notify, escalation.Seal, 10, nil, 12},
		"a response":       {14, escalation.Seal, escalation.Seal, 14, nil, 15},
		"refuted":          {14, escalation.Watch, escalation.Seal, 14, func(in *escalation.Input) { in.Evidence = refuted }, 5},
		"a declared job": {14, escalation.Record, escalation.Record, 14,
			func(in *escalation.Input) { in.Declared = declared.Known{Job: "nightly"} }, 3},
		"a routine":        {12, escalation.Watch, escalation.Watch, 12, func(in *escalation.Input) { in.Seen.Baseline.Routine = true }, 5},
		"a grave routine":  {14, escalation.Watch, escalation.Watch, 14, func(in *escalation.Input) { in.Seen.Baseline.Routine = true }, 14},
		"a local rule, 16": {16, escalation.Notify, escalation.Notify, 16, nil, 15},
	} {
		in, decision := bobsAlert()
		in.Alert.Rule.Level = c.alert
		if c.change != nil {
			c.change(&in)
		}
		decision.Action, decision.Wanted, decision.Severity, decision.Held = c.action, c.wanted, c.grave, nil
		e := Enriched(in, decision, "")
		g.Add(name, e.Sentence)
		if e.Level != c.want || (e.Level >= 8) != (e.Do != "") {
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
		if e := Enriched(in, decision, ""); e.Do != textOf(noAction) {
			t.Errorf("%s: %s", name, e.Sentence)
		}
		decision.Besides = []string{"the token acts in two networks"}
		decision.Reasons = decision.Besides
		e := Enriched(in, decision, "")
		if e.Level != 14 || !strings.HasPrefix(e.Why, decision.Besides[0]) || !strings.HasPrefix(e.Sentence, "bob") ||
			actionsOf(e) != "revoke seal" {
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
	if len(e.Sentence) > maxSentence || !strings.HasPrefix(e.Sentence, "bob ") ||
		!strings.Contains(e.Sentence, "vault token revoke -accessor abc") {
		t.Errorf("%d bytes: %s", len(e.Sentence), e.Sentence)
	}
}

func TestHowMuchWasDoneAndWhere(t *testing.T) {
	t.Parallel()
	g := golden.New(t)
	record := &alert.Record{Path: "secret/a"}
	for name, l := range map[string]observe.Lately{
		"one request": {Requests: 1, Paths: 1, Latest: []string{"secret/a"}},
		"one path":    {Requests: 10, Paths: 1, Latest: []string{"secret/a"}, Denied: 2, Logins: 1},
		"many paths":  {Requests: 9, Paths: 7, Latest: []string{"a", "b", "c", "d", "e"}, Failed: 1},
		"at least":    {Denied: 5, AtLeast: true},
	} {
		g.Add(name, extentText(l, record))
	}
}

// Whoever forges a record must not write a command for its reader.
func TestNoCommandHasAStrangersWords(t *testing.T) {
	t.Parallel()
	in, decision := bobsAlert()
	in.Identity.Accessor, in.Identity.Entity.ID = "x; rm -rf /", "$(reboot)"
	if e := Enriched(in, decision, ""); strings.Contains(e.Do, "rm -rf") || strings.Contains(e.Do, "reboot") || actionsOf(e) != "block seal" {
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
		if e.Why == "" || e.Do == "" || !strings.Contains(e.Sentence, e.Do) || len(e.Sentence) > 700 {
			t.Errorf("%s: %s", e.Kind, e.Sentence)
		}
	}
}

// A machine cannot be asked, and to stop it stops an application.
func TestWhomToAskAboutAMachine(t *testing.T) {
	t.Parallel()
	g := golden.New(t)
	in, decision := bobsAlert()
	in.Identity.Entity.Aliases[0].MountType = "kubernetes"
	for tokenType, want := range map[string]string{"service": "revoke seal", "batch": "disable seal"} {
		in.Identity.Token.Type = tokenType
		e := Enriched(in, decision, "")
		g.Add(tokenType, e.Do)
		if got := actionsOf(e); got != want {
			t.Errorf("%s: steps %q, want %q", tokenType, got, want)
		}
	}
}
