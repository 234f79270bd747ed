package approval_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/tidwall/gjson"

	"custom-vault/internal/domain/access"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	. "custom-vault/internal/respond/approval"
	"custom-vault/internal/respond/ledger"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/store"
	"custom-vault/internal/store/sqlite"
	"custom-vault/internal/store/storetest"
)

const aliceID, bobID, carolID, oncall = 1001, 1002, 1003, 500

func principal(user access.UnixUser) access.Principal {
	grants := access.Table{
		{ID: aliceID, Approve: escalation.Seal}, {ID: oncall, Group: true, Approve: escalation.Seal},
		{ID: carolID, Approve: escalation.Revoke, May: access.Rights()},
	}
	return grants.Principal(user, func(uid uint32) string { return map[uint32]string{aliceID: "alice", bobID: "bob"}[uid] })
}

func logged(uid uint32, groups ...uint32) access.Principal {
	return principal(access.UnixUser{UID: uid, Login: uid, Groups: groups})
}

// Those who answer: alice and bob may approve a seal, carol only that a token is revoked.
var (
	alice   = logged(aliceID)
	bob     = logged(bobID, oncall)
	carol   = logged(carolID)
	sudo    = principal(access.UnixUser{UID: 0, Login: aliceID}) // alice as root
	root    = principal(access.UnixUser{UID: 0, Login: 0})
	mallory = logged(4711)
)

// world is a cluster that a rule wants to seal, and people who are asked.
type world struct {
	*Desk
	config Config
	store  *store.Store
	dir    string
	now    time.Time
	terms  Terms
	state  escalation.State
}

func newWorld(t *testing.T) *world {
	t.Helper()
	w := &world{dir: filepath.Join(t.TempDir(), "state"), now: time.Date(2026, 11, 24, 14, 0, 0, 0, time.UTC), terms: Terms{Needed: 1, Within: 15 * time.Minute}}
	if err := os.Mkdir(w.dir, 0o700); err != nil {
		t.Fatal(err)
	}
	w.config = Config{
		Targets:      []response.Target{{Name: "prod", Nodes: []response.TargetNode{{Name: "vault-1", Agent: "001"}, {Name: "vault-2", Agent: "002"}}}},
		Terms:        func(escalation.Action) Terms { return w.terms },
		Now:          func() time.Time { return w.now },
		ClusterState: func(context.Context, string) (escalation.State, error) { return w.state, nil },
	}
	w.open(t)
	return w
}

// open starts a daemon on the store, with the configuration of now.
func (w *world) open(t *testing.T) {
	t.Helper()
	if w.store != nil {
		if err := w.store.Close(); err != nil {
			t.Fatal(err)
		}
	}
	s, err := sqlite.Open(t.Context(), w.dir)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { s.Close() })
	w.store, w.config.Store = s, s
	w.Desk = NewDesk(w.config)
}

// asks asks people because of somebody's alert, and returns the id.
func (w *world) asks(t *testing.T, subject string, by *Person) string {
	t.Helper()
	trigger := response.Trigger{
		Decision: escalation.Decision{Action: escalation.Notify, Wanted: escalation.Seal, Asks: escalation.Seal, Rule: "r", Severity: 14},
		AlertID:  "1.2", AlertKey: subject, Agent: event.Agent{ID: "001"}, Subject: subject, Name: subject, Deed: subject + " read secret/x", Incident: "inc-1",
		Evidence: response.Evidence{Alerted: w.now},
	}
	a := New(w.config.Targets[0], trigger, w.terms, w.now)
	a.AskedBy = by
	message, err := a.Event("")
	if err != nil {
		t.Fatal(err)
	}
	if err := w.store.Commit(t.Context(), store.Commit{At: w.now, Approvals: []Approval{a}, Events: []event.Message{message}}); err != nil {
		t.Fatal(err)
	}
	return a.ID
}

// intents are the responses that wait, as the responder finds them.
func (w *world) intent(t *testing.T) (intent response.Intent, there bool) {
	t.Helper()
	return storetest.NextIntent(t, w.store, "prod", escalation.Seal)
}

