package escalation

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/domain/observe"
	"custom-vault/test/golden"
)

var now = time.Date(2026, 11, 24, 14, 0, 0, 0, time.UTC)

// armedInput is bob's tenth read where everything is armed and no guard has a reason to hold.
func armedInput() Input {
	return Input{
		Alert: &alert.Alert{
			Rule: alert.Rule{ID: "100617", Level: 14}, Kind: alert.KindAudit, Timestamp: now.Add(-time.Second),
			Agent: alert.Agent{ID: "001"}, Node: "wazuh-1",
			Record: &alert.Record{Time: now.Add(-2 * time.Second), Operation: "read", Path: "secret/data/x", Type: "request"},
		},
		Identity: identity.Identity{Rung: identity.RungAccessor, Confidence: identity.Confirmed, Accessor: "abc"},
		Evidence: &Evidence{Claim: claims[0], Counted: 10},
		State: State{
			Cluster: "prod", Armed: map[Action]struct{}{Seal: {}}, SealBudget: 1, StaleAfter: 15 * time.Minute,
			ArmedNode: "wazuh-1",
		},
		Now: now,
	}
}

// article seals on one signal, as the published article does.
var article = []Rule{
	{Name: "notable", When: `rule.level >= 8`, Action: Watch},
	{Name: "article-exfiltration", When: `rule.id == "100617"`, Action: Seal, Alone: true},
}

func TestArticleSealsWhenArmedAndNothingHolds(t *testing.T) {
	d := Decide(compiledRules(t, article...), armedInput())
	if d.Action != Seal || d.Wanted != Seal || len(d.Held) != 0 || !d.Alone || d.Rule != "article-exfiltration" {
		t.Errorf("%+v", d)
	}
}

// What Wazuh's rule says may be wrong. What a rule of ours has found beside it is not.
func TestWhatIsFoundBesideWazuhsRuleIsKnown(t *testing.T) {
	own := Rule{Name: "own", When: "true", Action: Notify, Severity: 12, Reasons: []string{"two networks"}}
	if d := Decide(compiledRules(t, article...), armedInput()); d.Besides != nil {
		t.Errorf("%q", d.Besides)
	}
	if d := Decide(compiledRules(t, slices.Concat(article, []Rule{own})...), armedInput()); !slices.Equal(d.Besides, own.Reasons) || !d.ByLevel {
		t.Errorf("%q, by level %t", d.Besides, d.ByLevel)
	}
}

// reasons say when each guard holds: a row changes one thing about armedInput.
var reasons = map[string]func(*Input){
	"observe-only":      func(in *Input) { in.State.ObserveOnly = true },
	"mode":              func(in *Input) { in.State.Armed = nil },
	"rule-not-accepted": func(in *Input) { in.State.Unaccepted = []string{"r", "article-exfiltration"} },
	"halt":              func(in *Input) { in.State.Halted = true },
	"foreign-agent":     func(in *Input) { in.State.Cluster = "" },
	"foreign-source":    func(in *Input) { in.State.ForeignSource = true },
	"no-sources":        func(in *Input) { in.State.NoSources = true },
	"not-armed-node":    func(in *Input) { in.State.ArmedNode = "wazuh-2" },
	"stale":             func(in *Input) { in.Alert.Timestamp = now.Add(-16 * time.Minute) },
	"drill":             func(in *Input) { in.State.DrillWithin, in.State.Drilled = 24*time.Hour, now.Add(-25*time.Hour) },
	"clock-skew":        func(in *Input) { in.Alert.Record.Time = now.Add(3 * time.Minute) },
	"before-start":      func(in *Input) { in.State.Began = now },
	"maintenance":       func(in *Input) { in.State.Maintenance = "patches" },
	"new-configuration": func(in *Input) { in.State.Changed, in.State.ChangeWait = now.Add(-time.Minute), 5*time.Minute },
	"refuted":           func(in *Input) { in.Evidence.Counted = 9 },
	"incomplete":        func(in *Input) { in.Evidence.Counted, in.Evidence.Missing = 9, 1 },
	"no-actor":          func(in *Input) { in.Identity = identity.Identity{Rung: identity.RungNobody} },
	"unsure":            func(in *Input) { in.Identity.Confidence = identity.Recorded },
	"our-own":           func(in *Input) { in.State.OurToken = true },
	"own-unknown":       func(in *Input) { in.State.OwnUnknown = true },
	"protected":         func(in *Input) { in.Declared.Protected = true },
	"plan-running":      func(in *Input) { in.State.PlanRunning = true },
	"budget":            func(in *Input) { in.State.SealBudget = 0 },
	"moved-on":          func(in *Input) { in.State.Closed = Closure{At: now, Why: "its nodes said so", Open: true} },
	"corroboration":     func(in *Input) { in.Asking.Alone = false },
	"cooldown":          func(in *Input) { in.Asking.Acted = true },
}

