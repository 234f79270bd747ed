package e2e

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"custom-vault/lab/testbed/phrase"
	"custom-vault/lab/vault"
)

type clients = map[string]*vault.Client

func TestTheStolenTokenEndsWhicheverOfItsDescendantsReads(t *testing.T) {
	t.Parallel()
	for name, reader := range map[string]func(*theft) *vault.Client{
		"a child":       func(w *theft) *vault.Client { return w.makes(w.thief, "create", nil) },
		"a batch child": func(w *theft) *vault.Client { return w.makes(w.thief, "create", map[string]any{"type": "batch"}) },
		"a one-use token": func(w *theft) *vault.Client {
			return w.makes(w.thief, "create", map[string]any{"num_uses": 1})
		},
		"an orphan that has revoked itself": func(w *theft) *vault.Client {
			must(w.t, w.Daemon.Stop())
			made := w.makes(w.thief, "create-orphan", nil)
			takeBait(w.t, made)
			w.write(made, "auth/token/revoke-self", nil)
			must(w.t, w.Daemon.Start(w.t.Context()))
			return made
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newTheft(t)
			owners, spare := w.makes(w.owner, "create-orphan", nil), w.makes(w.thief, "create-orphan", nil)
			read := reader(w)
			takeBait(t, read)
			w.revocationEnds("proved")
			w.wantReads(false, clients{"the stolen token": w.thief, "his spare orphan": spare, "the reader": read})
			w.wantReads(true, clients{"the owner's orphan": owners, "the owner's next login": w.logIn(w.bob, ownersAddress)})
		})
	}
}

func TestAllThatTheThiefHasMadeEndsOrIsListed(t *testing.T) {
	t.Parallel()
	w := newTheft(t)
	w.addRole()
	w.write(w.root, "identity/oidc/key/k", map[string]any{"allowed_client_ids": []string{"*"}})
	w.write(w.root, "identity/oidc/role/r", map[string]any{"key": "k"})
	owners, thiefs := w.secretID(w.owner), w.secretID(w.thief)
	password := map[string]any{"password": "his", "token_policies": []string{"maker"}}
	w.write(w.thief, "auth/userpass/users/Used", password)
	w.write(w.thief, "auth/userpass/users/dormant", password)
	used := w.tryLogin(thiefsAddress, "auth/userpass/login/USED", password)
	_, err := w.thief.Read(t.Context(), "identity/oidc/token/r")
	must(t, err)
	cut := w.makes(w.thief, "create-orphan", map[string]any{"meta": map[string]string{strings.Repeat("k", 70_000): "v"}})

	takeBait(t, w.thief)
	remaining := w.revocationEnds("partly")
	wantText(t, remaining, "vault delete auth/userpass/users/dormant")
	wantWording(t, remaining)
	w.wantReads(false, clients{
		"his secret id": w.tryLogin(thiefsAddress, "auth/approle/login", thiefs), "the orphan of a cut record": cut,
		"his user's token": used, "his user": w.tryLogin(thiefsAddress, "auth/userpass/login/used", password),
	})
	w.wantReads(true, clients{"the owner's secret id": w.tryLogin(ownersAddress, "auth/approle/login", owners)})

	must(t, w.Daemon.Stop())
	must(t, w.Daemon.Start(t.Context()))
	dormant := w.tryLogin("203.0.113.5", "auth/userpass/login/dormant", password)
	awaitFor(t, patience, "the listed user is stopped after his first login", func() bool {
		return !works(t, dormant) && w.tryLogin("203.0.113.5", "auth/userpass/login/dormant", password) == nil
	})
}