func (w *world) waiting(t *testing.T) (ids []string) {
	t.Helper()
	all, err := w.Waiting(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	for _, a := range all {
		ids = append(ids, a.ID)
	}
	return ids
}

// changeOf are the states that events told, the last with its sentence.
func (w *world) changeOf(t *testing.T) (states, last string) {
	t.Helper()
	rows, err := w.store.Outbox(event.Analysisd).Due(t.Context(), w.now.Add(time.Hour), 100)
	if err != nil {
		t.Fatal(err)
	}
	for _, row := range rows {
		e := gjson.GetBytes(row.Body, "custom_vault")
		states, last = states+" "+e.Get("approval.state").String(), e.Get("sentence").String()
	}
	return strings.TrimSpace(states), last
}

func TestAnApprovedResponseIsCarriedOutExactlyAsItWasShown(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	id := w.asks(t, "eve", nil)
	if _, there := w.intent(t); there {
		t.Fatal("a response waits before anybody has approved it")
	}
	w.now = w.now.Add(10 * time.Minute)
	a, err := w.Answer(t.Context(), bob, id, true, "I saw it")
	if err != nil || a.State != Approved {
		t.Fatalf("%+v, %v", a, err)
	}
	intent, there := w.intent(t)
	if !there {
		t.Fatal("no response waits")
	}
	var trigger response.Trigger
	if err := json.Unmarshal([]byte(intent.Detail), &trigger); err != nil {
		t.Fatal(err)
	}
	if _, err := response.Authorise(intent, trigger, w.config.Targets[0]); err != nil {
		t.Errorf("it has no authority: %v", err)
	}
	if _, err := response.Authorise(intent, response.Trigger{Decision: trigger.Decision}, w.config.Targets[0]); err == nil {
		t.Error("it has the authority of an armed decision")
	}
	other := response.Target{Name: "prod", Nodes: w.config.Targets[0].Nodes[:1]}
	if _, err := response.Authorise(intent, trigger, other); err == nil || !strings.Contains(err.Error(), id) {
		t.Errorf("for other nodes: %v", err)
	}
	if waited := gjson.Get(intent.Detail, "evidence.waited_ms").Int(); waited != (10 * time.Minute).Milliseconds() {
		t.Errorf("the alert is held to be older by the %d ms that it waited for people", waited)
	}
	if states, last := w.changeOf(t); states != "waiting approved" || !strings.Contains(last, `bob ("I saw it")`) {
		t.Errorf("told %s: %s", states, last)
	}
}

// Each of these answers is refused, and nothing follows from it.
func TestWhoseAnswerIsRefused(t *testing.T) {
	t.Parallel()
	askedBy := func(who access.Principal) *Person { return &Person{Person: who.Person, Name: "x"} }
	yes := func(who ...access.Principal) []access.Principal { return who }
	for name, c := range map[string]struct {
		needed  int
		askedBy *Person
		before  []access.Principal
		who     access.Principal
		want    error // nil: an access.Refused
		later   time.Duration
	}{
		"a stranger":                        {who: mallory},
		"of a group that may only less":     {who: carol},
		"too late":                          {who: alice, later: 15 * time.Minute, want: ErrOver},
		"a second time":                     {needed: 2, before: yes(alice), who: alice, want: ErrAnswered},
		"a second time, as root":            {needed: 2, before: yes(alice), who: sudo, want: ErrAnswered},
		"a second time, as bob":             {needed: 2, before: yes(alice), who: principal(access.UnixUser{UID: bobID, Groups: []uint32{oncall}, Login: aliceID}), want: ErrAnswered},
		"a second time, by a forged login":  {needed: 2, before: yes(alice), who: principal(access.UnixUser{UID: aliceID, Login: 4242}), want: ErrAnswered},
		"who ended before he was seen":      {needed: 2, who: principal(access.UnixUser{UID: aliceID, Login: aliceID, Hidden: true}), want: ErrNameless},
		"after it was approved":             {before: yes(bob), who: alice, want: ErrOver},
		"who has asked himself":             {askedBy: askedBy(alice), who: alice, want: ErrOwn},
		"who has asked as root":             {askedBy: askedBy(sudo), who: alice, want: ErrOwn},
		"root, who may have asked":          {askedBy: askedBy(alice), who: root, want: ErrNameless},
		"root, who may have answered":       {needed: 2, before: yes(alice), who: root, want: ErrNameless},
		"whoever, where root has asked":     {askedBy: askedBy(root), who: alice, want: ErrOwn},
		"root, as the first of two people":  {needed: 2, who: root, want: ErrNameless},
		"whom the kernel cannot name":       {who: logged(access.Nobody, oncall)},
		"a stranger with the number of one": {who: logged(oncall)},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t)
			w.terms.Needed = max(1, c.needed)
			id := w.asks(t, "eve", c.askedBy)
			for _, who := range c.before {
				if _, err := w.Answer(t.Context(), who, id, true, ""); err != nil {
					t.Fatal(err)
				}
			}
			_, there := w.intent(t)
			w.now = w.now.Add(c.later)
			a, err := w.Answer(t.Context(), c.who, id, true, "")
			refused := new(access.Refused)
			if c.want == nil && !errors.As(err, &refused) || c.want != nil && !errors.Is(err, c.want) {
				t.Errorf("%+v, %v; want %v", a, err, c.want)
			}
			if _, now := w.intent(t); now != there {
				t.Error("a response follows")
			}
		})
	}
}

