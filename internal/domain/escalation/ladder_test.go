package escalation

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/declared"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/domain/observe"
	"custom-vault/test/golden"
)

func everythingArmed() Input {
	in := armedInput()
	for action := Revoke; action <= Seal; action++ {
		in.State.Armed[action] = struct{}{}
	}
	in.Seen.Subject = "entity:bob"
	in.Identity.Entity = &identity.Entity{ID: "bob", Confirmed: true}
	return in
}

// What is held back does not stop what is not: the next lower act that is asked for is taken.
func TestTheHighestActIsTakenThatGuardsAllow(t *testing.T) {
	t.Parallel()
	set := compiledRules(t,
		Rule{Name: "seals", When: "true", Action: Seal, Alone: true, Severity: 15, Reasons: []string{"sealing"}},
		Rule{Name: "disables", When: "true", Action: Disable, Severity: 14},
		Rule{Name: "revokes", When: "true", Action: Revoke, Severity: 13, Reasons: []string{"revoking"}},
	)
	in := everythingArmed()
	in.State.SealBudget = 0
	delete(in.State.Armed, Disable)
	d := Decide(set, in)
	if d.Action != Revoke || d.By != "revokes" || d.Wanted != Seal || d.Rule != "seals" || !slices.Equal(d.Reasons, []string{"sealing", "revoking"}) {
		t.Errorf("%+v", d)
	}
	if len(d.Held) != 1 || d.Held[0].Guard != "budget" {
		t.Errorf("held: %+v", d.Held)
	}
	if next, ok := d.Next(); !ok || next.Action != Disable || next.Held[0].Guard != "mode" {
		t.Errorf("next: %+v", next)
	}
}

func TestTheNextRungIsAlwaysNamed(t *testing.T) {
	t.Parallel()
	for action := Record; action <= Seal; action++ {
		d := Decide(compiledRules(t, Rule{Name: "r", When: "true", Action: action, Alone: true}), everythingArmed())
		next, ok := d.Next()
		if d.Action != action || ok != (action < Seal) || ok && next.Action != action+1 {
			t.Errorf("%s: %+v, next %+v", action, d, next)
		}
		if ok {
			golden.Check(t, "", next.Held[0].Reason)
		}
	}
}

// remembering is a past with findings of its own.
func remembering(in Input, found ...observe.Signal) Input {
	findings := observe.NewFindings()
	for _, signal := range found {
		subject := in.Seen.Subject
		if !signal.Same {
			subject = "somebody else"
		}
		findings.Keep(in.State.Cluster, subject, EvidenceTime(in.Alert).Add(-signal.Age), []observe.Signal{signal}, nil)
	}
	in.Past = findings
	return in
}

// detected makes the alert one of the pack's rules for a row.
func detected(in Input, group string, level int) Input {
	a := *in.Alert
	a.Rule = alert.Rule{ID: "100700", Level: level, Groups: []string{"vault", "vault_" + group}}
	in.Alert = &a
	return in
}

// Two signals justify what neither does alone; whichever comes last.
func TestRulesSeeWhatOthersHaveFound(t *testing.T) {
	t.Parallel()
	set := compiledRules(t,
		Rule{Name: "pair", When: `any(signals, .row == "A1") and any(signals, .family == "F")`, Action: Revoke, Reasons: []string{"{len(signals)} signals, weight {weight}"}},
		Rule{Name: "stranger", When: `address startsWith "203."`, Family: "F", Severity: 9, Action: Watch},
	)
	quiet, a1 := everythingArmed(), observe.Signal{Rule: "100700", Row: "A1", Family: "A", Severity: 14, Same: true, Age: time.Hour}
	quiet.Alert.Rule.ID = "100611"
	if d := Decide(set, remembering(quiet, a1)); d.Action != Record {
		t.Errorf("an ordinary request after it: %+v", d)
	}
	from := quiet
	record := *from.Alert.Record
	record.RemoteAddress = "203.0.113.7"
	from.Alert = &alert.Alert{Rule: alert.Rule{ID: "100611", Level: 3}, Kind: alert.KindAudit, Timestamp: quiet.Alert.Timestamp, Node: quiet.Alert.Node, Agent: quiet.Alert.Agent, Record: &record}
	if d := Decide(set, remembering(from, a1)); d.Action != Revoke || d.Reasons[0] != "2 signals, weight 23" {
		t.Errorf("the second of two: %+v", d)
	}
	if d := Decide(set, from); d.Action != Watch {
		t.Errorf("alone: %+v", d)
	}
	a1.Same = false
	if d := Decide(set, remembering(from, a1)); d.Action != Watch {
		t.Errorf("somebody else's: %+v", d)
	}
	other := detected(from, "a1", 14)
	if d := Decide(set, other); d.Action != Revoke {
		t.Errorf("one alert that shows both: %+v", d)
	}
}