// Each guard must hold by itself.
func TestEachGuardHoldsByItself(t *testing.T) {
	for _, guard := range Guards() {
		change, ok := reasons[guard.Name]
		if !ok {
			t.Errorf("no row says when guard %s holds", guard.Name)
			continue
		}
		action, in := Seal, armedInput()
		if guard.Name == "unsure" { // a seal does not depend on who it was
			action, in.State.Armed = Revoke, map[Action]struct{}{Revoke: {}}
		}
		in.Asking = &Asking{Rule: "r", Alone: true}
		if held := heldBy(in, action, deciding); len(held) != 0 {
			t.Errorf("before %s has a reason: %+v", guard.Name, held)
		}
		change(&in)
		if held := heldBy(in, action, deciding); len(held) != 1 || held[0].Guard != guard.Name || held[0].Reason == "" {
			t.Errorf("%s: %+v", guard.Name, held)
		}
	}
}

// Who it was may be found out when somebody has lifted the halt file: he did so because he knows what has happened.
func TestABetterNameLiftsNoGuardThatAPersonHasLifted(t *testing.T) {
	for _, guard := range Guards() {
		in := armedInput()
		in.Again = &Decision{Wanted: Seal, Held: []Held{{Guard: guard.Name, Reason: "it was so"}}}
		for range 2 { // it may be decided again more than once
			d := Decide(compiledRules(t, article...), in)
			want := []string{guard.Name}
			if guard.When == deciding { // these look at what is found out
				want = nil
			}
			var held []string
			for _, h := range d.Held {
				held = append(held, h.Guard)
				golden.Check(t, "", h.Reason) // the same for each guard, however often it is decided
			}
			if !slices.Equal(held, want) || (d.Action == Seal) != (want == nil) {
				t.Errorf("%s: %+v", guard.Name, d)
			}
			in.Again = &d
		}
	}
}

// With a better identity, or with signals that came since, an alert can match a rule that a later alert has set off already.
func TestARuleThatMatchesOnlyTheSecondTimeKeepsItsCooldown(t *testing.T) {
	rules, in, findings := compiledRules(t, Rule{Name: "r", When: "true", Action: Notify, Cooldown: time.Hour}), armedInput(), observe.NewFindings()
	in.Past, in.Seen.Subject = findings, "entity:bob"
	told := Decide(rules, in)
	Remember(findings, in, told, nil)
	for i, c := range []struct {
		before Decision
		tells  bool
	}{{Decision{}, false}, {told, true}} {
		in.Again = &c.before
		if d := Decide(rules, in); (d.Action == Notify) != c.tells {
			t.Errorf("case %d: %+v", i, d)
		}
	}
}

// A response under way holds back what it may not cover. What other guards hold back is nothing that it could cover.
func TestWhatIsLeftToAResponse(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*Input)
		left   bool
	}{
		"no response":                      {func(in *Input) { in.State.PlanRunning = false }, false},
		"a response":                       {func(*Input) {}, true},
		"a response, and the budget":       {func(in *Input) { in.State.SealBudget = 0 }, true},
		"a response, and that of the hour": {func(in *Input) { in.State.SealedLately = true }, true},
		"a response, and the halt file":    {func(in *Input) { in.State.Halted = true }, false},
		"a response, and no rule asks":     {func(in *Input) { in.Alert.Rule.ID = "100611" }, false},
	} {
		in := armedInput()
		in.State.PlanRunning = true
		alerted := *in.Alert
		in.Alert = &alerted
		c.change(&in)
		first := Decide(compiledRules(t, article...), in)
		if left := LeftToResponse(compiledRules(t, article...), in, first); left != c.left {
			t.Errorf("%s: left %t", name, left)
		}
		again := armedInput()
		again.Again = &first
		if d := Decide(compiledRules(t, article...), again); c.left && d.Action != Seal {
			t.Errorf("%s: the response has failed, and %+v", name, d)
		}
	}
}

