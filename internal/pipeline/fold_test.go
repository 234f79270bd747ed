package pipeline

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/tidwall/gjson"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/store"
)

func byDefault(c *config.Config) { c.Decide.Rules = config.RuleSets{"default"} }

// raised is an alert about the answer to a read, at the clock's time. Without an accessor Vault has refused the token.
type raised struct {
	rule, accessor, token, from string
	level                       int
}

func (w *world) raise(t *testing.T, times int, r raised) Result {
	t.Helper()
	auth := `"error":"permission denied: invalid token"`
	if r.accessor != "" {
		auth = fmt.Sprintf(`"auth":{"accessor":%q}`, r.accessor)
	}
	var lines []string
	for range times {
		w.clock.pass(time.Millisecond)
		now := w.clock.now()
		record := fmt.Sprintf(`{%s,"request":{"client_token":"hmac-sha256:%s","id":"r%d","operation":"read","path":"secret/data/x",`+
			`"remote_address":%q},"time":%q,"type":"response"}`, auth, r.token, now.UnixMilli(), cmp.Or(r.from, "10.0.0.7"), now.Format(time.RFC3339Nano))
		lines = append(lines, fmt.Sprintf(`{"timestamp":%q,"rule":{"level":%d,"id":%q,"groups":["vault"]},"agent":{"id":"001","name":"vault-1"},`+
			`"id":"1.%d","full_log":%q,"decoder":{"name":"vault-audit"},"location":"/var/log/vault_audit.log"}`,
			now.Format("2006-01-02T15:04:05.000-0700"), r.level, r.rule, now.UnixMilli(), record))
	}
	return w.handle(t, lines...)
}

// after lets time pass, and the pipeline tick.
func (w *world) after(t *testing.T, d time.Duration) {
	t.Helper()
	w.clock.pass(d)
	if err := w.process(t.Context(), new(job)); err != nil {
		t.Fatal(err)
	}
}

// crash leaves nothing but the store.
func (w *world) crash(t *testing.T) {
	t.Helper()
	deps := w.deps
	deps.Memory = NewMemory()
	read := func(kind string, since time.Time) ([]store.Memory, error) {
		return w.store.Memories(t.Context(), kind, since)
	}
	if unread, err := deps.Memory.RestoreCounts(read); unread != nil || err != nil {
		t.Fatal(unread, err)
	}
	w.Pipeline = New(w.cfg, deps)
}

// where gives the events of the outbox that a query of gjson finds.
func (w *world) where(t *testing.T, query string) []gjson.Result {
	t.Helper()
	var events []string
	for _, body := range w.outbox(t) {
		events = append(events, gjson.Get(body, "custom_vault").Raw)
	}
	return gjson.Get("["+strings.Join(events, ",")+"]", "#("+query+")#").Array()
}

func TestTwoHundredReadsAreOneEventAndACount(t *testing.T) {
	t.Parallel()
	w := newWorld(t, byDefault)
	w.handle(t, apart(200, time.Second).arrive(10)...)
	w.after(t, time.Minute)
	claims, counts := w.where(t, `rule.id=="100617"`), w.where(t, `event=="repeats"`)
	if len(claims) != 1 || len(counts) != 1 || counts[0].Get("repeats.alerts").Int() != 20 || counts[0].Get("repeats.folded").Int() != 19 {
		t.Errorf("told %v\nand %v", claims, counts)
	}
}

func TestADeadTokensOwnerIsNamedAndItsTriesAreCountedOverACrash(t *testing.T) {
	t.Parallel()
	w := newWorld(t, byDefault)
	w.raise(t, 1, raised{rule: "100612", level: 3, accessor: "bob", token: "b0b"})
	dead := raised{rule: "100613", level: 7, token: "b0b"}
	for _, d := range w.raise(t, 100, dead).Decided {
		if d.Seen.Subject != "address:10.0.0.7" {
			t.Fatalf("a try is counted against %s", d.Seen.Subject)
		}
	}
	w.crash(t)
	w.after(t, time.Minute)
	events, counts := w.where(t, `rule.id=="100613"`), w.where(t, `event=="repeats"`)
	if len(events) != 1 || events[0].Get("actor.owner").String() != "userpass-bob" || len(counts) != 1 ||
		counts[0].Get("repeats.alerts").Int() != 100 || !strings.Contains(counts[0].Get("repeats.actor").String(), "userpass-bob") {
		t.Errorf("told %v\nand %v", events, counts)
	}
}

func TestASeriesGoesOnAfterACrashAndEndsWithItsFinalCount(t *testing.T) {
	t.Parallel()
	w, failed := newWorld(t, byDefault), raised{rule: "100613", level: 7, accessor: "bob"}
	for range 3 {
		w.raise(t, 10, failed)
		w.crash(t)
		w.after(t, time.Minute)
	}
	w.after(t, time.Hour)
	w.crash(t)
	w.after(t, time.Hour)
	var counts []int64
	for _, e := range w.where(t, `event=="repeats"`) {
		counts = append(counts, e.Get("repeats.alerts").Int())
	}
	if slices.Sort(counts); !slices.Equal(counts, []int64{10, 30}) || len(w.where(t, `event=="enriched"`)) != 1 {
		t.Errorf("counts %v, events %v", counts, w.where(t, `event=="enriched"`))
	}
	if w.raise(t, 1, failed).Decided[0].Event == nil {
		t.Error("after an hour of quiet an alert has no event")
	}
}

func TestWithPublishAllNothingIsFolded(t *testing.T) {
	t.Parallel()
	w := newWorld(t, byDefault, func(c *config.Config) { c.Publish.What = "all" })
	if w.raise(t, 30, raised{rule: "100615", level: 12, accessor: "bob"}); len(w.where(t, `level==12`)) != 30 {
		t.Errorf("%d events of level 12", len(w.where(t, `level==12`)))
	}
}