// A backup reads everything and a ceremony makes a root token: neither may add up with what comes next.
func TestWhatIsDeclaredLeavesNoSignal(t *testing.T) {
	t.Parallel()
	set := compiledRules(t, Rule{Name: "r", When: "true", Family: "D", Severity: 11, Action: Watch})
	for name, c := range map[string]struct {
		known declared.Known
		found int
	}{
		"nothing": {declared.Known{}, 2}, "a job": {declared.Known{Job: "nightly"}, 0}, "a ceremony": {declared.Known{Ceremony: true}, 0},
		"a job that strays": {declared.Known{Strayed: true}, 2}, "a responder": {declared.Known{Responder: true}, 2},
	} {
		in := detected(everythingArmed(), "b1", 12)
		in.Declared = c.known
		if d := Decide(set, in); len(d.Found) != c.found || d.Action != Watch {
			t.Errorf("%s: %+v", name, d)
		}
	}
}

func TestOnlyTwoIndependentSignalsSeal(t *testing.T) {
	t.Parallel()
	set := compiledRules(t, Rule{Name: "pair", When: `any(around, .row == "A1") and any(around, .row == "B2")`, Action: Seal})
	root := detected(everythingArmed(), "b2", 14)
	root.Identity.Reach = &identity.Reach{Powers: []string{identity.PowerRoot}}
	a1 := observe.Signal{Rule: "100700", Row: "A1", Family: "A", Severity: 14, Same: true, Done: true, Channels: []string{"agent:001"}}
	if d := Decide(set, remembering(root, a1)); d.Action != Seal {
		t.Fatalf("it does not seal: %+v", d)
	}
	for name, change := range map[string]func(in *Input, s *observe.Signal){
		"known by one agent only": func(in *Input, _ *observe.Signal) { in.Identity.Reach = nil },
		"it was refused":          func(_ *Input, s *observe.Signal) { s.Done = false },
		"anybody could do it":     func(_ *Input, s *observe.Signal) { s.Anonymous = true },
		"it is slight":            func(_ *Input, s *observe.Signal) { s.Severity = 11 },
		"of the same family":      func(_ *Input, s *observe.Signal) { s.Family = "B" },
	} {
		in, s := root, a1
		change(&in, &s)
		if d := Decide(set, remembering(in, s)); d.Action != Notify || len(d.Held) != 1 || d.Held[0].Guard != "corroboration" {
			t.Errorf("%s: %+v", name, d)
		}
	}
}

// rememberAs remembers a decision, and what has become of its acts.
func rememberAs(fate observe.Fate, findings *observe.Findings, in Input, d Decision) {
	Remember(findings, in, d, map[Action]string{Revoke: "revoke", Disable: "disable", Seal: "seal"})
	for _, goal := range findings.OpenGoals() {
		findings.Settle(goal, fate)
	}
}

// A rule that has spoken is silent for a while; what it would do is done all the same, but once.
func TestARuleRestsWithinItsCooldown(t *testing.T) {
	t.Parallel()
	set := compiledRules(t, Rule{Name: "tells", When: "true", Action: Notify, Cooldown: 10 * time.Minute},
		Rule{Name: "revokes", When: "true", Action: Revoke, Cooldown: 10 * time.Minute})
	findings := observe.NewFindings()
	decide := func(after time.Duration, armed bool) Decision {
		in := everythingArmed()
		if !armed {
			in.State.Armed = nil
		}
		record := *in.Alert.Record
		record.Time = record.Time.Add(after)
		in.Alert.Record, in.Past = &record, findings
		in.Now, in.Alert.Timestamp = in.Now.Add(after), in.Alert.Timestamp.Add(after)
		d := Decide(set, in)
		rememberAs(observe.Met, findings, in, d)
		return d
	}
	for i, step := range []struct {
		after  time.Duration
		armed  bool
		action Action
		wanted Action
	}{
		{0, false, Notify, Revoke},
		{time.Minute, false, Record, Record}, // said already
		{2 * time.Minute, true, Revoke, Revoke},
		{3 * time.Minute, true, Record, Record}, // done already
		{13 * time.Minute, true, Revoke, Revoke},
	} {
		if d := decide(step.after, step.armed); d.Action != step.action || d.Wanted != step.wanted {
			t.Errorf("step %d: %+v", i, d)
		}
	}
}

