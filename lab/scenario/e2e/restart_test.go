package e2e

import (
	"strings"
	"syscall"
	"testing"
	"time"

	"custom-vault/lab/scenario/site"
	"custom-vault/lab/vault"
	"custom-vault/lab/vault/vaulttest"
)

// The daemon tells a node that was restarted from one that was sealed, unsealed or reloaded, also over a reload of its own.
func TestARestartOfANodeIsNoticed(t *testing.T) {
	t.Parallel()
	s := install(t, site.Config{AutoUnseal: true}, "observe")
	must(t, s.Daemon.Start(t.Context()))
	logged := func(text string) int { return strings.Count(s.Daemon.Log(), text) }
	const restarted, sealed, serving = `"restarted":true`, `"closed":true`, `"closed":false`

	_, err := s.Vault.Root().Seal(t.Context())
	must(t, err)
	await(t, "the seal is seen", func() bool { return logged(sealed) > 0 })
	must(t, s.Vault.Signal(syscall.SIGHUP))
	must(t, s.Daemon.Reload(t.Context()))
	await(t, "the seal is seen after the reload", func() bool { return logged(sealed) > 1 })
	for _, key := range s.Vault.Keys().Recovery {
		_, err := s.Vault.UnsealKey(t.Context(), key)
		must(t, err)
	}
	await(t, "the node serves", func() bool { return logged(serving) > 0 })
	if logged(restarted) > 0 {
		t.Fatal("key holders count as a restart")
	}

	must(t, s.Vault.Restart(t.Context()))
	await(t, "the restart is seen", func() bool { return logged(restarted) == 1 })
}

// Other tests rely on it: only a restart or key holders open a sealed Vault, however young it is.
func TestASealHoldsOnAFreshVaultWithAutoUnseal(t *testing.T) {
	t.Parallel()
	node := vaulttest.StartUnsealed(t, vault.Config{Storage: vault.File, AutoUnseal: true})
	_, err := node.Root().Seal(t.Context())
	must(t, err)
	time.Sleep(6 * time.Second) // Vault would try its stored key again after 5
	if !isSealed(t, node) {
		t.Error("it has unsealed itself")
	}
}
