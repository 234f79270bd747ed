package pipeline

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/tidwall/gjson"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/access"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/respond/approval"
)

func asksPeople(cfg *config.Config) {
	cfg.Decide.Seal, cfg.Wazuh.API.Addresses = config.ModeApprove, []string{"https://localhost:55000"}
}

func (w *world) reads(t *testing.T, name, accessor string) Result {
	t.Helper()
	result, err := w.Take(t.Context(), batchOf("alerts", "", lineOf(name, "100617", 14, accessor)))
	if err != nil {
		t.Fatal(err)
	}
	return result
}

func (w *world) questions(t *testing.T) []approval.Approval {
	t.Helper()
	waiting, err := w.store.WaitingApprovals(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return waiting
}

func (w *world) desk() *approval.Desk {
	return approval.NewDesk(approval.Config{
		Store: w.store, Targets: TargetsOf(w.cfg), Terms: func(a escalation.Action) approval.Terms { return TermsOf(w.cfg, a) },
		Now: w.clock.now, ClusterState: w.ClusterState,
	})
}

func (w *world) answer(t *testing.T, a approval.Approval, yes bool) error {
	t.Helper()
	_, err := w.desk().Answer(t.Context(), access.Principal{Name: "root", Admin: true}, a.ID, yes, "")
	return err
}

// A decision that only the mode holds back asks people, once for each who acted, and not again for a while when
// somebody has said no.
func TestPeopleAreAskedOnceBecauseOfEachActor(t *testing.T) {
	t.Parallel()
	w := newWorld(t, asksPeople)
	if d := w.reads(t, "1", "bobs-token").Decided[0].Decision; d.Action != escalation.Notify || d.Asks != escalation.Seal {
		t.Fatalf("%+v", d)
	}
	asked := w.questions(t)
	if len(asked) != 1 {
		t.Fatalf("%d questions", len(asked))
	}
	if p := asked[0].Proposal; p.Cluster != "prod" || len(p.Nodes) != 1 || p.Nodes[0].Agent != "001" || !strings.Contains(p.Deed, "secret/data/x") || p.Rule != "article-exfiltration" {
		t.Errorf("the question is about %+v", p)
	}
	if d := w.reads(t, "2", "bobs-token").Decided[0].Decision; d.Asks != escalation.Record || !strings.Contains(d.Held[0].Reason, asked[0].ID) {
		t.Errorf("asked again while the first question waits: %+v", d)
	}
	w.reads(t, "3", "eves-token")
	if got := len(w.questions(t)); got != 2 {
		t.Errorf("%d questions about two actors", got)
	}
	if err := w.answer(t, asked[0], false); err != nil {
		t.Fatal(err)
	}
	if d := w.reads(t, "4", "bobs-token").Decided[0].Decision; d.Asks != escalation.Record ||
		!strings.Contains(d.Held[0].Reason, asked[0].ID) {
		t.Errorf("asked again right after a no: %+v", d)
	}
}

// Whoever trips rules with a thousand tokens does not ask people a thousand times.
func TestAFloodAsksFewQuestions(t *testing.T) {
	t.Parallel()
	w := newWorld(t, asksPeople)
	var lines []string
	for i := range 50 {
		lines = append(lines, lineOf(string(rune('A'+i)), "100617", 14, "token-"+string(rune('A'+i))))
	}
	if _, err := w.Take(t.Context(), batchOf("alerts", "", lines...)); err != nil {
		t.Fatal(err)
	}
	if got := len(w.questions(t)); got != 5 {
		t.Errorf("%d questions", got)
	}
}

// The event that asks stands in the outbox with its question, and what else holds a seal back asks nobody.
func TestWhatElseHoldsBackAsksNobody(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		change func(*config.Config)
		asks   int
	}{
		"nothing else":            {func(*config.Config) {}, 1},
		"only observed":           {func(c *config.Config) { c.Decide.Seal = config.ModeObserve }, 0},
		"observe_only":            {func(c *config.Config) { c.Decide.ObserveOnly = true }, 0},
		"no way to tell an agent": {func(c *config.Config) { c.Wazuh.API.Addresses = nil }, 0},
		"no budget":               {func(c *config.Config) { c.Decide.SealsPerDay = 0 }, 0},
		"one signal":              {func(c *config.Config) { c.Decide.Rules = config.RuleSets{"default"} }, 0},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t, asksPeople, c.change)
			w.reads(t, "1", "bobs-token")
			if got := len(w.questions(t)); got != c.asks {
				t.Errorf("%d questions, want %d", got, c.asks)
			}
			rows, err := w.store.Outbox(event.Analysisd).Due(t.Context(), w.clock.now(), 10)
			if err != nil {
				t.Fatal(err)
			}
			told := 0
			for _, row := range rows {
				if gjson.GetBytes(row.Body, "custom_vault.event").String() == "approval" {
					told++
				}
			}
			if told != c.asks {
				t.Errorf("%d events ask, want %d", told, c.asks)
			}
		})
	}
}

