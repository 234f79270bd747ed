package leak

import (
	"os"
	"path/filepath"
	"testing"
	"time"
)

func TestTheKeyIsCreatedOnceAndNeverOverwritten(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	first, err := LoadKey(dir, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	second, err := LoadKey(dir, time.Now().Add(time.Hour))
	if err != nil || second.Secret != first.Secret || !second.Created.Equal(first.Created) || first.Secret == [32]byte{} {
		t.Errorf("another key: %v", err)
	}
	if err := os.WriteFile(filepath.Join(dir, "fingerprint.key"), []byte(`{"v":2}`), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := LoadKey(dir, time.Now()); err == nil {
		t.Error("a key of a later release is replaced")
	}
}
