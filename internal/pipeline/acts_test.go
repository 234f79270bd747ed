package pipeline

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/tidwall/gjson"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/respond/response"
	"custom-vault/test/golden"
)

// allActs has rules that ask for each act because of a single read, in the modes of revoke, disable and seal.
func allActs(t testing.TB, revoke, disable, seal config.Mode) func(*config.Config) {
	t.Helper()
	file := filepath.Join(t.TempDir(), "rules.yml")
	const text = `rules:
  - {name: by-revoke, when: 'rule.id == "100611"', severity: 13, action: revoke, cooldown: 10m}
  - {name: by-disable, when: 'rule.id == "100611"', severity: 14, action: disable, for: 12s, cooldown: 10m}
  - {name: by-seal, when: 'rule.id == "100611"', severity: 15, action: seal, alone: true, cooldown: 1h}`
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return func(c *config.Config) {
		c.Decide.Rules, c.Decide.Revoke, c.Decide.Disable, c.Decide.Seal = config.RuleSets{file}, revoke, disable, seal
		c.Wazuh.API.Addresses = []string{"https://127.0.0.1:55000"} // or nobody is asked about a seal; nothing is sent
	}
}

func TestEachActHasItsOwnIntentOrApproval(t *testing.T) {
	t.Parallel()
	all := []config.Mode{config.ModeArmed, config.ModeApprove, config.ModeObserve}
	for n := range 27 {
		modes := []config.Mode{all[n%3], all[n/3%3], all[n/9]}
		w := newWorld(t, allActs(t, modes[0], modes[1], modes[2]))
		w.deps.Resolver = entities{w.vault}
		d := w.handle(t, readAt("1", "eve.1", 40)).Decided[0]
		waiting, err := w.store.WaitingApprovals(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		var taken []string
		for i, mode := range modes {
			act := escalation.Revoke + escalation.Action(i)
			rule, lasts := "by-"+act.String(), map[escalation.Action]int64{escalation.Disable: 12}[act]
			intents, asked := w.intentsTo(t, act), 0
			for _, intent := range intents {
				var trigger response.Trigger
				unread := json.Unmarshal([]byte(intent.Detail), &trigger)
				if _, err := response.Authorise(intent, trigger, response.Target{}); err != nil || unread != nil {
					t.Fatalf("%v: %v", modes, err)
				}
				if got := trigger.Decision.Acts()[0]; got != (escalation.Act{Action: act, Rule: rule, For: lasts}) {
					t.Errorf("%v: the intent to %s rests on %+v", modes, act, got)
				}
				taken = append(taken, act.String())
			}
			for _, a := range waiting {
				if p := a.Proposal; p.Action == act && p.Rule == rule && p.ForS == lasts {
					asked++
				}
			}
			if (len(intents) == 1) != (mode == config.ModeArmed) || (asked == 1) != (mode == config.ModeApprove) {
				t.Errorf("%v: %d intents and %d approvals to %s", modes, len(intents), asked, act)
			}
		}
		if len(taken) == 0 {
			continue
		}
		told := gjson.Get(w.outbox(t)[d.Event.ID], "custom_vault.decision")
		if got := append(d.Event.Decision.Also, told.Get("action").String()); !slices.Equal(got, taken) ||
			len(taken) > 1 && !told.Get("also").IsArray() {
			t.Errorf("%v: the event tells %s of %v", modes, told, taken)
		}
		if len(taken) > 1 {
			golden.Check(t, fmt.Sprint(modes), d.Event.Sentence)
		}
	}
}

// A seal ends no token: the stolen one works again when Vault is unsealed.
func TestASealDelaysNoOtherAct(t *testing.T) {
	t.Parallel()
	for _, state := range []string{response.PlanRunning, response.PlanClosed} {
		w := newWorld(t, allActs(t, config.ModeArmed, config.ModeArmed, config.ModeArmed))
		w.deps.Resolver = entities{w.vault}
		w.handle(t, readAt("1", "bob.1", 39))
		if plan := w.beginPlan(t); state != response.PlanRunning {
			w.endPlan(t, plan, state, w.clock.now())
		}
		w.handle(t, readAt("2", "eve.1", 40))
		revokes, disables := w.intentsTo(t, escalation.Revoke), w.intentsTo(t, escalation.Disable)
		if seals := w.intents(t); len(revokes) != 2 || len(disables) != 2 || len(seals) != 0 {
			t.Errorf("%s: %d revocations, %d disables, %d more seals", state, len(revokes), len(disables), len(seals))
		}
	}
}

// The seal does not wait for Vault to say who it was. The other acts follow when it has.
func TestLowerActsFollowABetterName(t *testing.T) {
	t.Parallel()
	w, r := awayWorld(t, allActs(t, config.ModeArmed, config.ModeObserve, config.ModeArmed))
	w.handle(t, readAt("1", "bob", 39))
	r.away.Store(false)
	w.again(t, true)
	if revokes, seals := w.intentsTo(t, escalation.Revoke), w.intents(t); len(revokes) != 1 || len(seals) != 1 {
		t.Errorf("%d revocations, %d seals", len(revokes), len(seals))
	}
}

// With a budget of one: an act that was dropped keeps back neither another actor's nor, after a minute, its own repetition.
func TestAnActThatCameToNothingCostsNothing(t *testing.T) {
	t.Parallel()
	for _, act := range []escalation.Action{escalation.Revoke, escalation.Disable} {
		w := newWorld(t, allActs(t, config.ModeArmed, config.ModeArmed, config.ModeObserve), func(c *config.Config) {
			c.Decide.RevokesPerHour, c.Decide.DisablesPerHour = 1, 1
		})
		w.deps.Resolver = entities{w.vault}
		for i, step := range []struct {
			line          string
			takes, isVoid bool
		}{
			{readAt("1", "bob.1", 30), true, false},
			{readAt("2", "eve.1", 31), false, true}, // bob's is open, and dropped after this
			{readAt("3", "bob.1", 32), false, false},
			{readAt("4", "eve.1", 33), true, true},
			{strings.ReplaceAll(readAt("5", "bob.1", 35), "14:39:35Z", "14:40:35Z"), true, false},
		} {
			if d := w.handle(t, step.line).Decided[0].Decision; d.Takes(act) != step.takes {
				t.Errorf("%s, step %d: %+v", act, i, d)
			}
			if step.isVoid {
				w.intentsTo(t, act)
			}
		}
	}
}
