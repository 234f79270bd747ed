package pipeline

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/declared"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/domain/rules"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/vaultlookup"
)

// burst are the lines of ten reads by one token within ten seconds, of which the last fires rule 100617.
func burst() []string { return apart(10, time.Second).arrive(10) }

// What must never lead to an act though everything is armed, and the guard that holds it back. The lines are what an
// attacker, a restart or an outage makes of alerts.json.
func TestWhatMustBeHeldBack(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		guard  string
		change func(*config.Config)
		lines  []string
		later  time.Duration // than the lines
	}{
		"ten reads that were minutes apart":        {"refuted", nil, apart(10, 25*time.Second).arrive(10), 0},
		"doubled lines":                            {"refuted", nil, apart(5, time.Second).twice().arrive(10), 0},
		"lines of another file":                    {"foreign-source", nil, elsewhere(burst()[9:]), 0},
		"lines of an agent that is in no cluster":  {"foreign-agent", nil, []string{from(burst()[9], "009", "/var/log/vault_audit.log")}, 0},
		"a replayed alerts.json":                   {"stale", nil, burst(), 26 * time.Hour},
		"an alert that is dated tomorrow":          {"clock-skew", nil, burst(), -24 * time.Hour},
		"the account for emergencies":              {"protected", func(cfg *config.Config) { cfg.Declared.Protected = []declared.Who{"bob"} }, burst(), 0},
		"the same alert of another manager":        {"not-armed-node", func(cfg *config.Config) { cfg.Decide.ArmedNode = "wazuh-2" }, burst(), 0},
		"our accessor, which somebody has written": {"our-own", nil, []string{lineOf("1", "100617", 14, "our-accessor")}, 0},
		"a configuration of a minute ago": {"new-configuration", func(cfg *config.Config) {
			cfg.Changed, cfg.Decide.WaitAfterChange = recordedAt.Add(-time.Minute), 5*time.Minute
		}, burst(), 0},
		"work on the servers": {"maintenance", func(cfg *config.Config) {
			cfg.Declared.Windows = []declared.Window{{Name: "patches", Cron: "0 14 * * *", Length: time.Hour}}
		}, burst(), 0},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t, func(cfg *config.Config) {
				if c.change != nil {
					c.change(cfg)
				}
			})
			w.clock.pass(c.later)
			var held []string
			for _, d := range w.handle(t, c.lines...).Decided {
				for _, h := range d.Decision.Held {
					held = append(held, h.Guard)
				}
			}
			if !slices.Contains(held, c.guard) || len(w.intents(t)) != 0 {
				t.Errorf("held back by %q", held)
			}
		})
	}
}

// armedWith is a world with rules of its own, in which everything is armed.
func armedWith(t *testing.T, text string, change ...func(*config.Config)) *world {
	t.Helper()
	w := newWorld(t, append(change, func(cfg *config.Config) { cfg.Decide.Revoke, cfg.Decide.Disable = config.ModeArmed, config.ModeArmed })...)
	set, err := rules.Load(func(string) ([]byte, error) { return []byte(text), nil }, "/rules.yml")
	if err != nil {
		t.Fatal(err)
	}
	w.deps.Rules = set.RuleSet
	return w
}

// Any token can trip the rule that counts requests. Whoever writes a rule of his own that seals for it is kept from
// harm, whatever text the token's paths have.
func TestOneTokenThatReadsMuchSealsNothing(t *testing.T) {
	t.Parallel()
	for _, path := range []string{"secret/data/x", "secret/data/' or true or '", "secret/data/{alone: true}", "secret/data/x, severity: 15"} {
		w := armedWith(t, "rules: [{name: mine, when: 'rule.id == \"100617\"', action: seal}]")
		decided := w.handle(t, strings.Split(strings.ReplaceAll(strings.Join(burst(), "\n"), "secret/data/x", path), "\n")...).Decided
		d := decided[len(decided)-1].Decision
		if d.Wanted != escalation.Seal || len(d.Held) != 1 || d.Held[0].Guard != "corroboration" || len(w.intents(t)) != 0 {
			t.Errorf("%s: %+v", path, d)
		}
	}
}

// onlyRecords is a Resolver for which records alone tell who acted.
type onlyRecords struct{ vault }

func (*onlyRecords) FromCache(_ string, a *alert.Alert, _ bool) (identity.Identity, bool) {
	return vaultlookup.FromRecord(a), false
}

// nobodys is an alert about a request without a token.
func nobodys(name, rule, request string) string {
	record := fmt.Sprintf(`{"request":{"id":"r-%s",%s,"remote_address":"192.0.2.9"},"time":"2026-11-24T14:39:39Z","type":"request"}`, name, request)
	return strings.Replace(lineOf(name, rule, 15, "x"), quoted(recordOf(name, "x", "response")), quoted(record), 1)
}

