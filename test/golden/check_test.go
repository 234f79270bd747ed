package golden

import (
	"path/filepath"
	"testing"
)

func TestAnEntryIsWrittenOnlyWithUpdateAndThenCompared(t *testing.T) {
	path := filepath.Join(t.TempDir(), "testdata", "wording.golden")
	file := &entryFile{path: path}
	for _, step := range []struct {
		name, key, text       string
		reopen, update, fails bool
	}{
		{name: "an unknown entry", key: "a", fails: true},
		{name: "update", key: "a", text: "one\n\ntwo", update: true},
		{name: "an empty text", key: "b", update: true},
		{name: "two texts for one key", key: "a", text: "other", update: true, fails: true},
		{name: "the same text", key: "a", text: "one\n\ntwo", reopen: true},
		{name: "another text", key: "a", text: "one", fails: true},
		{name: "a later update", key: "a", text: "one", update: true},
		{name: "it keeps other entries", key: "b", reopen: true},
	} {
		if step.reopen {
			file = &entryFile{path: path}
		}
		if err := file.check(step.key, step.text, step.update); (err != nil) != step.fails {
			t.Errorf("%s: got %v", step.name, err)
		}
	}
}

func TestMasksLeaveTheData(t *testing.T) {
	for text, want := range map[string]string{
		t.TempDir() + "/a.yml:3:12: agent 001":         "$TMP/a.yml:3:12: agent 001",
		"https://127.0.0.1:41234 and 127.0.0.1:8200":   "https://127.0.0.1:PORT and 127.0.0.1:8200",
		"vault-1 at 2026-01-02 03:04:05.678Z, in 1m2s": "vault-1 at DATE TIME, in DURATION",
		"inc-0a1b2c3d4e: 41 secrets in 77 s":           "ID: 41 secrets in DURATION",
	} {
		if got := MaskTimes(text); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
