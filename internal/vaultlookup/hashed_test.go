package vaultlookup

import (
	"context"
	"errors"
	"testing"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/vault/vaultcluster"
)

// book is an Index that knows some hashes, and finds others for those who wait.
type book struct {
	known, hidden map[string]string
	wanted        []string
}

func (b *book) Known(hash string) string { return b.known[hash] }

func (b *book) Find(hash string) string {
	if b.known[hash] == "" {
		b.wanted = append(b.wanted, hash)
	}
	return b.known[hash]
}

func (b *book) Seek(_ context.Context, hash string) string {
	if accessor := b.hidden[hash]; accessor != "" {
		b.known[hash] = accessor
	}
	return b.known[hash]
}

func TestAHashedAccessorIsAskedForByItsRawOne(t *testing.T) {
	t.Parallel()
	const hash = alert.HashPrefix + "e41c"
	fake := start(t)
	bobs(fake)
	index := &book{known: map[string]string{}, hidden: map[string]string{hash: bob}}
	r := resolver(t, func(o *Options) { o.Index = index }, fake)
	ctx := context.Background()
	if id := r.Resolve(ctx, read(hash, bobEntity)); id.Rung != identity.RungEntity || id.Why != identity.ReasonHashed || !id.MayImprove() || index.wanted[0] != hash {
		t.Errorf("before it is indexed: %+v, wanted %q", id, index.wanted)
	}
	if _, err := r.Lookup(ctx, alert.HashPrefix+"00"); !errors.Is(err, vaultcluster.ErrUnknown) {
		t.Errorf("a hash that nobody has: %v", err)
	}
	if id, err := r.Lookup(ctx, hash); err != nil || id.Rung != identity.RungHash || id.Accessor != bob || id.AccessorHash != hash {
		t.Errorf("for somebody who waits: %+v, %v", id, err)
	}
	if id := r.Resolve(ctx, read(hash, bobEntity)); id.Rung != identity.RungHash || id.Confidence != identity.Confirmed || id.Accessor != bob || id.Name() != "bob" {
		t.Errorf("once it is indexed: %+v", id)
	}
	fake.Token(bob, nil)
	r.ForgetAccessor(hash)
	if id := r.Resolve(ctx, read(hash, "")); id.Token.State != identity.StateGone {
		t.Errorf("once it is forgotten: %+v", id)
	}
	for _, request := range fake.Requests() {
		if accessor, _ := request.Body["accessor"].(string); alert.Hashed(accessor) {
			t.Errorf("vault was asked for the hash %s", accessor)
		}
	}
}