func TestTwoPeopleAreTwoPeople(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.terms.Needed = 2
	id := w.asks(t, "eve", nil)
	if a, err := w.Answer(t.Context(), sudo, id, true, ""); err != nil || a.State != Waiting {
		t.Fatalf("%+v, %v", a, err)
	}
	if states, last := w.changeOf(t); states != "waiting waiting" || !regexp.MustCompile(`\b1\D+2\b`).MatchString(last) {
		t.Errorf("told %s: %s", states, last)
	}
	a, err := w.Answer(t.Context(), bob, id, true, "")
	if err != nil || a.State != Approved {
		t.Fatalf("%+v, %v", a, err)
	}
	intent, _ := w.intent(t)
	if by := gjson.Get(intent.Detail, "consent.by").Raw; by != `["alice","bob"]` {
		t.Errorf("approved by %s", by)
	}
}

func TestOneNoIsEnough(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.terms.Needed = 2
	id := w.asks(t, "eve", nil)
	for _, c := range []struct {
		who  access.Principal
		yes  bool
		want error
	}{{alice, true, nil}, {bob, false, nil}, {root, true, ErrNameless}, {bob, true, ErrOver}} {
		if _, err := w.Answer(t.Context(), c.who, id, c.yes, "a test of ours"); !errors.Is(err, c.want) && !errors.Is(err, ErrOver) {
			t.Errorf("%v, want %v", err, c.want)
		}
	}
	if _, there := w.intent(t); there {
		t.Error("a response follows")
	}
	states, last := w.changeOf(t)
	if states != "waiting waiting denied" || !strings.Contains(last, `bob ("a test of ours")`) ||
		!strings.Contains(last, "vault operator seal") {
		t.Errorf("told %s: %s", states, last)
	}
}

// The daemon was off when the time was over.
func TestWithoutAnAnswerItIsNo(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	id := w.asks(t, "eve", nil)
	w.open(t)
	if got := w.waiting(t); !slices.Equal(got, []string{id}) {
		t.Fatalf("after a restart there wait %q", got)
	}
	w.now = w.now.Add(14 * time.Minute)
	w.reviewWaiting(t)
	if len(w.waiting(t)) != 1 {
		t.Fatal("it does not wait to its deadline")
	}
	w.now = w.now.Add(time.Minute)
	w.reviewWaiting(t)
	if len(w.waiting(t)) != 0 {
		t.Error("it waits longer")
	}
	if states, last := w.changeOf(t); states != "waiting lapsed" || !strings.Contains(last, "14:15 UTC") {
		t.Errorf("told %s: %s", states, last)
	}
	if _, err := w.Answer(t.Context(), alice, id, true, ""); !errors.Is(err, ErrOver) || !strings.Contains(err.Error(), "14:15:00 UTC") {
		t.Error(err)
	}
}

func (w *world) reviewWaiting(t *testing.T) {
	t.Helper()
	if err := Look(w.Desk, t.Context()); err != nil {
		t.Fatal(err)
	}
}

