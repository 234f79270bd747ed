package conn

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"custom-vault/internal/platform/report"
)

var noon = time.Date(2026, 11, 24, 12, 0, 0, 0, time.UTC)

func TestOurTokensAreKnownAfterARestartWithoutVault(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	var said []error
	failed := func(what any) { said = append(said, what.(report.Entry).Err) }
	before, err := LoadMemory(dir, false, failed)
	if err != nil {
		t.Fatal(err)
	}
	before.use("prod", ofResponder, []string{"responder"}, noon)
	before.use("prod", ofDaemon, []string{"first", "hash of first"}, noon)
	before.use("prod", ofDaemon, []string{"second", "hash of second"}, noon.Add(time.Hour))
	before.use("prod", ofDaemon, []string{"second"}, noon.Add(2*time.Hour)) // a restart

	after, err := LoadMemory(dir, false, failed)
	if err != nil {
		t.Fatal(err)
	}
	got, replaced := after.Marks("prod"), map[string]time.Time{"first": noon.Add(time.Hour), "hash of first": noon.Add(time.Hour)}
	if !slices.Equal(got.Present, []string{"responder", "second", "hash of second"}) || !maps.Equal(got.Replaced, replaced) {
		t.Errorf("known after the restart: %+v", got)
	}
	if info, err := os.Stat(filepath.Join(dir, "own-tokens.json")); err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("the file: %v, %v", info, err)
	}
	if entries, err := os.ReadDir(dir); err != nil || len(entries) != 1 || len(said) > 0 {
		t.Errorf("left behind: %v, %v; said %v", entries, err, said)
	}
}

// What 0.1.0 stored is ours until Vault has said which token is.
func TestEachClusterHasTokensOfItsOwn(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	failed := func(what any) { t.Error(what) }
	const older = `{"accessors": ["of an older release"], "entity_ids": null,
		"clusters": {"prod": {"accessors": ["hers", "a"], "entity_ids": ["e"]}}}`
	if err := os.WriteFile(filepath.Join(dir, "own-tokens.json"), []byte(older), 0o600); err != nil {
		t.Fatal(err)
	}
	for range 2 {
		own, err := LoadMemory(dir, false, failed)
		if err != nil {
			t.Fatal(err)
		}
		own.use("prod", ofDaemon, []string{"a"}, noon)
		if got := own.Marks("prod"); !slices.Equal(got.Present, []string{"a"}) || !got.Replaced["hers"].Equal(noon) {
			t.Errorf("prod: %+v", got)
		}
		if got := own.Marks("staging"); !slices.Equal(got.Present, []string{"of an older release"}) {
			t.Errorf("staging: %+v", got)
		}
	}
}

func TestATrialWritesNothingOfOurTokens(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	failed := func(what any) { t.Error(what) }
	own, err := LoadMemory(dir, true, failed)
	if err != nil {
		t.Fatal(err)
	}
	own.use("prod", ofDaemon, []string{"a"}, noon)
	if got := own.Marks("prod"); !slices.Equal(got.Present, []string{"a"}) {
		t.Errorf("known: %+v", got)
	}
	if entries, _ := os.ReadDir(dir); len(entries) > 0 {
		t.Errorf("written: %v", entries)
	}
}

func TestTheOldestOfOurTokensAreForgotten(t *testing.T) {
	t.Parallel()
	failed := func(what any) { t.Error(what) }
	own, err := LoadMemory(t.TempDir(), true, failed)
	if err != nil {
		t.Fatal(err)
	}
	own.use("prod", ofResponder, []string{"responder"}, noon)
	for i := range maxRemembered + 1 {
		own.use("prod", ofDaemon, []string{fmt.Sprint(i)}, noon)
	}
	got := own.Marks("prod")
	if len(got.Replaced) != maxRemembered-2 || !got.Replaced["1"].IsZero() || got.Replaced["2"].IsZero() || got.Present[0] != "responder" {
		t.Errorf("%+v", got)
	}
}

func TestADamagedFileOfOurTokensIsNotPassedOver(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "own-tokens.json"), []byte("{"), 0o600); err != nil {
		t.Fatal(err)
	}
	failed := func(what any) { t.Error(what) }
	if _, err := LoadMemory(dir, false, failed); err == nil {
		t.Error("taken")
	}
}

func TestAFolderThatCannotBeWrittenIsToldAndTheTokensAreStillOurs(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	var said []error
	failed := func(what any) { said = append(said, what.(report.Entry).Err) }
	own, err := LoadMemory(dir, false, failed)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.Remove(dir); err != nil {
		t.Fatal(err)
	}
	own.use("prod", ofDaemon, []string{"a"}, noon)
	if got := own.Marks("prod"); !slices.Equal(got.Present, []string{"a"}) {
		t.Errorf("known: %+v", got)
	}
	if len(said) != 1 {
		t.Errorf("said %v", said)
	}
}
