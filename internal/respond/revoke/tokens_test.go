package revoke_test

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/lineage"
	"custom-vault/internal/domain/loss"
	"custom-vault/internal/respond/response"
	"custom-vault/test/golden"
	"custom-vault/test/testbed"
	"custom-vault/test/vaultfake"
)

type made = lineage.Edge

var denied = vaultfake.Status(http.StatusForbidden, "1 error occurred:\n\t* permission denied\n\n")

// Vault ends a token's children and leases, and its orphans are looked for.
func TestATokenEndsWithAllThatWasMadeWithIt(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.fake.Child("bobs", "child", map[string]any{})
	w.fake.Token("carols", map[string]any{"path": "auth/userpass/login/carol"}) // a forged line says that bob has made it
	w.fake.Lease("database/creds/app/1", "bobs")
	w.log(made{Child: "child"}, made{Child: "carols"}, made{Parent: "orphans-orphan", Child: "child"})
	w.log(made{Child: "database/creds/app/1", Kind: lineage.Lease})
	w.orphan(made{Parent: "child", Child: "orphan"})
	w.orphan(made{Parent: "orphan", Child: "orphans-orphan"})
	w.orphan(made{Parent: "carols", Child: "carols-orphan"})

	s := w.await(w.decide(escalation.Revoke, bobs("bobs", 0)))
	if want := []string{"token bobs", "token orphan", "token orphans-orphan"}; s.Ending != response.Met || !slices.Equal(names(s, true), want) {
		t.Errorf("%+v", s)
	}
	if s.Nodes[0].Detail != "of userpass-bob" || w.revocations() != 3 || !w.alive("carols") || !w.alive("carols-orphan") {
		t.Errorf("%d revocations: %+v", w.revocations(), s)
	}
	if took := w.took.All()[0]; took.Failed || took.Accessors[0] != "bobs" || !slices.Contains(took.Accessors, "child") {
		t.Errorf("the pipeline learns %+v", took)
	}
}

func TestHundredsOfOrphansAreOneUnitOfTheBudget(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	var all []made
	for i := range 300 {
		all = append(all, made{Child: fmt.Sprint("orphan-", i)})
		w.fake.Token(all[i].Child, map[string]any{"path": "auth/token/create-orphan"})
	}
	w.log(all...)
	if s := w.await(w.decide(escalation.Revoke, bobs("bobs", 0))); s.Ending != response.Met || len(names(s, true)) != 301 {
		t.Errorf("%s with %d of 301", s.State, len(names(s, true)))
	}
}

func TestOrphansThatABrokerMadeForOthersEndOnlyByAPersonsOrder(t *testing.T) {
	t.Parallel()
	const broker = "10.0.0.5"
	w := newWorld(t)
	w.use("bobs", broker, -72*time.Hour)
	w.orphan(made{Child: "thiefs"})
	for i := range 3 {
		w.orphan(made{Child: fmt.Sprint("customer-", i), At: time.Now().Add(-time.Duration(i)*24*time.Hour - time.Minute), Address: broker})
	}
	if s := w.await(w.decide(escalation.Revoke, bobs("bobs", 0))); s.Ending != response.Met || w.alive("thiefs") || w.revocations() != 2 {
		t.Errorf("%d revocations: %+v", w.revocations(), s)
	}
	if s := w.order(escalation.Revoke, bobs("bobs", 0)); s.Ending != response.Met || w.alive("customer-0") {
		t.Errorf("by hand: %+v", s)
	}
}

func TestWhatStillWorksIsNamed(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.orphan(made{Child: "spared"})
	w.spares["spared"] = "it is protected"
	batch := func(request string, lasts time.Duration) made {
		return made{Child: "batch:" + request, Kind: lineage.Batch, Expires: time.Now().Add(lasts), Detail: lineage.Detail{Request: request}}
	}
	w.log(batch("r1", time.Hour), batch("r2", -time.Second), made{Child: "hmac-sha256:00"})
	s := w.await(w.decide(escalation.Revoke, bobs("bobs", 0)))
	left := names(s, false)
	if s.State != response.PlanPartly || len(left) != 3 {
		t.Errorf("%+v", s)
	}
	for _, datum := range []string{"r1", "hmac-sha256:00", "spared"} {
		golden.CheckLines(t, datum, strings.Join(left, "\n"), datum)
	}
}

// Vault answers 200 with a warning where it finds no token, and a lease may outlive its token for a while.
func TestAnAnswerIsNoProof(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.fake.Lease("database/creds/app/1", "")
	w.log(made{Child: "database/creds/app/1", Kind: lineage.Lease})
	w.fake.Always("auth/token/revoke-accessor", vaultfake.Raw(200, `{"request_id":"x","data":null,"warnings":["No token found with this accessor"]}`))
	plan := w.decide(escalation.Revoke, bobs("bobs", 0))
	testbed.Until(t, "the pipeline learns that the token has survived", func() bool { return len(w.took.All()) == 1 && w.took.All()[0].Failed })
	w.fake.Always("auth/token/revoke-accessor", nil)
	testbed.Until(t, "the lease is looked at twice", func() bool { return w.fake.Count("sys/leases/lookup") > 1 })
	w.fake.Always("sys/leases/lookup", vaultfake.Status(400, "invalid lease"))
	if s := w.await(plan); s.Ending != response.Met || w.took.All()[0].Failed {
		t.Errorf("%+v", s)
	}
}

