package revoke_test

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/vault/accessorindex"
	"custom-vault/internal/vault/vaultclient"
	"custom-vault/internal/vault/vaultcluster"
	"custom-vault/internal/vaultlookup"
	"custom-vault/test/testbed"
)

// hashing gives the world an audit device that hashes, and a running index. It returns how the device writes an accessor.
func (w *world) hashing() (hashOf func(string) string) {
	looks := vaultcluster.New(vaultcluster.Options{Nodes: []*vaultclient.Client{testbed.Client(w.t, w.fake)}})
	w.fake.Device("file")
	index, err := accessorindex.New(accessorindex.Options{Vault: looks, Devices: []string{"file"}, Every: 50 * time.Millisecond})
	w.must(err)
	resolver, err := vaultlookup.New(vaultlookup.Options{Vault: looks, Index: index, Deadline: testbed.Patience})
	w.must(err)
	ended := make(chan struct{})
	go func() { defer close(ended); index.Run(w.t.Context()) }()
	w.t.Cleanup(func() { <-ended; resolver.Close(); looks.Close() })
	hashOf = func(accessor string) string {
		hash, failure := looks.Hash(w.t.Context(), "file", accessor)
		w.must(vaultcluster.ErrorOf(failure))
		return hash
	}
	c := w.driver.Clusters["prod"]
	c.Who, c.Seeks = resolver.Lookup, index.Seeks
	c.Hashes = func(_ context.Context, accessor string) ([]string, error) { return []string{hashOf(accessor)}, nil }
	w.driver.Clusters["prod"] = c
	return hashOf
}

func TestARawAccessorFindsWhatAHashingDeviceHasLogged(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	hashOf := w.hashing()
	w.fake.Token("orphan", map[string]any{"path": "auth/token/create-orphan", "orphan": true})
	w.log(made{Parent: hashOf("bobs"), Child: hashOf("orphan")}, made{Parent: hashOf("bobs"), Child: hashOf("expired")})
	found, err := w.driver.Find(t.Context(), "prod", "bobs")
	w.must(err)
	s := w.order(found.Action, response.Trigger{Plan: "plan-1", Whom: found.Whom()})
	if found.Made != 2 || s.Ending != response.Met || w.alive("orphan") {
		t.Errorf("%d were made; the goal is %s: %v; the orphan lives: %t", found.Made, s.Ending, s.Nodes, w.alive("orphan"))
	}
}

func TestAnAccessorThatVaultDoesNotHashIsRevokedAndNotDone(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	c := w.driver.Clusters["prod"]
	c.Hashes = func(context.Context, string) ([]string, error) { return nil, errors.New("permission denied") }
	w.driver.Clusters["prod"] = c
	found, err := w.driver.Find(t.Context(), "prod", "bobs")
	w.must(err)
	s := w.order(escalation.Revoke, response.Trigger{Plan: "plan-1", Whom: found.Whom()})
	if w.alive("bobs") || !slices.Equal(names(s, false), []string{"further tokens"}) {
		t.Errorf("the token lives: %t; the goal names %v", w.alive("bobs"), s.Nodes)
	}
}
