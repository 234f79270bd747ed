// Package testbed is what the tests of the lab's daemons share: a home, programs in it, and patience. Only tests import
// it; it imports the standard library and scratch.
package testbed

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"custom-vault/lab/testbed/scratch"
)

// Patience bounds what a test waits for. One that passes never uses it up, on however busy a machine.
const Patience = time.Minute

// Home is a new folder with a short path: that of a unix socket has at most 107 bytes (unix(7)), and t.TempDir's holds
// the test's name.
func Home(t testing.TB) string {
	t.Helper()
	folder, err := scratch.New("")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = folder.Remove() })
	return folder.Path()
}

// Write writes a file that may be a program, and makes its folder.
func Write(t testing.TB, path string, mode os.FileMode, text string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := scratch.WriteProgram(path, []byte(text), mode); err != nil {
		t.Fatal(err)
	}
}

// Until waits until something holds.
func Until(t testing.TB, what string, holds func() bool) {
	t.Helper()
	for deadline := time.Now().Add(Patience); !holds(); time.Sleep(time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("waited %v for %s", Patience, what)
		}
	}
}