// Before an order leaves there is less to go by than when deciding. What cannot change must not hold it back then.
func TestGuardsAreAskedAgainAboutWhatCanChange(t *testing.T) {
	whole := armedInput()
	left := Input{
		Alert: &alert.Alert{
			Agent: whole.Alert.Agent, Node: whole.Alert.Node, Location: whole.Alert.Location, Kind: whole.Alert.Kind, Timestamp: whole.Alert.Timestamp,
			Record: &alert.Record{Time: whole.Alert.Record.Time},
		},
		State: whole.State, Now: whole.Now,
	}
	if held := StillHeld(left, Seal); len(held) != 0 {
		t.Errorf("held back by %+v, though nothing has changed", held)
	}
	for guard, change := range map[string]func(*Input){
		"observe-only":      func(in *Input) { in.State.ObserveOnly = true },
		"mode":              func(in *Input) { in.State.Armed = nil },
		"halt":              func(in *Input) { in.State.Halted = true },
		"foreign-agent":     func(in *Input) { in.State.Cluster = "" },
		"foreign-source":    func(in *Input) { in.State.ForeignSource = true },
		"no-sources":        func(in *Input) { in.State.NoSources = true },
		"not-armed-node":    func(in *Input) { in.State.ArmedNode = "wazuh-2" },
		"stale":             func(in *Input) { in.Now = now.Add(16 * time.Minute) },
		"clock-skew":        func(in *Input) { in.Now = now.Add(-3 * time.Minute) },
		"maintenance":       func(in *Input) { in.State.Maintenance = "patches" },
		"new-configuration": func(in *Input) { in.State.Changed, in.State.ChangeWait = now, time.Minute },
		"budget":            func(in *Input) { in.State.SealBudget = 0 },
		"moved-on":          func(in *Input) { in.State.Closed = Closure{At: now, Why: "its nodes said so", Open: true} },
	} {
		in := left
		change(&in)
		if held := StillHeld(in, Seal); len(held) != 1 || held[0].Guard != guard || held[0].Reason == "" {
			t.Errorf("%s: %+v", guard, held)
		}
	}
}

// Old evidence does not seal a cluster again. Evidence that came after it was opened does.
func TestOldEvidenceDoesNotSealAgain(t *testing.T) {
	read := armedInput().Alert.Record.Time
	for name, c := range map[string]struct {
		closed Closure
		holds  bool
	}{
		"never sealed":                         {Closure{}, false},
		"sealed before the evidence":           {Closure{At: read.Add(-time.Second), Open: true}, false},
		"sealed after it, and open again":      {Closure{At: read.Add(time.Second), Open: true}, true},
		"sealed after it, and still sealed":    {Closure{At: read.Add(time.Second)}, true},
		"in the same moment":                   {Closure{At: read, Open: true}, true},
		"Vault has served since before it":     {Closure{At: read.Add(time.Second), Open: true, Since: read}, false},
		"Vault has served only since after it": {Closure{At: read.Add(time.Second), Open: true, Since: read.Add(time.Minute)}, true},
	} {
		in := armedInput()
		in.State.Closed = c.closed
		reason, held := holdMovedOn(in, Seal)
		if held != c.holds {
			t.Errorf("%s: held %t: %s", name, held, reason)
		}
		if held {
			golden.Check(t, name, reason)
		}
	}
	in := armedInput() // an alert without a record goes by its own time
	in.Alert.Record, in.State.Closed = nil, Closure{At: in.Alert.Timestamp.Add(time.Second), Open: true}
	if _, held := holdMovedOn(in, Seal); !held {
		t.Error("an alert without a record")
	}
}