// A node was added, and somebody approves what he was shown before. He is asked anew, also if nobody has looked yet.
func TestAChangedPlanIsAskedAboutAnew(t *testing.T) {
	t.Parallel()
	for _, looked := range []bool{false, true} {
		w := newWorld(t)
		old, before := w.asks(t, "eve", nil), w.config.Targets
		w.now = w.now.Add(time.Minute)
		w.config.Targets = []response.Target{{Name: "prod", Nodes: append(slices.Clone(before[0].Nodes), response.TargetNode{Name: "vault-3", Agent: "003"})}}
		w.open(t)
		if looked {
			w.reviewWaiting(t)
		}
		want := ErrReplaced
		if looked {
			want = ErrOver
		}
		if _, err := w.Answer(t.Context(), alice, old, true, ""); !errors.Is(err, want) {
			t.Errorf("%v, want %v", err, want)
		}
		if _, there := w.intent(t); there {
			t.Fatal("the old plan is carried out")
		}
		now := w.waiting(t)
		if len(now) != 1 || now[0] == old {
			t.Fatalf("there wait %q", now)
		}
		states, last := w.changeOf(t)
		if states != "waiting waiting" || !strings.Contains(last, old) || !strings.Contains(last, "enrich approve "+now[0]) {
			t.Errorf("told %s: %s", states, last)
		}
		w.now, w.config.Targets = w.now.Add(time.Minute), before // and back again
		w.open(t)
		w.reviewWaiting(t)
		back := w.waiting(t)
		if len(back) != 1 || back[0] == now[0] {
			t.Fatalf("after the change was undone there wait %q", back)
		}
		if a, err := w.Answer(t.Context(), alice, back[0], true, ""); err != nil || a.State != Approved {
			t.Errorf("%+v, %v", a, err)
		}
	}
}

func TestAReplacedApprovalKeepsTheTimeThatPeopleTook(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.asks(t, "eve", nil)
	w.now, w.Targets[0].Nodes[0].Name = w.now.Add(10*time.Minute), "vault-a"
	w.reviewWaiting(t)
	w.now = w.now.Add(time.Minute)
	if _, err := w.Answer(t.Context(), alice, w.waiting(t)[0], true, ""); err != nil {
		t.Fatal(err)
	}
	intent, _ := w.intent(t)
	if waited := gjson.Get(intent.Detail, "evidence.waited_ms").Int(); waited != (11 * time.Minute).Milliseconds() {
		t.Errorf("the alert has waited %d ms for people, want 11 minutes", waited)
	}
}

func TestOneApprovalSettlesTheOthers(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	eve, mallory := w.asks(t, "eve", nil), w.asks(t, "mallory", nil)
	if _, err := w.Answer(t.Context(), alice, mallory, true, ""); err != nil {
		t.Fatal(err)
	}
	if got := w.waiting(t); len(got) != 0 {
		t.Errorf("there wait %q", got)
	}
	if _, err := w.Answer(t.Context(), bob, eve, true, ""); !errors.Is(err, ErrOver) ||
		!strings.Contains(err.Error(), Outcome(Approval{State: Settled, Ended: w.now})) {
		t.Error(err)
	}
	if states, _ := w.changeOf(t); states != "waiting waiting approved" {
		t.Errorf("told %s", states)
	}
}

// The ledger says who was asked what, who has answered, and how it ended.
func TestTheLedgerHasEachAnswer(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.terms.Needed = 2
	id := w.asks(t, "eve", nil)
	if _, err := w.Answer(t.Context(), alice, id, true, "not ours"); err != nil {
		t.Fatal(err)
	}
	w.now = w.now.Add(time.Hour)
	w.reviewWaiting(t)
	reader, err := sqlite.OpenReader(w.dir)
	if err != nil {
		t.Fatal(err)
	}
	defer reader.Close()
	var got []string
	err = reader.Ledger(t.Context(), 0, func(row ledger.Row) bool {
		e, err := row.Decode()
		if err != nil || e.Act != id || e.Sums["plan"] == "" {
			t.Errorf("%+v, %v", e, err)
		}
		got = append(got, fmt.Sprintf("%s by %q %s %t", e.Kind, e.By, e.Outcome, e.Ends))
		return true
	})
	want := []string{`asked by "rule r"  false`, `answered by "alice (uid 1001)" waiting false`, `answered by "" lapsed true`}
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("%v; the ledger has %q, want %q", err, got, want)
	}
}

// Somebody has sealed the cluster by hand. There is nothing left to approve, and nobody is told that Vault is open.
func TestWhatIsSealedNeedsNoApproval(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.state.Closed.At = w.now.Add(-time.Minute)
	id := w.asks(t, "eve", nil)
	if w.reviewWaiting(t); len(w.waiting(t)) != 1 {
		t.Fatal("a seal from before the question has ended it")
	}
	w.state.Closed.At = w.now.Add(time.Minute)
	w.now = w.now.Add(2 * time.Minute)
	if _, err := w.Answer(t.Context(), alice, id, true, ""); !errors.Is(err, ErrOver) ||
		!strings.Contains(err.Error(), Outcome(Approval{State: Moot})) {
		t.Error(err)
	}
	if states, _ := w.changeOf(t); states != "waiting" || len(w.waiting(t)) != 0 {
		t.Errorf("told %s, and %d wait", states, len(w.waiting(t)))
	}
}

