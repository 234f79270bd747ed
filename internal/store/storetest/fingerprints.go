package storetest

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"custom-vault/internal/domain/decoy"
	"custom-vault/internal/domain/fingerprint"
	"custom-vault/internal/domain/usage"
	"custom-vault/internal/respond/ledger"
	"custom-vault/internal/store"
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func testDecoysAreThereAfterAReopening(t *testing.T, open Open) {
	s, ctx := open(t), t.Context()
	kept := decoy.New(decoy.Token, decoy.Seed{ID: [4]byte{1}})
	removed := decoy.New(decoy.AppRole, decoy.Seed{ID: [4]byte{2}})
	entry := ledger.Entry{Kind: ledger.Decoyed, At: now, Text: "changed"}
	check(t, s.SaveDecoys(ctx, []decoy.Decoy{kept, removed}, entry))
	kept = kept.WithHashes("file", []string{"hmac-sha256:1"})
	check(t, s.SaveDecoys(ctx, []decoy.Decoy{kept}))
	check(t, s.RemoveDecoy(ctx, removed.ID, entry))
	check(t, s.Close())

	s = s.Reopen(t)
	ForgetAll(t, s, now.Add(time.Hour))
	got, err := s.Decoys(ctx)
	check(t, err)
	if diff := cmp.Diff([]decoy.Decoy{kept}, got); diff != "" {
		t.Error(diff)
	}
	entries, err := s.Reader().Entries(ctx, ledger.Decoyed)
	if err != nil || len(entries) != 2 {
		t.Errorf("ledger: %+v, %v", entries, err)
	}
}

// writeOf is the write of a version whose only value has the fingerprint -version.
func writeOf(secret string, version int) fingerprint.Sighting {
	return fingerprint.Sighting{
		Cluster: "prod", Secret: secret, Device: -1, Op: fingerprint.Write, At: now.Add(time.Duration(version) * time.Minute),
		Subject: "entity:mia", Number: version, Values: []fingerprint.Value{{Field: "password", Print: fingerprint.Fingerprint(-version)}},
	}
}

func testASecretIsFoundByItsLastVersions(t *testing.T, open Open) {
	s, ctx := open(t), t.Context()
	sightings := []fingerprint.Sighting{writeOf("secret/copy", 2)}
	for version := 1; version <= fingerprint.MaxVersions+1; version++ {
		sightings = append(sightings, writeOf("secret/db", version))
	}
	for range 2 {
		check(t, s.Commit(ctx, store.Commit{At: now, Fingerprints: store.Fingerprints{Secrets: sightings}}))
	}
	holders := func(cluster string, value fingerprint.Fingerprint) string {
		found, err := s.Reader().Holders(ctx, cluster, []fingerprint.Fingerprint{value, 99})
		check(t, err)
		return fmt.Sprint(found)
	}
	if got := holders("prod", -2) + holders("prod", -1) + holders("other", -2); got != "[secret/copy secret/db][][]" {
		t.Errorf("holders of a kept value, an evicted one, and in another cluster: %s", got)
	}
	histories, err := s.Reader().Histories(ctx, "prod", []string{"secret/db", "secret/none"})
	if err != nil || len(histories) != 1 || len(histories["secret/db"][0].Versions) != fingerprint.MaxVersions {
		t.Errorf("%+v, %v", histories, err)
	}
	gone := ForgetAll(t, s, now.Add(time.Hour))
	if gone["secret_histories"] != 2 || gone["secret_fingerprints"] != fingerprint.MaxVersions+1 {
		t.Errorf("pruned: %v", gone)
	}
}

func testTokensAndRekeyingsAreStoredOnce(t *testing.T, open Open) {
	s, ctx := open(t), t.Context()
	token := fingerprint.Token{Cluster: "prod", Print: -7, Credential: "accessor", Subject: "entity:ann", Seen: now}
	for _, name := range []string{"first", "second"} {
		token.Name = name
		added := store.Fingerprints{Tokens: []fingerprint.Token{token}, Rekeyings: []fingerprint.Rekeying{{Cluster: "prod", At: now}}}
		check(t, s.Commit(ctx, store.Commit{At: now, Fingerprints: added}))
	}
	tokens, err := s.Reader().TokensWith(ctx, "prod", []fingerprint.Fingerprint{1, -7})
	if err != nil || len(tokens) != 1 || tokens[0].Name != "second" || tokens[0].Credential != "accessor" {
		t.Errorf("%+v, %v", tokens, err)
	}
	rekeyed, err := s.Reader().Rekeyings(ctx, "prod")
	if err != nil || !slices.EqualFunc(rekeyed, []time.Time{now}, time.Time.Equal) {
		t.Errorf("%v, %v", rekeyed, err)
	}
}

func testReadersAreListedForManySecrets(t *testing.T, open Open) {
	s, ctx := open(t), t.Context()
	events := []usage.Event{readEvent("ann", "sécret/0", now.Add(time.Minute))}
	for i := range usage.BulkSecrets {
		events = append(events, readEvent("export", fmt.Sprint("sécret/", i), now))
	}
	commitUsage(t, s, events...)
	check(t, s.FoldUsage(ctx, usage.DefaultMaxRows))
	readers, err := s.Reader().ReadersOfEach(ctx, "prod", []string{"sécret/0", "sécret/1", "sécret/none"})
	if err != nil || len(readers) != 2 || len(readers["sécret/0"]) != 2 || readers["sécret/0"][0].Name != "ann" {
		t.Errorf("%+v, %v", readers, err)
	}
	for prefix, want := range map[string]int{"sécret/": 1, "other/": 0} {
		bulk, err := s.Reader().BulkReaders(ctx, "prod", prefix)
		if err != nil || len(bulk) != want {
			t.Errorf("bulk readers of %s: %+v, %v", prefix, bulk, err)
		}
	}
}