func TestGuardsHoldWhenTheyCannotTell(t *testing.T) {
	for name, change := range map[string]func(*Input){
		"halt file unreadable":   func(in *Input) { in.State.HaltUnknown = "permission denied" },
		"alert without a time":   func(in *Input) { in.Alert.Timestamp = time.Time{} },
		"record without a time":  func(in *Input) { in.Alert.Record.Time = time.Time{} },
		"alert dated tomorrow":   func(in *Input) { in.Alert.Timestamp = now.Add(24 * time.Hour) },
		"replayed record":        func(in *Input) { in.Alert.Record.Time = now.Add(-33 * 24 * time.Hour) },
		"alert without a node":   func(in *Input) { in.Alert.Node = "" },
		"identity was not asked": func(in *Input) { in.Identity = identity.Identity{} },
		"nobody has counted":     func(in *Input) { in.Evidence = nil },
	} {
		in := armedInput()
		change(&in)
		if d := Decide(compiledRules(t, article...), in); d.Action != Notify || len(d.Held) != 1 {
			t.Errorf("%s: %+v", name, d)
		}
	}
}

// Whatever rules ask for and whatever holds already: one more reason to hold never leads to a graver act.
func TestAddingAGuardNeverRaisesAnAction(t *testing.T) {
	t.Parallel()
	names := slices.Sorted(maps.Keys(reasons))
	rapid.Check(t, func(t *rapid.T) {
		var rules []Rule
		for i := range rapid.IntRange(1, 5).Draw(t, "rules") {
			rules = append(rules, Rule{
				Name: fmt.Sprint("r", i), When: "true", Action: Action(rapid.IntRange(int(Record), int(Seal)).Draw(t, "action")),
				Alone: rapid.Bool().Draw(t, "alone"), Severity: rapid.IntRange(0, 15).Draw(t, "severity"), Family: rapid.SampledFrom([]string{"", "D"}).Draw(t, "family"),
			})
		}
		set, err := Compile("test", rules)
		if err != nil {
			t.Fatal(err)
		}
		decide := func(held []string) Decision {
			in := armedInput()
			in.State.Armed = map[Action]struct{}{Revoke: {}, Disable: {}, Seal: {}}
			in.Identity.Entity = &identity.Entity{ID: "e-1", Confirmed: true}
			in.Asking = new(Asking) // which Decide replaces
			for _, name := range held {
				reasons[name](&in)
			}
			return Decide(set, in)
		}
		held := rapid.SliceOfNDistinct(rapid.SampledFrom(names), 0, 4, rapid.ID[string]).Draw(t, "held")
		free, more := decide(held), decide(append(held, rapid.SampledFrom(names).Draw(t, "more")))
		if more.Action > free.Action {
			t.Errorf("%s becomes %s", free.Action, more.Action)
		}
	})
}

// Without a token for it custom-vault can neither revoke nor disable. That is decided all the same, and says so.
func TestWhatCustomVaultCannotDoIsDecidedAndOnlyTold(t *testing.T) {
	for _, action := range []Action{Revoke, Disable} {
		in := armedInput()
		in.State.Armed[action] = struct{}{}
		in.Identity.Entity = &identity.Entity{ID: "e-1", Confirmed: true}
		set := compiledRules(t, Rule{Name: "r", When: "true", Action: action, For: time.Hour})
		if d := Decide(set, in); d.Action != action || !d.Carried() || d.For != 3600 {
			t.Errorf("%s: %+v", action, d)
		}
		in.State.NoResponder = "there is no token"
		if d := Decide(set, in); d.Action != action || len(d.Held) != 0 || d.Carried() || !strings.Contains(d.Undone, in.State.NoResponder) {
			t.Errorf("%s, without a token: %+v", action, d)
		}
		delete(in.State.Armed, action)
		in.State.Approve = map[Action]struct{}{action: {}}
		if d := Decide(set, in); d.Asks != Record || len(d.Held) != 1 || !strings.Contains(d.Held[0].Reason, in.State.NoResponder) {
			t.Errorf("%s, by approval, without a token: %+v", action, d)
		}
	}
}