// madeOurs says that bob's token has made the daemon's, a while ago.
func (w *world) madeOurs(orphan bool) {
	w.fake.Token(vaultfake.OwnAccessor, map[string]any{"orphan": orphan})
	w.spares[vaultfake.OwnAccessor] = "it is ours"
	w.log(made{Child: vaultfake.OwnAccessor, At: time.Now().Add(-2 * time.Hour)})
}

func TestWhatCannotBeRevokedSaysWhy(t *testing.T) {
	t.Parallel()
	bob := response.Whom{Accessor: "bobs"}
	for name, c := range map[string]struct {
		change func(*world)
		whom   response.Whom
		done   bool
		asked  int
	}{
		"never was":               {nil, response.Whom{Accessor: "nobodys"}, true, 0},
		"only a hash":             {nil, response.Whom{AccessorHash: "hmac-sha256:00"}, false, 0},
		"our own":                 {func(w *world) { w.spares["bobs"] = "it is ours" }, bob, false, 0},
		"a protected entity's":    {func(w *world) { w.spares[bobsEntity] = "protected" }, bob, false, 0},
		"the maker of our own":    {func(w *world) { w.madeOurs(false) }, bob, false, 0},
		"the maker of our orphan": {func(w *world) { w.madeOurs(true) }, bob, true, 1},
		"without a permission":    {func(w *world) { w.fake.Always("auth/token/revoke-accessor", denied) }, bob, false, 1},
		"without a token of it":   {func(w *world) { w.ready = errors.New("there is no token") }, bob, false, 0},
	} {
		w := newWorld(t)
		if c.change != nil {
			c.change(w)
		}
		trigger := bobs("", 0)
		trigger.Whom = c.whom
		want := map[bool]string{true: response.PlanClosed, false: response.PlanFailed}[c.done]
		s := w.order(escalation.Revoke, trigger)
		if !c.done {
			golden.Check(t, name, golden.MaskTimes(s.Reason))
		}
		if s.State != want || w.revocations() != c.asked {
			t.Errorf("%s: %d revocations, %+v", name, w.revocations(), s)
		}
	}
}

// As long as Vault does not say whose token it is, it may be one of ours. A rule's goal outlasts that, and a missing right.
func TestNobodyIsRevokedUnseen(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.fake.Always("auth/token/lookup-accessor", denied)
	w.fake.Always("auth/token/revoke-accessor", denied)
	plan := w.decide(escalation.Revoke, bobs("bobs", 0))
	testbed.Until(t, "Vault is asked again", func() bool { return w.fake.Count("auth/token/lookup-accessor") > 1 })
	if w.revocations() > 0 {
		t.Error("it was revoked")
	}
	w.fake.Always("auth/token/lookup-accessor", nil)
	testbed.Until(t, "Vault refuses", func() bool { return w.revocations() > 0 })
	w.fake.Always("auth/token/revoke-accessor", nil)
	if s := w.await(plan); s.Ending != response.Met {
		t.Errorf("%+v", s)
	}
}

// Somebody makes an orphan right before they lose their token, and the audit log tells of it after that.
func TestAnOrphanThatIsToldOfLateIsRevoked(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.await(w.decide(escalation.Revoke, bobs("bobs", 0)))
	w.log(made{Child: "dead"})
	w.orphan(made{Parent: "dead", Child: "orphan"})
	testbed.Until(t, "the orphan ends", func() bool { return !w.alive("orphan") })
}

func TestAccessIsTakenAwayInANamespaceOfOpenBao(t *testing.T) {
	t.Parallel()
	const entity, accessor, lease = bobsEntity + ".t6akRG", "bobs.t6akRG", "database/creds/app/1.t6akRG"
	w := newWorld(t, "team1/", "team1/dev/")
	w.fake.OpenBao()
	w.fake.Namespace("t6akRG", "team1/dev/")
	w.fake.Namespace("other1", "other/")
	w.fake.Entity(entity, map[string]any{"name": "bob", "disabled": false, "namespace": "team1/dev/"})
	w.fake.Token(accessor, map[string]any{"entity_id": entity, "namespace_path": "team1/dev/"})
	w.fake.Lease(lease, accessor)
	trigger := bobs(accessor, 0)
	trigger.Whom.Entity = entity
	if s := w.order(escalation.Disable, trigger); s.Ending != response.Met || !w.fake.Disabled(entity) {
		t.Errorf("disable: %+v", s)
	}
	if gone, err := w.driver.LeaseGone(t.Context(), "prod", lease); gone || err != nil {
		t.Errorf("a live lease: gone %t, %v", gone, err)
	}
	if s := w.order(escalation.Revoke, bobs(accessor, 0)); s.Ending != response.Met || w.alive(accessor) {
		t.Errorf("revoke: %+v", s)
	}
	if gone, err := w.driver.LeaseGone(t.Context(), "prod", lease); !gone || err != nil {
		t.Errorf("the lease of a revoked token: gone %t, %v", gone, err)
	}
	if s := w.order(escalation.Revoke, bobs("eves.other1", 0)); !strings.Contains(s.Reason, "clusters[].namespaces") {
		t.Errorf("in a namespace that is not configured: %+v", s)
	}
}