// After a seal people have time to look, until they unseal. A seal that failed gives them none.
func TestOnlyASealThatLastsLetsItsRuleRest(t *testing.T) {
	t.Parallel()
	set := compiledRules(t, Rule{Name: "seals", When: "true", Action: Seal, Alone: true, Cooldown: time.Hour})
	first, in := everythingArmed(), everythingArmed()
	record := *in.Alert.Record
	record.Time = record.Time.Add(time.Second)
	in.Alert.Record = &record
	sealed := Closure{At: record.Time.Add(-time.Millisecond)}
	opened := sealed
	opened.Open = true
	for name, c := range map[string]struct {
		fate   observe.Fate
		closed Closure
		acts   bool
		left   bool
	}{
		"under way":                       {observe.Open, Closure{}, false, true},
		"sealed":                          {observe.Met, sealed, false, false},
		"sealed, and unsealed since":      {observe.Met, opened, true, false},
		"the same, and sealed once more":  {observe.Open, opened, false, true},
		"failed":                          {observe.Void, Closure{}, true, false},
		"sealed in part":                  {observe.Partly, Closure{}, true, false},
		"failed, and sealed a day before": {observe.Void, Closure{At: sealed.At.Add(-24 * time.Hour)}, true, false},
	} {
		findings := observe.NewFindings()
		rememberAs(c.fate, findings, first, Decide(set, first))
		in.Past, in.State.PlanRunning, in.State.Closed = findings, c.fate == observe.Open, c.closed
		d := Decide(set, in)
		if left := LeftToResponse(set, in, d); (d.Action == Seal) != c.acts || left != c.left {
			t.Errorf("%s: left to the response %t, %+v", name, left, d)
		}
	}
}

// Whose token it is Vault has to say, before anybody is harmed by mistake. A seal goes on whatever Vault says.
func TestOnlyWhoIsConfirmedIsRevokedOrDisabled(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		who   identity.Identity
		holds map[Action]bool
	}{
		"by the record":     {identity.Identity{Rung: identity.RungRecord, Confidence: identity.Recorded}, map[Action]bool{Revoke: true, Disable: true}},
		"a batch token":     {identity.Identity{Rung: identity.RungEntity, Confidence: identity.Confirmed, Entity: &identity.Entity{Confirmed: true}}, map[Action]bool{}},
		"without an entity": {identity.Identity{Rung: identity.RungHash, Confidence: identity.Confirmed}, map[Action]bool{Disable: true}},
	} {
		for action := Revoke; action <= Seal; action++ {
			in := everythingArmed()
			in.Identity = c.who
			d := Decide(compiledRules(t, Rule{Name: "r", When: "true", Action: action, Alone: true}), in)
			if held := len(d.Held) == 1 && d.Held[0].Guard == "unsure"; held != c.holds[action] || held == (d.Action == action || action == Revoke && d.Action == Disable) {
				t.Errorf("%s, %s: %+v", name, action, d)
			}
		}
	}
}

// Whoever has a token that nobody can revoke is stopped by his entity.
func TestAnEntityIsDisabledWhoseTokenCannotBeRevoked(t *testing.T) {
	t.Parallel()
	entity := &identity.Entity{ID: "e-1", Confirmed: true}
	for name, c := range map[string]struct {
		who  identity.Identity
		want Action
	}{
		"a token":              {identity.Identity{Rung: identity.RungAccessor, Accessor: "a", Entity: entity}, Revoke},
		"a batch token":        {identity.Identity{Rung: identity.RungEntity, Entity: entity}, Disable},
		"a JWT":                {identity.Identity{Rung: identity.RungEntity, Entity: entity, JWT: new(identity.JWT)}, Disable},
		"a hash":               {identity.Identity{Rung: identity.RungHash, Entity: entity, AccessorHash: "hmac-sha256:0"}, Revoke},
		"an unknown hash":      {identity.Identity{Rung: identity.RungEntity, Entity: entity, AccessorHash: "hmac-sha256:0"}, Notify},
		"a batch without one":  {identity.Identity{Rung: identity.RungRecord}, Notify},
		"one that nobody says": {identity.Identity{Rung: identity.RungRecord, Entity: &identity.Entity{ID: "e-1"}}, Notify},
	} {
		in := everythingArmed()
		in.Identity = c.who
		in.Identity.Confidence = identity.Confirmed
		d := Decide(compiledRules(t, Rule{Name: "r", When: "true", Action: Revoke}), in)
		if d.Action != c.want || (d.For > 0) != (c.want == Disable) {
			t.Errorf("%s: %+v", name, d)
		}
		if c.want == Disable {
			golden.Check(t, name, d.Reasons...)
		}
	}
}

