package conn

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"custom-vault/internal/platform/report"
)

func TestOurTokensAreKnownAfterARestartWithoutVault(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	var said []error
	failed := func(what any) { said = append(said, what.(report.Entry).Err) }
	before, err := LoadMemory(dir, false, failed)
	if err != nil {
		t.Fatal(err)
	}
	before.With("prod", Marks{Accessors: []string{"first"}, EntityIDs: []string{"entity"}})
	before.With("prod", Marks{Accessors: []string{"second", "first"}, EntityIDs: []string{"entity"}}) // a login anew

	after, err := LoadMemory(dir, false, failed)
	if err != nil {
		t.Fatal(err)
	}
	got := after.With("prod", Marks{})
	if !slices.Equal(got.Accessors, []string{"first", "second"}) || !slices.Equal(got.EntityIDs, []string{"entity"}) {
		t.Errorf("known after the restart: %+v", got)
	}
	if info, err := os.Stat(filepath.Join(dir, "own-tokens.json")); err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("the file: %v, %v", info, err)
	}
	if entries, err := os.ReadDir(dir); err != nil || len(entries) != 1 || len(said) > 0 {
		t.Errorf("left behind: %v, %v; said %v", entries, err, said)
	}
}

func TestEachClusterHasTokensOfItsOwn(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	failed := func(what any) { t.Error(what) }
	const older = `{"accessors": ["of an older release"], "entity_ids": null}`
	if err := os.WriteFile(filepath.Join(dir, "own-tokens.json"), []byte(older), 0o600); err != nil {
		t.Fatal(err)
	}
	for range 2 {
		own, err := LoadMemory(dir, false, failed)
		if err != nil {
			t.Fatal(err)
		}
		own.With("prod", Marks{Accessors: []string{"a"}})
		own.With("staging", Marks{Accessors: []string{"b"}})
		for cluster, accessor := range map[string]string{"prod": "a", "staging": "b"} {
			if got := own.With(cluster, Marks{}); !slices.Equal(got.Accessors, []string{"of an older release", accessor}) {
				t.Errorf("%s: %+v", cluster, got)
			}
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
	if got := own.With("prod", Marks{Accessors: []string{"a"}}); !slices.Equal(got.Accessors, []string{"a"}) {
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
	for i := range maxRemembered + 2 {
		own.With("prod", Marks{Accessors: []string{fmt.Sprint(i)}})
	}
	got := own.With("prod", Marks{}).Accessors
	if len(got) != maxRemembered || got[0] != "2" {
		t.Errorf("%d are known, the oldest is %s", len(got), got[0])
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
	if got := own.With("prod", Marks{Accessors: []string{"a"}}); !slices.Equal(got.Accessors, []string{"a"}) {
		t.Errorf("known: %+v", got)
	}
	if len(said) != 1 {
		t.Errorf("said %v", said)
	}
}
