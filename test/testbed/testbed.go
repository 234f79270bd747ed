// Package testbed is what the tests of the packages share that ask Vault: patience, and clients of a fake Vault.
package testbed

import (
	"testing"
	"time"

	"custom-vault/internal/platform/secret"
	"custom-vault/internal/vault/vaultclient"
	"custom-vault/test/vaultfake"
)

// Patience is how long a test waits for a thing before it calls it missing. A test that passes never uses it up.
const Patience = time.Minute

// Until waits until something holds.
func Until(t testing.TB, what string, holds func() bool) {
	t.Helper()
	tick := time.NewTicker(5 * time.Millisecond)
	defer tick.Stop()
	limit := time.NewTimer(Patience)
	defer limit.Stop()
	for !holds() {
		select {
		case <-tick.C:
		case <-limit.C:
			t.Fatalf("waited %v for %s", Patience, what)
		}
	}
}

// Client is one of a fake that vaultfake.ForTest has started. It waits longer than a test does.
func Client(t testing.TB, fake *vaultfake.Server) *vaultclient.Client {
	t.Helper()
	client, err := vaultclient.New(vaultclient.Config{
		Address: fake.URL, CAPEM: fake.CAPEM, Token: secret.New([]byte(vaultfake.OwnToken)), Timeout: 2 * Patience,
	})
	if err != nil {
		t.Fatal(err)
	}
	return client
}