// The lines about what somebody did with a dead token come for a while. A rule without a cooldown must not revoke it
// for each.
func TestNothingIsDoneTwiceToTheSameToken(t *testing.T) {
	t.Parallel()
	set := compiledRules(t, Rule{Name: "one", When: `path == "a"`, Action: Revoke}, Rule{Name: "other", When: "true", Action: Revoke})
	findings := observe.NewFindings()
	in := everythingArmed()
	in.Past, in.Seen.Subject = findings, "entity:bob"
	in.Identity = identity.Identity{Rung: identity.RungAccessor, Confidence: identity.Confirmed}
	for i, c := range []struct {
		token, path string
		after       time.Duration
		want        Action
	}{{"first", "a", 0, Revoke}, {"first", "b", time.Second, Notify}, {"second", "b", time.Second, Revoke}, {"first", "a", time.Second, Notify}, {"first", "a", 10 * time.Minute, Revoke}} {
		in.Now = in.Now.Add(c.after)
		in.Alert.Timestamp = in.Now
		in.Alert.Record = &alert.Record{Time: in.Now, Path: c.path}
		in.Identity.Accessor = c.token
		d := Decide(set, in)
		rememberAs(observe.Met, findings, in, d)
		if d.Action != c.want || c.want == Notify && (len(d.Held) != 1 || d.Held[0].Guard != "cooldown") {
			t.Errorf("%d, %+v: %+v", i, c, d)
		}
	}
}

// The cooldown is about a token, and not about whoever gets the next one.
func TestTheNextTokenIsRevokedAtOnce(t *testing.T) {
	t.Parallel()
	set := compiledRules(t, Rule{Name: "r", When: "true", Action: Revoke, Cooldown: 10 * time.Minute})
	findings := observe.NewFindings()
	in := everythingArmed()
	in.Past, in.Seen.Subject = findings, "entity:bob"
	in.Identity = identity.Identity{Rung: identity.RungAccessor, Confidence: identity.Confirmed}
	record := alert.Record{Time: in.Now}
	in.Alert.Record = &record
	for i, c := range []struct {
		token string
		after time.Duration
		fails bool
		want  Action
	}{
		{"first", 0, false, Revoke}, {"first", time.Second, false, Record}, {"second", time.Second, false, Revoke},
		{"first", time.Second, false, Record}, {"second", time.Second, false, Record},
		{"third", time.Second, true, Revoke}, {"third", time.Second, true, Record}, {"third", time.Minute, false, Revoke},
		{"third", 2 * time.Minute, false, Record},
	} {
		record.Time = record.Time.Add(c.after)
		in.Now, in.Alert.Timestamp = record.Time, record.Time
		in.Identity.Accessor = c.token
		d := Decide(set, in)
		rememberAs(map[bool]observe.Fate{true: observe.Void, false: observe.Met}[c.fails], findings, in, d)
		if d.Action != c.want {
			t.Errorf("%d, %+v: %+v", i, c, d)
		}
	}
}

// Thousands of subjects at once are a fault of a rule, or an attacker's wish.
func TestOnlySoManyAreRevokedWithinAnHour(t *testing.T) {
	t.Parallel()
	set := compiledRules(t, Rule{Name: "r", When: "true", Action: Revoke, Cooldown: time.Minute})
	findings, revoked := observe.NewFindings(), 0
	for i := range 1000 {
		in := everythingArmed()
		in.State.Budgets = map[Action]Budget{Revoke: {Hour: 10, Day: 50}}
		in.Past, in.Seen.Subject = findings, fmt.Sprint("accessor:", i)
		d := Decide(set, in)
		rememberAs(observe.Met, findings, in, d)
		if d.Action == Revoke {
			revoked++
		} else if d.Held[0].Guard != "budget" {
			t.Fatalf("%+v", d)
		}
	}
	if revoked != 10 {
		t.Errorf("%d are revoked", revoked)
	}
}