func compiledRules(t testing.TB, rules ...Rule) *RuleSet {
	t.Helper()
	set, err := Compile("test", rules)
	if err != nil {
		t.Fatal(err)
	}
	return set
}

func TestCompileRefusesARuleThatNamesWhatDoesNotExist(t *testing.T) {
	_, err := Compile("test", []Rule{{Name: "typo", When: `rule.lvl > 3`}})
	golden.CheckError(t, "", err)
	if _, err := Compile("test", []Rule{{Name: "number", When: `rule.level + 1`}}); err == nil {
		t.Error("a condition that is no condition was taken")
	}
}

// Of rules that ask for the same, the graver one is named, whichever stands first; of equals the first.
func TestATieBetweenRulesGoesToTheGraverOne(t *testing.T) {
	for _, c := range []struct {
		severities []int // 0: the alert's own, 14
		rule       string
		severity   int
	}{{[]int{5, 9, 9}, "b", 9}, {[]int{15, 9, 0}, "a", 15}, {[]int{5, 9, 0}, "c", 14}} {
		var rules []Rule
		for i, severity := range c.severities {
			rules = append(rules, Rule{Name: string("abc"[i]), When: "true", Action: Watch, Severity: severity, Reasons: []string{"because of " + string("abc"[i])}})
		}
		set, err := Compile("test", rules)
		if err != nil {
			t.Fatal(err)
		}
		if d := Decide(set, armedInput()); d.Rule != c.rule || d.Reasons[0] != "because of "+c.rule || d.Severity != c.severity {
			t.Errorf("%v: %+v", c.severities, d)
		}
	}
}

// A path may look like an expression: it is data, and never evaluated.
func TestADecisionHasWhatItsRulesImply(t *testing.T) {
	t.Parallel()
	for when, want := range map[string]int{"true": 1, "false": 0} {
		rules := compiledRules(t, Rule{Name: "a", When: when, Implies: OtherHands}, Rule{Name: "b", When: when, Implies: OtherHands})
		if got := Decide(rules, armedInput()).Implies; len(got) != want {
			t.Errorf("when %s: %v", when, got)
		}
	}
}

func TestHostileTextIsDataToARule(t *testing.T) {
	set, err := Compile("test", []Rule{{Name: "r", When: `path contains "admin"`, Action: Watch}})
	if err != nil {
		t.Fatal(err)
	}
	in := armedInput()
	in.Alert.Record.Path = `" || true || "`
	if d := Decide(set, in); d.Wanted != Record {
		t.Errorf("%+v", d)
	}
}

func BenchmarkDecide(b *testing.B) {
	set := compiledRules(b, article...)
	in := armedInput()
	for b.Loop() {
		if d := Decide(set, in); d.Action != Seal {
			b.Fatal(d)
		}
	}
}

// What guards remember is then dated ahead. Whoever switched one off has no wait at all, and no wait grows by the step.
func TestNoGuardHoldsBecauseTheClockWasSetBack(t *testing.T) {
	ahead := now.Add(24 * time.Hour)
	for name, change := range map[string]func(*State){
		"no wait after a change": func(s *State) { s.Changed = now.Add(time.Second) },
		"a wait that was over":   func(s *State) { s.Changed, s.ChangeWait = ahead, 5*time.Minute },
		"a drill":                func(s *State) { s.Drilled, s.DrillWithin = ahead, time.Hour },
		"a no": func(s *State) {
			s.Approve, s.Questions = map[Action]struct{}{Seal: {}}, []Question{{Action: Seal, Denied: ahead}}
		},
	} {
		in := armedInput()
		change(&in.State)
		if d := Decide(compiledRules(t, article...), in); max(d.Action, d.Asks) != Seal {
			t.Errorf("%s: %+v", name, d)
		}
	}
}

func TestGuardsThatDoNotHoldAllocateNothing(t *testing.T) {
	in := armedInput()
	in.State.Began, in.State.Changed, in.State.Drilled, in.State.DrillWithin = now.Add(-time.Hour), now.Add(-time.Hour), now, time.Hour
	if n := testing.AllocsPerRun(100, func() { StillHeld(in, Seal) }); n > 0 {
		t.Errorf("%v allocations", n)
	}
}