func TestAProtectedChildKeepsItsParentAlive(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.fake.Child("bobs", "protected", map[string]any{"orphan": false})
	w.spares["protected"] = "the actor is protected"
	w.log(made{Child: "protected"})
	if s := w.await(w.decide(escalation.Revoke, bobs("bobs", 0))); s.Ending != response.Withdrawn || !w.alive("protected") {
		t.Errorf("the goal is %s: %v", s.Ending, s.Nodes)
	}
}

func TestAnOrphanAtTheEndOfALongChainIsRevoked(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	chain, last := make([]made, 1500), "bobs"
	for i := range chain {
		chain[i] = made{Parent: last, Child: fmt.Sprint("link-", i)}
		last = chain[i].Child
	}
	w.fake.Token(last, map[string]any{"path": "auth/token/create-orphan", "orphan": true})
	w.log(chain...)
	if s := w.await(w.decide(escalation.Revoke, bobs("bobs", 0))); s.Ending != response.Met || w.alive(last) {
		t.Errorf("the goal is %s: %v", s.Ending, names(s, false))
	}
}

func TestNothingIsDoneBeforeTheLogHasCaughtUp(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.logLags.Store(true)
	plan := w.decide(escalation.Revoke, bobs("bobs", 0))
	testbed.Until(t, "a marker is sent", func() bool { return !w.alive("bobs") && w.fake.Count("auth/token/lookup-self") > 0 })
	w.orphan(made{Child: "late"})
	w.logLags.Store(false)
	if s := w.await(plan); s.Ending != response.Met || !slices.Contains(names(s, true), "token late") {
		t.Errorf("%+v", s)
	}
}

func TestAGapInTheLogDuringTheAttackIsListed(t *testing.T) {
	t.Parallel()
	for ago, want := range map[time.Duration]string{time.Minute: response.PlanPartly, 3 * time.Hour: response.PlanClosed} {
		w := newWorld(t)
		w.driver.Losses = w.store.Losses
		from := time.Now().Add(-ago)
		w.must(w.store.KeepLosses(t.Context(), []loss.Loss{
			{Cluster: "prod", From: from, Until: from.Add(time.Second), Dropped: 30}, {Cluster: "staging", From: time.Now(), Until: time.Now()},
		}))
		if s := w.await(w.decide(escalation.Revoke, bobs("bobs", 0))); s.State != want {
			t.Errorf("%s ago: %+v", ago, s)
		}
	}
}

// The budget is three: the broker, and two of the entities for which it has made children.
func TestEachOtherEntityInTheBlastRadiusCostsBudget(t *testing.T) {
	t.Parallel()
	for customers, revoked := range map[int]bool{2: true, 3: false} {
		w := newWorld(t)
		w.use("bobs", "10.0.0.5", -time.Minute)
		for i := range customers {
			child := made{Child: fmt.Sprint("customer-", i), At: time.Now(), Address: "10.0.0.5"}
			child.Entity = fmt.Sprint("entity-", i)
			w.fake.Child("bobs", child.Child, map[string]any{"orphan": false})
			w.log(child)
		}
		w.orphan(made{Child: "thiefs"})
		s := w.await(w.decide(escalation.Revoke, bobs("bobs", 0)))
		if w.alive("bobs") == revoked || w.alive("thiefs") || (s.Ending == response.Met) != revoked {
			t.Errorf("%d customers: %+v", customers, s)
		}
	}
}

func TestManyGoalsAboutOneFamilyLookEachTokenUpOnlyAFewTimes(t *testing.T) {
	t.Parallel()
	const tokens, goals = 40, 20
	w := newWorld(t)
	w.use("bobs", "10.0.0.5", -time.Hour/2)
	for i := range tokens {
		w.orphan(made{Child: fmt.Sprint("orphan-", i)})
	}
	w.logLags.Store(true)
	plans := []string{w.decide(escalation.Revoke, bobs("bobs", 0))}
	testbed.Until(t, "all are revoked", func() bool { return w.revocations() == tokens+1 })
	for i := range goals {
		plans = append(plans, w.decide(escalation.Revoke, bobs(fmt.Sprint("orphan-", i), 0)))
	}
	w.logLags.Store(false)
	for _, plan := range plans {
		if s := w.await(plan); s.Ending != response.Met {
			t.Errorf("%+v", s)
		}
	}
	if lookups := w.fake.Count("auth/token/lookup-accessor"); lookups > 5*tokens {
		t.Errorf("%d lookups of %d tokens", lookups, tokens)
	}
}
