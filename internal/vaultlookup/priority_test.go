package vaultlookup

import (
	"context"
	"testing"
	"time"

	"custom-vault/internal/domain/identity"
	"custom-vault/internal/vault/vaultcluster"
	"custom-vault/test/testbed"
	"custom-vault/test/vaultfake"
)

func TestARateLimitIsLeftToAlertsThatMayAct(t *testing.T) {
	t.Parallel()
	fake, now := start(t), time.Now()
	bobs(fake)
	r := resolver(t, func(o *Options) {
		nodes := vaultcluster.Options{Now: func() time.Time { return now }}
		nodes.Nodes = append(nodes.Nodes, testbed.Client(t, fake))
		cluster := vaultcluster.New(nodes)
		t.Cleanup(cluster.Close)
		o.Vault, o.Places = cluster, DefaultPlaces()
	})
	fake.Next(vaultcluster.Capabilities, vaultfake.Status(429, "quota"))
	for range 5 {
		if who := r.Resolve(t.Context(), read(bob, "")); who.Why != identity.ReasonThrottled {
			t.Errorf("%+v", who)
		}
	}
	if n := fake.Count(vaultcluster.LookupAccessor); n != 1 {
		t.Errorf("%d lookups that only inform", n)
	}
	fake.Next(vaultcluster.LookupAccessor, vaultfake.Status(429, "quota"))
	if who := r.ResolveFor(t.Context(), read(bob, ""), Purpose{Rule: "bait"}); who.Why != identity.ReasonNone || who.Reach == nil {
		t.Errorf("%+v", who)
	}
}

func TestALookupOfAResponseOutlastsTheResolversDeadline(t *testing.T) {
	t.Parallel()
	fake, quota := start(t), vaultfake.Status(429, "quota")
	bobs(fake)
	r := resolver(t, func(o *Options) { o.Deadline, o.Places = time.Millisecond, DefaultPlaces() }, fake)
	fake.Next(vaultcluster.LookupAccessor, quota, quota)
	fake.Next(vaultcluster.EntityByID+"/"+bobEntity, quota)
	ctx, cancel := context.WithTimeout(vaultcluster.Urgent(t.Context()), testbed.Patience)
	defer cancel()
	who, err := r.Lookup(ctx, bob)
	if err != nil || who.Why != identity.ReasonNone || !who.Entity.Confirmed || fake.Count(vaultcluster.Capabilities) > 0 {
		t.Errorf("%+v, %v", who, err)
	}
	if _, more := r.FromCache(read(bob, "")); !more {
		t.Error("alerts get an answer without the token's reach")
	}
}
