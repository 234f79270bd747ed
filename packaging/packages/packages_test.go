package main

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"
)

// build packs the smallest program in place of all three.
func build(t *testing.T) (dir string, names []string) {
	t.Helper()
	hook, err := os.ReadFile("../../build/bin/custom-vault")
	if err != nil {
		t.Fatalf("run make build first: %v", err)
	}
	dir = t.TempDir()
	r := release{repo: "../..", out: filepath.Join(dir, "out"), version: "1.2.0~rc1", commit: "c0ffee", date: time.Unix(1_700_000_000, 0).UTC()}
	bin := filepath.Join(dir, "bin")
	for _, folder := range []string{bin, r.out} {
		if err := os.Mkdir(folder, 0o755); err != nil {
			t.Fatal(err)
		}
	}
	for _, program := range []string{"enrich", "custom-vault", "vault-seal"} {
		if err := os.WriteFile(filepath.Join(bin, program), hook, 0o700); err != nil {
			t.Fatal(err)
		}
	}
	r.host = filepath.Join(dir, "host")
	if err := os.Mkdir(r.host, 0o755); err != nil {
		t.Fatal(err)
	}
	for _, program := range []string{"enrich", "vault-seal"} { // stand-ins that print something
		syscall.ForkLock.RLock() // a child of another test would hold it open, and it could not be run (ETXTBSY)
		err := os.WriteFile(filepath.Join(r.host, program), []byte("#!/bin/sh\necho \"$@\"\n"), 0o700)
		if syscall.ForkLock.RUnlock(); err != nil {
			t.Fatal(err)
		}
	}
	names, err = r.packageAll(t.Context(), map[string]string{"amd64": bin})
	if err != nil {
		t.Fatal(err)
	}
	return r.out, names
}

func TestTheSameCommitGivesTheSameBytes(t *testing.T) {
	t.Parallel()
	one, names := build(t)
	for first := time.Now().Unix(); time.Now().Unix() == first; { // packages have times in whole seconds
		time.Sleep(10 * time.Millisecond)
	}
	other, _ := build(t)
	if len(names) != 9 {
		t.Errorf("made %q", names)
	}
	for _, name := range names {
		a, err := os.ReadFile(filepath.Join(one, name))
		if err != nil {
			t.Fatal(err)
		}
		b, err := os.ReadFile(filepath.Join(other, name))
		if err != nil {
			t.Fatal(err)
		}
		if !bytes.Equal(a, b) {
			t.Errorf("%s has other bytes the second time", name)
		}
	}
}

func TestScriptsCanBeRead(t *testing.T) {
	t.Parallel()
	r := release{repo: "../..", version: "1"}
	for _, f := range formats {
		scripts, err := r.scripts(f, "manager", "/usr/share/custom-vault", "", t.TempDir())
		if err != nil {
			t.Fatal(err)
		}
		for _, script := range []string{scripts.PreInstall, scripts.PostInstall, scripts.PreRemove, scripts.PostRemove} {
			if out, err := exec.Command("sh", "-n", script).CombinedOutput(); err != nil {
				t.Errorf("%s: %v\n%s", filepath.Base(script), err, out)
			}
		}
	}
}

func TestAListWithAMistakeIsRefused(t *testing.T) {
	t.Parallel()
	r := release{repo: "../.."}
	for line, want := range map[string]string{
		"file 0644 root:root /x":            "4 words",
		"link 0644 root:root /x docs/*.md":  "unknown kind",
		"file 0999 root:root /x docs/*.md":  "invalid syntax",
		"file 0644 root:root /x docs/*.pdf": "there is no docs/*.pdf",
	} {
		if _, err := r.expand(strings.Fields(line)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %q", line, err, want)
		}
	}
}
