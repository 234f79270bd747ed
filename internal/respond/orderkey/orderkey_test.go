package orderkey

import (
	"bytes"
	"crypto/ed25519"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"custom-vault/internal/respond/order"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// node is a Vault node with the order.pub that somebody has copied there.
type node []ed25519.PublicKey

func copied(t *testing.T, dir string) node {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(dir, "order.pub"))
	must(t, err)
	keys, err := order.ParsePublic(text)
	must(t, err)
	return keys
}

// believes says whether the node takes what the daemon signs now.
func (n node) believes(t *testing.T, dir string) bool {
	t.Helper()
	signer := Signer{File: filepath.Join(dir, "order.key"), Report: func(any) { t.Error("the order cannot be signed") }}
	text := signer.Sign(order.Order{Plan: "p", Step: 1, Cluster: "c", Agent: "001", Action: order.Seal, Expires: time.Now(), Fence: 1})
	_, _, err := order.Verify(text, n)
	return err == nil
}

func TestARotationNeverLeavesANodeThatFollowsItWithoutAKey(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	files := Beside(filepath.Join(dir, "order.key"))
	must(t, files.Init(io.Discard))
	first := copied(t, dir)
	if !first.believes(t, dir) || len(first) != 1 {
		t.Fatal("the first key is not believed")
	}
	must(t, files.Rotate(io.Discard))
	both := copied(t, dir)
	if !first.believes(t, dir) || !both.believes(t, dir) || len(both) != 2 {
		t.Error("before the end of the rotation the old key signs")
	}
	must(t, files.Finish(io.Discard))
	last := copied(t, dir)
	if first.believes(t, dir) || !both.believes(t, dir) || !last.believes(t, dir) || len(last) != 1 {
		t.Error("after it the new key signs, and the old one is gone")
	}
	var shown bytes.Buffer
	must(t, files.Show(&shown))
	if text, err := os.ReadFile(filepath.Join(dir, "order.pub")); err != nil || shown.String() != string(text) || strings.Contains(shown.String(), "PRIVATE") {
		t.Errorf("shown: %s", &shown)
	}
	for name, mode := range map[string]fs.FileMode{"order.key": 0o400, "order.pub": 0o644} {
		if info, err := os.Stat(filepath.Join(dir, name)); err != nil || info.Mode() != mode {
			t.Errorf("%s: %v, %v", name, info.Mode(), err)
		}
	}
}

func TestAKeyIsNeverReplacedByMistake(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	files := Beside(filepath.Join(dir, "order.key"))
	for name, act := range map[string]func(io.Writer) error{"rotate": files.Rotate, "finish": files.Finish, "show": files.Show} {
		if err := act(io.Discard); !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, ErrState) {
			t.Errorf("%s without a key: %v", name, err)
		}
	}
	must(t, files.Init(io.Discard))
	must(t, files.Rotate(io.Discard))
	before := copied(t, dir)
	for name, act := range map[string]func(io.Writer) error{"init": files.Init, "rotate": files.Rotate} {
		if err := act(io.Discard); !errors.Is(err, ErrState) {
			t.Errorf("%s a second time: %v", name, err)
		}
	}
	if after := copied(t, dir); len(after) != 2 || !after[0].Equal(before[0]) || !after[1].Equal(before[1]) {
		t.Error("the keys are others now")
	}
}

func TestAKeyThatCannotBeUsedIsToldAndTheOrderLeaves(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "order.key")
	told := 0
	signer := Signer{File: path, Report: func(any) { told++ }}
	if text := signer.Sign(order.Order{}); text != "" || told != 0 || !errors.Is(Check(path), fs.ErrNotExist) {
		t.Errorf("without a key: %q, told %d times", text, told)
	}
	must(t, Beside(path).Init(io.Discard))
	must(t, os.Chmod(path, 0o644))
	if text := signer.Sign(order.Order{}); text != "" || told != 1 || Check(path) == nil {
		t.Errorf("with a key that others can read: %q, told %d times", text, told)
	}
}