// Each token is a new act, or a new question, though entity, rule and level are the same.
func TestNoActAndNoQuestionIsFolded(t *testing.T) {
	t.Parallel()
	for _, mode := range []config.Mode{config.ModeArmed, config.ModeApprove} {
		w := newWorld(t, revokesReaders(t, mode))
		w.deps.Resolver = entities{w.vault}
		acts := 0
		for i, accessor := range []string{"bob.1", "bob.1", "bob.2"} {
			if d := w.handle(t, readAt(fmt.Sprint(i), accessor, 30+i)).Decided[0]; len(d.goals) > 0 {
				if acts++; d.Event == nil {
					t.Errorf("%s: read %d leads to %v, and has no event", mode, i, d.goals)
				}
			}
		}
		if want := map[config.Mode]int{config.ModeArmed: 2, config.ModeApprove: 1}[mode]; acts < want {
			t.Errorf("%s: %d acts, want %d", mode, acts, want)
		}
	}
}

func TestARenewedIncidentCallsAgain(t *testing.T) {
	t.Parallel()
	w, grave := newWorld(t, byDefault), raised{rule: "100615", level: 12, accessor: "bob"}
	w.Renew(w.raise(t, 5, grave).Decided[0].Incident.ID)
	if w.raise(t, 5, grave); len(w.where(t, `level==12`)) != 2 {
		t.Errorf("calls: %v", w.where(t, `level==12`))
	}
}

func TestARefutedClaimCallsNobody(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "rules.yml")
	const text = `rules: [{name: mine, when: 'rule.id == "100617"', family: D, severity: 14, action: notify, cooldown: 1h}]`
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, sets := range []config.RuleSets{{"default"}, {"article"}, {"default", file}} {
		w := newWorld(t, func(c *config.Config) { c.Decide.Rules = sets })
		d := w.handle(t, apart(10, 25*time.Second).arrive(10)...).Decided[9]
		if d.Decision.Action >= escalation.Notify || d.Event.Level > 5 || len(d.Decision.Found)+len(d.Decision.Cooling) > 0 {
			t.Errorf("%s: level %d, %+v", sets, d.Event.Level, d.Decision)
		}
		if w.handle(t, apart(10, time.Second).arrive(10)...); len(w.where(t, `level>=12`)) == 0 {
			t.Errorf("%s: a true claim after it calls nobody", sets)
		}
	}
}

func TestAnAttackerCannotFillTheBudgetToHideAnotherIncident(t *testing.T) {
	t.Parallel()
	const rule = "100615" // the noise includes the rule of the incident
	for name, c := range map[string]struct {
		noise  func(i int) raised
		atOnce bool
	}{
		"one token, many rules": {func(i int) raised { return raised{rule: fmt.Sprint(100615 + i*1000), accessor: "eve"} }, true},
		"many addresses":        {func(i int) raised { return raised{rule: rule, token: "bad", from: fmt.Sprint("198.51.100.", i)} }, true},
		"many tokens":           {func(i int) raised { return raised{rule: rule, accessor: fmt.Sprint("eve", i)} }, false},
	} {
		w := newWorld(t, byDefault, func(c *config.Config) { c.Publish.NotificationsPerDay = 8 })
		for i := range 60 {
			noise := c.noise(i)
			noise.level = 12
			w.raise(t, 1, noise)
		}
		w.crash(t)
		want := map[bool]int{true: 2, false: 8}[c.atOnce]
		if spent := w.Budget(w.cfg.Publish, w.clock.now()); spent.Used != want {
			t.Errorf("%s: %+v, want %d used", name, spent, want)
		}
		d := w.raise(t, 1, raised{rule: rule, level: 12, accessor: "thief"}).Decided[0]
		if d.Event.Calls() != c.atOnce {
			t.Errorf("%s: the incident has level %d", name, d.Event.Level)
		}
		for _, other := range []raised{{rule: "100839", level: 13, accessor: "a"}, {rule: rule, level: 14, accessor: "b"}} {
			if e := w.raise(t, 1, other).Decided[0].Event; !e.Calls() {
				t.Errorf("%s: %+v has level %d", name, other, e.Level)
			}
		}
		if c.atOnce {
			continue
		}
		w.crash(t)
		w.after(t, time.Hour)
		named := func(e gjson.Result) bool { return strings.Contains(e.Get("over_budget.incidents").Raw, d.Incident.ID) }
		if calls := w.where(t, `level>=12`); len(calls) != 8+2+2 || !slices.ContainsFunc(calls, named) {
			t.Errorf("%s: %d calls, want the budget, two others, and two digests that name the incident", name, len(calls))
		}
	}
}

// Wazuh has one rule for the bait, whether Vault gives it out or not.
func TestASuccessIsNoRepeatOfARefusedAttempt(t *testing.T) {
	t.Parallel()
	w := newWorld(t, byDefault)
	for i, c := range []struct{ allowed, told bool }{{false, true}, {false, false}, {true, true}, {true, false}, {false, false}} {
		line := strings.Replace(lineOf(fmt.Sprint(i), "100800", 14, "bob"), `{\"accessor\"`,
			fmt.Sprintf(`{\"policy_results\":{\"allowed\":%t},\"accessor\"`, c.allowed), 1)
		if d := w.handle(t, line).Decided[0]; (d.Event != nil) != c.told {
			t.Errorf("request %d is %s, and has an event: %t", i, d.Alert.Record.Outcome(), d.Event != nil)
		}
	}
}
