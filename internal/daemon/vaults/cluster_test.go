package vaults

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/sirupsen/logrus/hooks/test"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/vault/conn"
	"custom-vault/internal/vaultlookup"
	"custom-vault/test/vaultfake"
)

// An audit device that is enabled anew hashes with another salt. Who acts, and that it is we, is still found out.
func TestHashesAreLearnedAnewWhenAnAuditDeviceChanges(t *testing.T) {
	t.Parallel()
	fake, err := vaultfake.Start(vaultfake.Good, "hvs.ours", "ours")
	must(t, err)
	t.Cleanup(fake.Close)
	fake.Device("file")
	fake.Token("bob", map[string]any{"display_name": "userpass-bob"})
	dir := t.TempDir()
	token := filepath.Join(dir, "token")
	must(t, os.WriteFile(token, []byte("hvs.ours\n"), 0o400))
	cluster := config.Cluster{
		Name: "prod", TokenFile: token, Nodes: []config.Node{{Name: "vault-1", Address: fake.URL}},
		AuditDevices: []config.AuditDevice{{Name: "file/", Hashed: true}}, HashIndex: config.HashIndex{Enabled: true},
	}
	cfg := config.Config{Store: config.Store{Dir: dir}, Lookup: config.Lookup{Timeout: patience}}
	log, _ := test.NewNullLogger()
	requests := conn.NewRequestWriter(dir, func(what any) { t.Error(what) })
	t.Cleanup(func() { must(t, requests.Close()) })
	v, err := open(cfg, cluster, fake.CAPEM, conn.Own{Requests: requests}, log)
	must(t, err)
	t.Cleanup(v.close)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	must(t, v.Token.Begin(ctx))
	ended := make(chan struct{})
	go func() { defer close(ended); v.run(ctx, cfg.Declared) }()

	fake.Device("file")
	v.InvalidateBy(&alert.Record{Type: "response", Operation: "update", Path: "sys/audit/file", HasAuth: true, Auth: alert.Auth{Judged: true, Allowed: true}})
	limit := time.After(patience)
	for !slices.Contains(v.Token.State().Accessors, fake.Hash("file", "ours")) || v.Indexed() < 2 {
		select {
		case <-time.After(time.Millisecond): // the fake has nothing to wait on
		case <-limit:
			t.Fatalf("the new hashes are not known: %+v", v.Token.State())
		}
	}
	record := &alert.Record{Type: "response", Operation: "read", Path: "secret/data/app", HasAuth: true, Auth: alert.Auth{Accessor: fake.Hash("file", "bob"), Judged: true, Allowed: true}}
	who := v.ResolveFor(ctx, &alert.Alert{Kind: alert.KindAudit, Record: record}, vaultlookup.Purpose{Rule: "seals"})
	if who.Rung != identity.RungHash || who.Accessor != "bob" {
		t.Errorf("bob is %+v", who)
	}
	cancel()
	<-ended
}

const patience = 30 * time.Second

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