func TestAStolenLoginEndsAndItsNeighboursWorkOn(t *testing.T) {
	t.Parallel()
	t.Run("one of two secret ids", func(t *testing.T) {
		t.Parallel()
		w := newTheft(t)
		w.addRole()
		stolen, other := w.secretID(w.root), w.secretID(w.root)
		w.tryLogin(ownersAddress, "auth/approle/login", stolen)
		neighbour := w.tryLogin("10.40.0.8", "auth/approle/login", other)
		spare := w.tryLogin(thiefsAddress, "auth/approle/login", stolen)
		takeBait(t, w.tryLogin(thiefsAddress, "auth/approle/login", stolen))
		w.revocationEnds("proved")
		w.wantReads(false, clients{"his other login": spare, "the secret id": w.tryLogin(thiefsAddress, "auth/approle/login", stolen)})
		w.wantReads(true, clients{"a neighbour": neighbour, "its secret id": w.tryLogin(ownersAddress, "auth/approle/login", other)})
	})
	t.Run("a password", func(t *testing.T) {
		t.Parallel()
		w := newTheft(t)
		takeBait(t, w.logIn(w.bob, thiefsAddress))
		w.revocationEnds("proved")
		if _, err := w.bob.From(thiefsAddress).Login(t.Context()); err == nil {
			t.Error("he logs in again")
		}
		w.enrich(t, 0, "undo", "bob")
		w.wantReads(true, clients{"the owner": w.owner})
	})
	t.Run("a password, and disabling is not armed", func(t *testing.T) {
		t.Parallel()
		w := newTheft(t, "revoke: armed")
		takeBait(t, w.logIn(w.bob, thiefsAddress))
		wantText(t, w.revocationEnds("partly"), "decide.disable", "vault write auth/userpass/users/bob/password")
		again := w.logIn(w.bob, thiefsAddress)
		awaitFor(t, patience, "his next token is revoked", func() bool { return !works(t, again) })
		w.wantReads(true, clients{"the owner": w.owner})
	})
}

func TestAnOldPolicyRevokesAndListsTheRest(t *testing.T) {
	t.Parallel()
	w := newTheft(t)
	must(t, w.root.WritePolicy(t.Context(), "wazuh-respond", `path "auth/token/revoke-accessor" { capabilities = ["update"] }
path "auth/token/lookup-self" { capabilities = ["read"] }`))
	w.addRole()
	w.secretID(w.thief)
	w.makes(w.thief, "create-orphan", map[string]any{"meta": map[string]string{strings.Repeat("k", 70_000): "v"}})
	takeBait(t, w.thief)
	wantText(t, w.revocationEnds("partly"), "auth/approle/role/app/secret-id-accessor/destroy",
		phrase.Text("sweep-cut-record"), "wazuh-respond.hcl")
	w.wantReads(false, clients{"the stolen token": w.thief})
}

// The agent sends its lines every two seconds, and the thief moves on twice a second.
func TestSlowAThiefWhoOutrunsTheLogIsCaughtBeforeAnythingIsCalledDone(t *testing.T) {
	t.Parallel()
	w := newTheftAt(t, 2*time.Second)
	head := w.makes(w.thief, "create-orphan", nil)
	takeBait(t, w.thief)
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	var hopping sync.WaitGroup
	hopping.Go(func() {
		for sleep(ctx, 500*time.Millisecond) {
			made, err := head.Issue(t.Context(), "auth/token/create-orphan", nil)
			if err != nil {
				return
			}
			head = head.WithToken(made.ClientToken)
		}
	})
	w.revocationEnds("proved")
	stop()
	hopping.Wait()
	w.wantReads(false, clients{"his newest orphan": head})
}

// The log stops after the evidence, and the thief moves on to orphans of which the manager knows nothing.
func TestSlowNothingIsCalledDoneWhileTheLogIsBehind(t *testing.T) {
	t.Parallel()
	w := newTheft(t, "revoke: approve")
	takeBaitOnce(t, w.thief)
	question := w.question(t)
	agent := w.Manager.Agent("001")
	agent.SuspendAgentd()
	defer agent.ContinueAgentd()
	head := w.thief
	for range 3 {
		head = w.makes(head, "create-orphan", nil)
	}
	w.enrich(t, 0, "approve", question)
	if first := w.revocationIs("stuck", "proved", "partly"); first.Get("response.state").String() != "stuck" {
		t.Fatalf("his newest orphan reads a secret: %t; %s", w.reads(head), first.Get("sentence"))
	}
	agent.ContinueAgentd()
	w.revocationEnds("proved")
	w.wantReads(false, clients{"his newest orphan": head})
}

func TestWhatTheThiefHasChangedIsListed(t *testing.T) {
	t.Parallel()
	w := newTheft(t)
	must(t, w.root.WritePolicy(t.Context(), "maker", makerPolicy+`
path "identity/group*" { capabilities = ["update"] }
path "identity/lookup/*" { capabilities = ["update"] }
path "sys/policies/acl/*" { capabilities = ["update"] }
path "auth/token/roles/*" { capabilities = ["create", "update"] }`))
	policy := map[string]any{"policy": `path "secret/*" { capabilities = ["read"] }`}
	w.write(w.owner, "sys/policies/acl/owners", policy)
	w.write(w.owner, "auth/userpass/users/carol", map[string]any{"password": "hers"})
	changes := map[string]map[string]any{
		"sys/policies/acl/his": policy, "identity/group/name/his": {"policies": "his"}, "auth/token/roles/his": {"orphan": true},
		"auth/userpass/users/carol/policies": {"token_policies": "his"}, "auth/userpass/users/carol/password": {"password": "his"},
	}
	for path, body := range changes {
		w.write(w.thief, path, body)
	}
	w.write(w.thief, "identity/lookup/group", map[string]any{"name": "his"})
	takeBait(t, w.thief)
	remaining := w.revocationEnds("partly")
	for path := range changes {
		wantText(t, remaining, path)
	}
	for _, harmless := range []string{"acl/owners", "identity/lookup", "vault delete"} {
		if strings.Contains(remaining, harmless) {
			t.Errorf("%s is listed: %s", harmless, remaining)
		}
	}
}