// Somebody without a token can cause as many alerts as he likes, also those of the gravest rules. Though a rule seals,
// revokes and disables for each of them, and needs no second signal, nothing follows.
func TestWhatAnybodyCanCauseLeadsToNothing(t *testing.T) {
	t.Parallel()
	for name, line := range map[string]func(i int) string{
		"the making of a root token, begun and cancelled": func(i int) string {
			return nobodys(fmt.Sprint(i), "100733", fmt.Sprintf(`"operation":%q,"path":"sys/generate-root/attempt"`, []string{"update", "delete"}[i%2]))
		},
		"flooded records": flooded,
		"logins that fail": func(i int) string {
			return nobodys(fmt.Sprint(i), "100852", fmt.Sprintf(`"operation":"update","path":"auth/userpass/login/u%d"`, i))
		},
		"tokens that are no good": func(i int) string {
			return nobodys(fmt.Sprint(i), "100611", fmt.Sprintf(`"operation":"read","path":"secret/data/x","client_token":"hmac-sha256:%d"`, i))
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := armedWith(t, "rules: [{name: s, when: 'true', action: seal, alone: true}, {name: r, when: 'true', action: revoke}, {name: d, when: 'true', action: disable, for: 1h}]")
			w.deps.Resolver = new(onlyRecords)
			var lines []string
			for i := range 20 {
				lines = append(lines, line(i))
			}
			decided := w.handle(t, lines...).Decided
			for _, d := range decided {
				if held := d.Decision.Held; d.Decision.Action != escalation.Notify || !slices.ContainsFunc(held, func(h escalation.Held) bool { return h.Guard == "no-actor" }) {
					t.Fatalf("%+v", d.Decision)
				}
			}
			if len(decided) != len(lines) || len(w.intents(t)) != 0 {
				t.Errorf("%d of %d are decided", len(decided), len(lines))
			}
		})
	}
}

// Thousands of subjects at once do not lead to thousands of acts.
func TestSlowTenThousandSubjectsAtOnceUseTheBudgetUp(t *testing.T) {
	t.Parallel()
	for action, guard := range map[escalation.Action]string{escalation.Revoke: "budget", escalation.Seal: "plan-running"} {
		t.Run(action.String(), func(t *testing.T) {
			t.Parallel()
			w := armedWith(t, fmt.Sprintf("rules: [{name: mine, when: 'operation == \"read\"', action: %s, alone: true}]", action))
			acts := 0
			for batch := range 20 {
				var lines []string
				for i := range 500 {
					lines = append(lines, lineOf(fmt.Sprint(batch, "-", i), "100611", 3, fmt.Sprint("subject-", batch, "-", i)))
				}
				for _, d := range w.handle(t, lines...).Decided {
					switch {
					case d.Decision.Action == action:
						acts++
					case d.Decision.Held[0].Guard != guard:
						t.Fatalf("%+v", d.Decision)
					}
				}
			}
			if most := Budgets(w.cfg.Decide)[action].Hour; acts != most {
				t.Errorf("%d acts, want %d", acts, most)
			}
		})
	}
}

// Somebody has unsealed Vault, and the same token goes on. The rule has acted because of it a moment ago. A missed seal
// is a breach, so the cooldown does not hold; that there are no more seals than were allowed is the budget's matter.
func TestASecondTheftAfterVaultWasUnsealed(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		perDay int
		guard  string
	}{{2, ""}, {1, "budget"}} {
		w := armedWith(t, "rules: [{name: mine, when: 'rule.id == \"100617\"', action: seal, alone: true, cooldown: 1h}]", func(cfg *config.Config) { cfg.Decide.SealsPerDay = c.perDay })
		w.deps.Seals = new(told) // the nodes serve
		w.handle(t, readsAt("1", "bob", 39))
		w.endPlan(t, w.beginPlan(t), response.PlanClosed, time.Date(2026, 11, 24, 14, 39, 41, 0, time.UTC))
		d := w.handle(t, readsAt("2", "bob", 44)).Decided[0].Decision
		if c.guard == "" && d.Action != escalation.Seal || c.guard != "" && (d.Wanted != escalation.Seal || len(d.Held) != 1 || d.Held[0].Guard != c.guard) {
			t.Errorf("with %d seals a day: %+v", c.perDay, d)
		}
	}
}

// The guards must not hold back everything: beside what looks alike, a true attack is acted on.
func TestWhatMustBeActedOn(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		change func(*config.Config)
		lines  []string
		later  time.Duration
	}{
		"ten reads at once":                    {nil, burst(), 0},
		"the last line alone, after a restart": {nil, burst()[9:], 0},
		"lines that come ten minutes late":     {nil, burst(), 10 * time.Minute},
		"among forged lines of another file":   {nil, slices.Concat(elsewhere(burst()), burst()), 0},
		"among cut records of anybody":         {nil, among(burst(), flooded), 0},
		"while somebody else is protected":     {func(cfg *config.Config) { cfg.Declared.Protected = []declared.Who{"break-glass"} }, burst(), 0},
		"after the work on the servers": {func(cfg *config.Config) {
			cfg.Declared.Windows = []declared.Window{{Name: "patches", Cron: "0 13 * * *", Length: time.Hour}}
		}, burst(), 0},
		"a configuration of yesterday": {func(cfg *config.Config) {
			cfg.Changed, cfg.Decide.WaitAfterChange = recordedAt.Add(-24*time.Hour), 5*time.Minute
		}, burst(), 0},
		"with text like a rule in its path": {nil, strings.Split(strings.ReplaceAll(strings.Join(burst(), "\n"), "secret/data/x", "secret/data/false and not true"), "\n"), 0},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t, func(cfg *config.Config) {
				if c.change != nil {
					c.change(cfg)
				}
			})
			w.clock.pass(c.later)
			decided := w.handle(t, c.lines...).Decided
			if n := len(w.intents(t)); n != 1 {
				t.Errorf("%d seals: %+v", n, decided[len(decided)-1].Decision)
			}
		})
	}
}