// Whoever gets himself stopped again and again, also with tokens that he makes, uses up nothing that others need.
func TestOneAttackerDoesNotUseUpTheBudget(t *testing.T) {
	t.Parallel()
	set := compiledRules(t, Rule{Name: "r", When: "true", Action: Revoke, Cooldown: time.Minute})
	findings := observe.NewFindings()
	decide := func(subject, maker string, after time.Duration) Decision {
		in := everythingArmed()
		in.State.Budgets = map[Action]Budget{Revoke: {Hour: 2, Day: 50}}
		in.Past, in.Seen.Subject, in.Seen.Maker = findings, subject, maker
		in.Alert.Record = &alert.Record{Time: in.Now.Add(after)}
		d := Decide(set, in)
		rememberAs(observe.Met, findings, in, d)
		return d
	}
	for i := range 10 {
		decide("entity:mallory", "", time.Duration(i-50)*time.Minute)
		decide(fmt.Sprint("accessor:", i), "entity:mallory", time.Duration(i-30)*time.Minute)
	}
	if d := decide("entity:thief", "", 0); d.Action != Revoke {
		t.Errorf("%+v", d)
	}
}

// Whatever rules ask for: one more reason to hold back never leads to a graver act.
func TestAnotherGuardNeverRaisesAnAct(t *testing.T) {
	t.Parallel()
	reasons := []func(*Input){
		func(in *Input) { in.State.Halted = true }, func(in *Input) { in.State.ObserveOnly = true }, func(in *Input) { in.State.SealBudget = 0 },
		func(in *Input) { in.State.PlanRunning = true }, func(in *Input) { in.State.OurToken = true }, func(in *Input) { in.State.ForeignSource = true },
		func(in *Input) { delete(in.State.Armed, Seal) }, func(in *Input) { delete(in.State.Armed, Revoke) }, func(in *Input) { in.Evidence.Counted = 1 },
	}
	rapid.Check(t, func(t *rapid.T) {
		var rules []Rule
		for i := range rapid.IntRange(1, 6).Draw(t, "rules") {
			rules = append(rules, Rule{
				Name: string(rune('a' + i)), When: "true", Action: Action(rapid.IntRange(0, 5).Draw(t, "action")),
				Severity: rapid.IntRange(0, 15).Draw(t, "severity"), Alone: rapid.Bool().Draw(t, "alone"),
			})
		}
		set, err := Compile("random", rules)
		if err != nil {
			t.Fatal(err)
		}
		in := everythingArmed()
		evidence := *in.Evidence
		in.Evidence = &evidence
		before := Decide(set, in)
		for _, i := range rapid.SliceOfDistinct(rapid.IntRange(0, len(reasons)-1), rapid.ID).Draw(t, "reasons") {
			reasons[i](&in)
			after := Decide(set, in)
			if after.Action > max(before.Action, Notify) || before.Action > Notify && after.Action > before.Action || after.Wanted != before.Wanted {
				t.Fatalf("reason %d: %+v became %+v", i, before, after)
			}
			before = after
		}
	})
}

// What sort of actor it is can be told without Vault, and not by what somebody has called a token.
func TestTheSortOfAnActorIsKnown(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		who  identity.Identity
		kind string
	}{
		"by the alias":          {identity.Identity{Entity: &identity.Entity{Aliases: []identity.Alias{{MountType: "userpass"}}}, Token: identity.Token{DisplayName: "approle"}}, "person"},
		"by the login":          {identity.Identity{Token: identity.Token{Path: "auth/kubernetes/login"}}, "machine"},
		"by the record":         {identity.Identity{Token: identity.Token{DisplayName: "userpass-bob"}}, "person"},
		"not by a child's name": {identity.Identity{Token: identity.Token{DisplayName: "token-userpass"}}, ""},
		"by its policy":         {identity.Identity{Token: identity.Token{DisplayName: "token"}, Policies: identity.Policies{All: []string{"root"}}}, "root"},
		"of a child":            {identity.Identity{Token: identity.Token{Path: "auth/token/create"}}, ""},
	} {
		if got := actorFacts(&Input{Alert: armedInput().Alert, Identity: c.who}).Kind; got != c.kind {
			t.Errorf("%s: %q, want %q", name, got, c.kind)
		}
	}
}