func TestALoginWithAPaddedSecretIDIsListed(t *testing.T) {
	t.Parallel()
	w := newTheft(t)
	w.addRole()
	stolen := w.secretID(w.root)
	w.tryLogin(ownersAddress, "auth/approle/login", stolen)
	padded := map[string]any{"role_id": stolen["role_id"], "secret_id": fmt.Sprint(stolen["secret_id"], " ")}
	aside, err := w.root.WithToken("").From(thiefsAddress).Issue(t.Context(), "auth/approle/login", padded)
	must(t, err)
	takeBait(t, w.tryLogin(thiefsAddress, "auth/approle/login", stolen))
	wantText(t, w.revocationEnds("partly"), "enrich revoke "+aside.Accessor)
	w.wantReads(false, clients{"the padded secret id": w.tryLogin(thiefsAddress, "auth/approle/login", padded)})
}

func TestAProtectedEntitysTokenShieldsItsParent(t *testing.T) {
	t.Parallel()
	w := newTheft(t)
	must(t, w.Daemon.Stop())
	account, err := w.root.AddPerson(t.Context(), "break-glass", "maker")
	must(t, err)
	login, err := account.Login(t.Context())
	must(t, err)
	w.aliasAtTokenStore(login.EntityID, "glass")
	w.configureBait(t, map[string]any{
		"declared": map[string]any{"protected": []string{login.EntityID}}, "decide": map[string]any{"revoke": "armed"},
	})
	must(t, w.Daemon.Start(t.Context()))
	protected := w.makes(w.owner, "create/issuer", map[string]any{"entity_alias": "glass"})
	spare := w.makes(w.thief, "create-orphan", nil)
	takeBait(t, w.thief)
	wantWording(t, w.revocationEnds("partly"))
	w.wantReads(true, clients{"the protected token": protected})
	w.wantReads(false, clients{"the thief's orphan": spare})
}

func TestPeopleAreAskedAgainWhenTheRadiusHasGrown(t *testing.T) {
	t.Parallel()
	w := newTheft(t, "revoke: approve")
	takeBaitOnce(t, w.thief)
	first := w.question(t)
	w.makes(w.thief, "create-orphan", nil)
	var customer *vault.Client
	for range 3 {
		customer = w.makes(w.owner, "create", nil)
	}
	must(t, w.Idle(t.Context()))
	if out, err := w.Run(t.Context(), "approve", first); err != nil || out.Code == 0 || !w.reads(customer) {
		t.Fatalf("the old question was answered: %+v, %v", out, err)
	}
	waiting := w.approvals()
	if waiting.Get("plan.made").Int() != 4 {
		t.Fatalf("the new question: %s", waiting)
	}
	w.enrich(t, 0, "approve", waiting.Get("id").String())
	w.revocationEnds("proved")
}

// That the goal lasts through a seal of hours is in the simulator's revocations-outlast-a-seal.txt.
func TestSlowRevocationsOutlastASeal(t *testing.T) {
	t.Parallel()
	w := newTheft(t, "revoke: approve")
	orphans := make(clients)
	for _, name := range []string{"a", "b", "c"} {
		orphans[name] = w.makes(w.thief, "create-orphan", nil)
	}
	takeBaitOnce(t, w.thief)
	question := w.question(t)
	if status, err := w.root.Seal(t.Context()); err != nil || status != http.StatusNoContent {
		t.Fatal(status, err)
	}
	w.enrich(t, 0, "approve", question)
	waiting := w.revocationIs("stuck", "partly", "failed", "held")
	first, _, _ := strings.Cut(waiting.Get("sentence").String(), ". ") // the rest lists the tokens that are known by then
	wantWording(t, first)
	must(t, w.Daemon.Stop())
	must(t, w.Daemon.Start(t.Context()))
	must(t, w.Vault.Unseal(t.Context()))
	w.revocationEnds("proved")
	w.wantReads(false, orphans)
}