// While all responses are halted, a yes would be lost. A no is taken.
func TestNobodyApprovesWhatIsHalted(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	halted := true
	w.config.Halted = func() bool { return halted }
	w.open(t)
	id, other := w.asks(t, "eve", nil), w.asks(t, "mallory", nil)
	if _, err := w.Answer(t.Context(), alice, id, true, ""); !errors.Is(err, ErrHalted) || len(w.waiting(t)) != 2 {
		t.Errorf("%v, and %d wait", err, len(w.waiting(t)))
	}
	if a, err := w.Answer(t.Context(), alice, other, false, "no"); err != nil || a.State != Denied {
		t.Errorf("%+v, %v", a, err)
	}
	halted = false
	if a, err := w.Answer(t.Context(), alice, id, true, ""); err != nil || a.State != Approved {
		t.Errorf("%+v, %v", a, err)
	}
}

// One approval is there when the configuration begins to ask for two.
func TestAReloadCanAskForMorePeople(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	id := w.asks(t, "eve", nil)
	w.terms.Needed = 2
	if a, err := w.Answer(t.Context(), alice, id, true, ""); err != nil || a.State != Waiting {
		t.Errorf("%+v, %v", a, err)
	}
	if a, err := w.Answer(t.Context(), bob, id, true, ""); err != nil || a.State != Approved {
		t.Errorf("%+v, %v", a, err)
	}
}

func TestNobodyAnswersWhatIsNotThere(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	if _, err := w.Answer(t.Context(), alice, "apr-0", true, ""); !errors.Is(err, ErrUnknown) {
		t.Error(err)
	}
}

// Many say yes and no at once. One outcome counts, is told once, and leads to one response or to none.
func TestOneOutcomeHoweverManyAnswer(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.open(t)
	var all sync.WaitGroup
	for round := range 5 {
		w.now = w.now.Add(time.Second)
		id := w.asks(t, "eve", nil)
		outcomes := make(chan State, 20)
		for i := range cap(outcomes) {
			all.Go(func() {
				a, err := w.Answer(context.WithoutCancel(t.Context()), principal(access.UnixUser{UID: 0, Login: uint32(2000 + i)}), id, i%2 == 0, "")
				if err == nil {
					outcomes <- a.State
				} else if !errors.Is(err, ErrOver) {
					t.Error(err)
				}
			})
		}
		all.Wait()
		close(outcomes)
		if len(outcomes) != 1 {
			t.Fatalf("%d answers were taken", len(outcomes))
		}
		outcome := <-outcomes
		intent, there := w.intent(t)
		if there != (outcome == Approved) {
			t.Errorf("round %d: %s, and a response: %t", round, outcome, there)
		}
		if there {
			storetest.DropIntent(t, w.store, intent.ID)
		}
	}
}

// Release 0.1.0 stored a person as Unix users only. Such a yes still counts once.
func TestAStoredAnswerStillNamesItsPerson(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.terms.Needed = 2
	id := w.asks(t, "mallory", nil)
	old, err := Parse(`{"answers":[{"by":{"uid":1001,"known":true,"name":"alice"},"yes":true}]}`)
	if err == nil {
		err = w.store.ChangeApproval(t.Context(), id, func(a Approval) (Change, error) {
			a.Answers = old.Answers
			return Change{At: w.now, Approval: &a}, nil
		})
	}
	if err != nil {
		t.Fatal(err)
	}
	if _, err := w.Answer(t.Context(), sudo, id, true, ""); !errors.Is(err, ErrAnswered) {
		t.Errorf("alice through sudo: %v", err)
	}
	if a, err := w.Answer(t.Context(), bob, id, true, ""); err != nil || a.State != Approved {
		t.Errorf("bob: %s, %v", a.State, err)
	}
}

func TestAYesCanBeTakenBackUntilTheLastOne(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.terms.Needed = 2
	id := w.asks(t, "mallory", nil)
	if _, err := w.Answer(t.Context(), alice, id, true, ""); err != nil {
		t.Fatal(err)
	}
	if a, err := w.Answer(t.Context(), alice, id, false, "it was a test"); err != nil || a.State != Denied {
		t.Errorf("alice: %s, %v", a.State, err)
	}
	if _, err := w.Answer(t.Context(), bob, id, true, ""); !errors.Is(err, ErrOver) {
		t.Errorf("bob: %v", err)
	}
}