func TestHostileTextStaysTextInReasons(t *testing.T) {
	t.Parallel()
	set := compiledRules(t, Rule{Name: "r", When: "true", Action: Notify, Reasons: []string{"{operation} of {path} by {actor.policies}"}, Evidence: []string{"{actor.age}"}})
	in := armedInput()
	in.Alert.Record.Path, in.Identity.Policies.All = "{actor.name}", []string{"a", "b"}
	if d := Decide(set, in); d.Reasons[0] != `read of "{actor.name}" by a, b` || d.Evidence[0] != "0s" {
		t.Errorf("%+v", d)
	}
	in.Alert.Record.Path = string(make([]byte, 5000))
	if d := Decide(set, in); len(d.Reasons[0]) > maxText {
		t.Errorf("%d characters are told", len(d.Reasons[0]))
	}
}

// An attacker writes what conditions look at: a condition whose cost he could raise is refused when it is read.
func TestExpensiveConditionsAreRefused(t *testing.T) {
	t.Parallel()
	for _, condition := range []string{
		`path matches user_agent`,
		`len(1..100000000) > 3`,
		`any(signals, any(.channels, any(signals, .row == "A1")))`,
		`toJSON(path) == "x"`,
		`path + path == "x" or len(repeat(path, 1000000)) > 3`,
		`now().Year() > 3`,
		`rule.lvl > 3`,
		`path`,
		`1 +`,
	} {
		_, err := Compile("test", []Rule{{When: condition}})
		golden.CheckError(t, condition, err)
	}
}

// The server's log has a line about it, and no sign that the caller had no token.
func TestWhatAnybodyCanBeginCorroboratesNoSeal(t *testing.T) {
	t.Parallel()
	for message, want := range map[string]bool{"rekey initialized: shares=1 threshold=1": false, "root generation initialized": false, "root generation finished": true} {
		in := detected(everythingArmed(), "b4", 15)
		in.Alert.Record, in.Alert.Operational = nil, &alert.Operational{Message: message}
		if found := signalsOf(&in, nil); counts(found[0]) != want {
			t.Errorf("%s: %+v", message, found)
		}
	}
}

// A batch token lives on behind a short disable, though a rule wants it dead.
func TestTheLongestDisableIsTaken(t *testing.T) {
	t.Parallel()
	in := everythingArmed()
	in.Identity.Accessor = ""
	d := Decide(compiledRules(t,
		Rule{Name: "short", When: "true", Action: Disable, For: 12 * time.Second, Severity: 15},
		Rule{Name: "revokes", When: "true", Action: Revoke, Severity: 13},
	), in)
	if d.Action != Disable || d.For != int64(disabledInstead.Seconds()) {
		t.Errorf("%+v", d)
	}
}

// Whoever arms an act after the alert knows what has happened, also if a graver act was taken then.
func TestALowerActStaysHeldWhenAnAlertIsDecidedAgain(t *testing.T) {
	t.Parallel()
	set := compiledRules(t,
		Rule{Name: "seals", When: "true", Action: Seal, Alone: true}, Rule{Name: "revokes", When: "true", Action: Revoke})
	first, in := Decide(set, armedInput()), everythingArmed()
	in.Again = &first
	if d := Decide(set, in); d.Takes(Revoke) || len(d.HeldOn(Revoke)) != 1 {
		t.Errorf("%+v", d)
	}
}

func TestOnlyPeopleWhoHaveUnsealedHoldARevocationBack(t *testing.T) {
	t.Parallel()
	set, in := compiledRules(t, Rule{Name: "r", When: "true", Action: Revoke}), everythingArmed()
	in.State.Closed = Closure{At: now}
	sealed := Decide(set, in)
	in.State.Closed.Open = true
	unsealed := Decide(set, in)
	if sealed.Action != Revoke || unsealed.Action != Notify || len(StillHeld(in, Revoke)) > 0 {
		t.Errorf("sealed: %+v; unsealed: %+v; decided before that: %+v", sealed, unsealed, StillHeld(in, Revoke))
	}
	for before, want := range map[*Decision]Action{&sealed: Revoke, &unsealed: Notify} {
		if in.Again = before; Decide(set, in).Action != want {
			t.Errorf("after %+v: %+v", before, Decide(set, in))
		}
	}
}
