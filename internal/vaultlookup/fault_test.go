package vaultlookup

import (
	"context"
	"errors"
	"net/http"
	"testing"
	"time"

	"custom-vault/internal/domain/identity"
	"custom-vault/internal/vault/vaultclient"
	"custom-vault/internal/vault/vaultcluster"
	"custom-vault/test/testbed"
	"custom-vault/test/vaultfake"
)

func TestFaultsKeepTheDeadlineAndAreRecoveredFrom(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name  string
		fault func(*vaultfake.Server) http.HandlerFunc
		why   identity.Reason
	}{
		{"hang before the headers", (*vaultfake.Server).Hang, identity.ReasonTimeout},
		{"hang in the body", (*vaultfake.Server).HangInBody, identity.ReasonTimeout},
		{"cut", set(vaultfake.Cut), identity.ReasonUnreachable},
		{"cut in the body", set(vaultfake.CutInBody), identity.ReasonBadAnswer},
		{"10 MB", set(vaultfake.Flood(10 << 20)), identity.ReasonBadAnswer},
		{"garbage", set(vaultfake.Raw(200, "garbage")), identity.ReasonBadAnswer},
		{"redirect", set(vaultfake.Redirect("https://127.0.0.1:1/")), identity.ReasonBadAnswer},
		{"quota", set(vaultfake.Status(429, "quota")), identity.ReasonThrottled},
		{"internal error", set(vaultfake.Status(500, "internal error")), identity.ReasonUnreachable},
		{"sealed", set(vaultfake.Status(503, "Vault is sealed")), identity.ReasonSealed},
		{"standby", set(vaultfake.Status(500, "local node not active but active cluster node not found")), identity.ReasonUnreachable},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			fake := start(t)
			fake.Token(bob, map[string]any{"display_name": "userpass-bob"})
			fake.Always("", c.fault(fake))
			r := resolver(t, func(o *Options) {
				o.Vault = clusterOf(t, 50*time.Millisecond, fake)
				if o.TTL = 40 * time.Millisecond; c.why == identity.ReasonTimeout {
					o.Deadline = time.Second
				}
			})
			for range 3 {
				began := time.Now()
				id := r.Resolve(context.Background(), read(bob, ""))
				if took := time.Since(began); took > testbed.Patience { // the client's own timeout is longer
					t.Errorf("took %v", took)
				}
				if id.Rung != identity.RungRecord || id.Confidence != identity.Unconfirmed || id.Token.DisplayName != "userpass-bob" || !id.MayImprove() {
					t.Fatalf("%+v", id)
				}
				if id.Why != c.why && id.Why != identity.ReasonUnreachable { // the breaker may be open by now
					t.Errorf("why = %q, wanted %q", id.Why, c.why)
				}
			}
			fake.Always("", nil)
			testbed.Until(t, "recovery", func() bool {
				return r.Resolve(context.Background(), read(bob, "")).Rung == identity.RungAccessor
			})
		})
	}
}

// An accessor that Vault cannot answer for costs it a few requests, and then none for a while.
func TestWhatVaultCannotAnswerIsNotAskedEndlessly(t *testing.T) {
	t.Parallel()
	fake := start(t)
	bobs(fake)
	r := resolver(t, func(o *Options) { o.TTL = time.Hour }, fake)
	for range 20 {
		id := r.Resolve(context.Background(), read("AbCdEfGhIjKlMnOpQrStUv01.n5p4c1", ""))
		if id.Why != identity.ReasonUnanswerable || id.Confidence != identity.Unconfirmed || id.MayImprove() || id.Token.DisplayName != "userpass-bob" {
			t.Fatalf("%+v", id)
		}
	}
	if n := fake.Count(vaultcluster.LookupAccessor); n != 1 {
		t.Errorf("Vault was asked %d times", n)
	}
	if id := r.Resolve(context.Background(), read(bob, "")); id.Confidence != identity.Confirmed {
		t.Errorf("bob: %+v", id)
	}
}

func set(fault http.HandlerFunc) func(*vaultfake.Server) http.HandlerFunc {
	return func(*vaultfake.Server) http.HandlerFunc { return fault }
}

