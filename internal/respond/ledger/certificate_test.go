package ledger

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

func newKey(t *testing.T) Key {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "state")
	if err := os.Mkdir(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	key, err := NewKey(KeyFile(dir))
	if err != nil {
		t.Fatal(err)
	}
	return key
}

func certificate() Certificate {
	at := time.Date(2026, 12, 1, 3, 0, 0, 5e6, time.UTC)
	return Certificate{
		Cluster: "prod", Plan: "plan-1", OrderedBy: "alice\x1b[31m", PlanSum: "00", Began: at, Closed: at.Add(time.Second),
		Orders: []CertifiedOrder{{Agent: "001", At: at, Answer: "sent"}}, Nodes: []CertifiedNode{{Name: "vault-1", State: "sealed", At: at}, {Name: "vault-2", State: "stopped", At: at, Agent: "002"}},
	}
}

func TestACertificateIsWorthNothingOnceAByteIsChanged(t *testing.T) {
	t.Parallel()
	key, other := newKey(t), newKey(t)
	text, err := certificate().Sign(key)
	if err != nil {
		t.Fatal(err)
	}
	got, by, err := OpenCertificate(text, []string{other.Public, key.Public})
	if d := cmp.Diff(certificate(), got); d != "" || err != nil || !strings.Contains(key.Public, by) {
		t.Fatalf("by %s, %v: %s", by, err, d)
	}
	for i := range len(text) {
		for _, bit := range []byte{1, 4, 32} {
			changed := []byte(text)
			changed[i] ^= bit
			if _, _, err := OpenCertificate(string(changed), []string{key.Public}); err == nil {
				t.Errorf("byte %d is %q, not %q, and nobody notices", i, changed[i], text[i])
			}
		}
	}
	if _, _, err := OpenCertificate(text, []string{other.Public}); !errors.Is(err, ErrOtherKey) {
		t.Errorf("another key: %v", err)
	}
	if strings.Contains(text, "\x1b") {
		t.Error("it has control characters")
	}
}

func TestThereIsNoCertificateWithoutClosure(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]func(*Certificate){
		"no nodes":        func(c *Certificate) { c.Nodes = nil },
		"one serves":      func(c *Certificate) { c.Nodes[0].State = "serving" },
		"without quorum":  func(c *Certificate) { c.Nodes[0].State = "no quorum" },
		"nobody knows it": func(c *Certificate) { c.Nodes[0].At = time.Time{} },
	} {
		c := certificate()
		change(&c)
		if text, err := c.Sign(newKey(t)); !errors.Is(err, ErrOpen) || text != "" {
			t.Errorf("%s: %q, %v", name, text, err)
		}
	}
}

// The same key signs the heads of the ledger. None is the other.
func TestAHeadIsNoCertificate(t *testing.T) {
	t.Parallel()
	key := newKey(t)
	head, err := key.Sign(0, nil)
	if err != nil {
		t.Fatal(err)
	}
	if _, _, err := OpenCertificate(head.Checkpoint(), []string{key.Public}); err == nil {
		t.Error("a head is taken for a certificate")
	}
	text, err := certificate().Sign(key)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := ParseCheckpoint(text); err == nil {
		t.Error("a certificate is taken for a head")
	}
}