// A backlog has a theft, then the operators' seal and unseal, then another theft.
func TestAQuestionFromBeforeASealHidesNoNewAttack(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		thief  string
		denied bool
	}{"the same actor": {"bob", false}, "another actor": {"eve", false}, "after a no": {"bob", true}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t, asksPeople)
			w.deps.Seals = new(told)
			w.handle(t, readsAt("1", "bob", 39))
			old := w.questions(t)[0]
			if c.denied {
				if err := w.answer(t, old, false); err != nil {
					t.Fatal(err)
				}
			}
			w.handle(t, sealedByRoot("2"), readsAt("3", c.thief, 44))
			if err := w.answer(t, old, true); !errors.Is(err, approval.ErrOver) {
				t.Errorf("a yes to the old question: %v", err)
			}
			asked := w.questions(t)
			if len(asked) != 1 || asked[0].Proposal.AlertID != "1.3" {
				t.Fatalf("waiting: %+v", asked)
			}
			if err := w.answer(t, asked[0], true); err != nil || len(w.intents(t)) != 1 {
				t.Errorf("no seal follows: %v", err)
			}
		})
	}
}

func TestPeopleAreWarnedOfUnreadAlerts(t *testing.T) {
	t.Parallel()
	w := newWorld(t, asksPeople)
	w.catchingUp.Store(true)
	w.handle(t, readsAt("1", "bob", 39))
	if !strings.Contains(fmt.Sprint(w.outbox(t)), event.UnreadAlerts) {
		t.Error("no event warns")
	}
	for _, unread := range []bool{true, false} {
		w.catchingUp.Store(unread)
		asked, err := w.desk().Waiting(t.Context())
		if err != nil || len(asked) == 0 || asked[0].Unread != unread {
			t.Errorf("unread %t: %+v, %v", unread, asked, err)
		}
	}
}

// The journal is ahead of alerts.json, which may have a seal between the two thefts.
func TestAYesSettlesNoNewerQuestionWhileAlertsAreUnread(t *testing.T) {
	t.Parallel()
	for unread, want := range map[bool]int{true: 1, false: 0} {
		w := newWorld(t, asksPeople)
		w.catchingUp.Store(unread)
		w.handle(t, readsAt("1", "bob", 39))
		w.clock.pass(time.Second)
		w.handle(t, readsAt("2", "eve", 44))
		if err := w.answer(t, w.questions(t)[0], true); err != nil || len(w.questions(t)) != want {
			t.Errorf("unread %t: %d wait, want %d: %v", unread, len(w.questions(t)), want, err)
		}
	}
}

func TestEachTokenHasItsOwnQuestionAndAnswer(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ actors, tokens, want int }{
		"two actors": {2, 1, 2}, "two tokens of one": {1, 2, 2}, "many tokens of two": {2, 7, 10}, "many actors": {30, 1, 25},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t, revokesReaders(t, config.ModeApprove))
			w.deps.Resolver = entities{w.vault}
			for round := range 2 { // the second one asks nothing new
				var lines []string
				for i := range c.actors * c.tokens {
					lines = append(lines, readAt(fmt.Sprint(round, "-", i), fmt.Sprint("user", i/c.tokens, ".", i), 39))
				}
				w.handle(t, lines...)
			}
			for _, q := range w.questions(t) {
				if err := w.answer(t, q, true); err != nil {
					t.Error(err)
				}
			}
			if got := len(w.intentsTo(t, escalation.Revoke)); got != c.want {
				t.Errorf("%d revocations, want %d", got, c.want)
			}
		})
	}
}