func TestFirstFailureSaysWhy(t *testing.T) {
	t.Parallel()
	for want, fault := range map[identity.Reason]http.HandlerFunc{
		identity.ReasonSealed:       vaultfake.Status(503, "Vault is sealed"),
		identity.ReasonThrottled:    vaultfake.Status(429, "quota"),
		identity.ReasonNotPermitted: vaultfake.Status(403, "1 error occurred:\n\t* permission denied\n\n"),
		identity.ReasonBadAnswer:    vaultfake.Raw(200, "<html>"),
	} {
		fake := start(t)
		fake.Always("", fault)
		if id := resolver(t, nil, fake).Resolve(context.Background(), read(bob, "")); id.Why != want {
			t.Errorf("why = %q, wanted %q", id.Why, want)
		}
	}
}

func TestLookupTellsFailuresApart(t *testing.T) {
	t.Parallel()
	fake := start(t)
	bobs(fake)
	r := resolver(t, func(o *Options) { o.Places = DefaultPlaces() }, fake)
	ctx := context.Background()
	check := func(key string, wanted error, rung identity.Rung) {
		t.Helper()
		id, err := r.Lookup(ctx, key)
		if wanted == nil && err != nil || wanted != nil && !errors.Is(err, wanted) || id.Rung != rung {
			t.Errorf("Lookup(%s) = rung %v, %v; wanted rung %v, %v", key, id.Rung, err, rung, wanted)
		}
	}
	check(bob, nil, identity.RungAccessor)
	check(bobEntity, nil, identity.RungEntity)
	check("dead", vaultcluster.ErrGone, identity.RungNone)
	check("hmac-sha256:00", vaultcluster.ErrUnknown, identity.RungNone)
	check("00000000-3014-8b9c-d5b6-dadac943facf", vaultcluster.ErrUnknown, identity.RungNone)
	fake.Token(bob, nil)
	check(bob, vaultcluster.ErrGone, identity.RungNone) // past the cache
	fake.Deny("auth/token/lookup-accessor")
	check("x", vaultcluster.ErrNotPermitted, identity.RungNone)
	fake.Deny()
	fake.Seal(true)
	check("y", vaultcluster.ErrUnreachable, identity.RungNone)
	fake.Seal(false)
	fake.RevokeOwn(vaultfake.OwnToken)
	check("z", vaultcluster.ErrNotPermitted, identity.RungNone)
	if _, err := resolver(t, nil).Lookup(ctx, bob); !errors.Is(err, vaultcluster.ErrUnreachable) {
		t.Errorf("without a vault: %v", err)
	}
	for _, request := range fake.Requests() {
		if request.Body["accessor"] == "hmac-sha256:00" {
			t.Error("vault was asked for a hash")
		}
	}
}

func TestForgetting(t *testing.T) {
	t.Parallel()
	fake := start(t)
	bobs(fake)
	r := resolver(t, nil, fake)
	ask := func() identity.Identity { return r.Resolve(context.Background(), read(bob, bobEntity)) }
	ask()
	fake.Entity(bobEntity, map[string]any{"name": "renamed", "disabled": true})
	if id := ask(); id.Entity.Disabled {
		t.Fatal("not cached")
	}
	r.ForgetEntity(bobEntity)
	if id := ask(); !id.Entity.Disabled {
		t.Error("ForgetEntity: still the old one")
	}
	fake.Token(bob, nil)
	r.ForgetAccessor(bob)
	if id := ask(); id.Token.State != identity.StateGone {
		t.Error("ForgetAccessor: still alive")
	}
	bobs(fake)
	r.ForgetAll()
	if id := ask(); id.Token.State != identity.StateLive || id.Entity.Disabled {
		t.Error("ForgetAll: still the old one")
	}
}

func TestAnswerOfBeforeIsNotRememberedAfterForgetting(t *testing.T) {
	t.Parallel()
	fake := start(t)
	bobs(fake)
	r := resolver(t, nil, fake)
	release := fake.Hold("identity/entity/id/" + bobEntity)
	done := make(chan identity.Identity)
	go func() { done <- r.Resolve(context.Background(), read(bob, bobEntity)) }()
	testbed.Until(t, "the entity's request", func() bool { return fake.Count("identity/entity/id/"+bobEntity) == 1 })
	fake.Token(bob, nil)
	r.ForgetAccessor(bob)
	release()
	if id := <-done; id.Token.State != identity.StateLive {
		t.Errorf("the flight of before: %+v", id)
	}
	if id := r.Resolve(context.Background(), read(bob, bobEntity)); id.Token.State != identity.StateGone {
		t.Errorf("after: %+v", id)
	}
}

func TestFailuresBecomeReasons(t *testing.T) {
	t.Parallel()
	for _, failure := range vaultclient.Failures() {
		if reasonOf(failure) == identity.ReasonNone {
			t.Errorf("%s has no reason", failure)
		}
	}
}
