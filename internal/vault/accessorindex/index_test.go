package accessorindex

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/platform/report"
	"custom-vault/internal/vault/vaultclient"
	"custom-vault/internal/vault/vaultcluster"
	"custom-vault/test/testbed"
	"custom-vault/test/vaultfake"

	"go.uber.org/goleak"
)

const (
	bob = "sJHxkTkHCl4969puPgTUIg14"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// start starts a fake Vault with two audit devices, which knows our own token and bob's.
func start(t *testing.T) *vaultfake.Server {
	t.Helper()
	fake := vaultfake.ForTest(t, vaultfake.Good)
	fake.Device("file")
	fake.Device("second")
	fake.Token(bob, map[string]any{})
	return fake
}

// index makes an index that asks the fake.
func index(t *testing.T, fake *vaultfake.Server, opts Options) (*Index, error) {
	t.Helper()
	cluster := vaultcluster.New(vaultcluster.Options{Nodes: []*vaultclient.Client{testbed.Client(t, fake)}, Namespaces: opts.Namespaces})
	t.Cleanup(cluster.Close)
	opts.Vault = cluster
	if opts.Devices == nil {
		opts.Devices = []string{"file", "second"}
	}
	if opts.PerSecond == 0 {
		opts.PerSecond = 5000
	}
	opts.Every = 20 * time.Millisecond
	return New(opts)
}

// running is an index that runs until the test ends.
func running(t *testing.T, fake *vaultfake.Server, opts Options) *Index {
	t.Helper()
	x, err := index(t, fake, opts)
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	go func() { defer close(done); x.Run(ctx) }()
	t.Cleanup(func() { cancel(); <-done })
	return x
}

func find(t *testing.T, x *Index, hash, accessor string) {
	t.Helper()
	testbed.Until(t, "finding "+accessor, func() bool { return x.Find(hash) == accessor })
}

func TestHashesOfAllDevicesAreFound(t *testing.T) {
	t.Parallel()
	fake := start(t)
	better := make(chan struct{}, 100)
	x := running(t, fake, Options{OnFound: func() { better <- struct{}{} }})
	if got := x.Find(fake.Hash("file", bob)); got != "" {
		t.Errorf("at first: %s", got)
	}
	<-better
	find(t, x, fake.Hash("file", bob), bob)
	find(t, x, fake.Hash("second", bob), bob)
	if got := x.Known(fake.Hash("file", bob)); got != bob {
		t.Errorf("Known: %q", got)
	}
}

// Vault lists the accessors of each namespace by themselves.
func TestHashesOfTokensInNamespacesAreFound(t *testing.T) {
	t.Parallel()
	fake := start(t)
	fake.Namespace("n5p4c1", "team1/")
	const noor = "AbCdEfGhIjKlMnOpQrStUv01.n5p4c1"
	fake.Token(noor, map[string]any{})
	x := running(t, fake, Options{Namespaces: []string{"team1/"}})
	find(t, x, fake.Hash("file", noor), noor)
	find(t, x, fake.Hash("file", bob), bob)
}

// An upgrade, or a new namespace, may come before the policy that it needs.
func TestANamespaceThatMayNotBeListedHidesNoOther(t *testing.T) {
	t.Parallel()
	fake := start(t)
	fake.Namespace("n5p4c1", "team1/")
	fake.Deny("team1/auth/token/accessors")
	said := make(chan string, 100)
	x := running(t, fake, Options{Namespaces: []string{"team1/"}, Report: func(what any) {
		if entry, ok := what.(report.Entry); ok {
			said <- entry.Text
		}
	}})
	find(t, x, fake.Hash("file", bob), bob)
	if text := <-said; !strings.Contains(text, " team1/") {
		t.Errorf("it says %q", text)
	}
}

// A quota refuses for a moment. No other alert comes that would have the index look again.
func TestAHashThatWaitsIsSoughtAgainAfterAPassingFailure(t *testing.T) {
	t.Parallel()
	fake := start(t)
	fake.Next("sys/audit-hash/file", func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusTooManyRequests)
		fmt.Fprint(w, `{"errors":["request path \"sys/audit-hash/file\": rate limit quota exceeded"]}`)
	})
	x := running(t, fake, Options{})
	hash := fake.Hash("file", bob)
	x.Find(hash)
	testbed.Until(t, "finding bob", func() bool { return x.Known(hash) == bob })
}

func TestOnceWarmANewHashCostsOneListAndItself(t *testing.T) {
	t.Parallel()
	fake := start(t)
	for i := range 500 {
		fake.Token(fmt.Sprintf("accessor%d", i), map[string]any{})
	}
	x := running(t, fake, Options{})
	find(t, x, fake.Hash("file", "accessor0"), "accessor0")
	testbed.Until(t, "hashing all", func() bool { return x.Size() == 2*502 }) // bob's and our own are among them
	lists, hashes := fake.Count("auth/token/accessors"), fake.Count("sys/audit-hash/file")
	fake.Token("young", map[string]any{})
	find(t, x, fake.Hash("file", "young"), "young")
	testbed.Until(t, "hashing on both", func() bool { return x.Size() == 2*503 })
	if n := fake.Count("auth/token/accessors") - lists; n != 1 {
		t.Errorf("%d lists for one new hash", n)
	}
	if n := fake.Count("sys/audit-hash/file") - hashes; n != 2 { // the canary and the new one
		t.Errorf("%d hashes for one new accessor", n)
	}
}

func TestHashThatNobodyHasIsSoughtOnce(t *testing.T) {
	t.Parallel()
	fake := start(t)
	x := running(t, fake, Options{})
	alien := alert.HashPrefix + strings.Repeat("0", 64)
	testbed.Until(t, "giving up", func() bool {
		x.Find(alien)
		x.mu.Lock()
		defer x.mu.Unlock()
		return len(x.notFound) == 1 && len(x.wanted) == 0
	})
	lists := fake.Count("auth/token/accessors")
	for range 200 {
		x.Find(alien)
	}
	if n := fake.Count("auth/token/accessors"); n != lists {
		t.Errorf("%d more lists for a hash that nobody has", n-lists)
	}
}

func TestWantedHashGoesBeforeTheRest(t *testing.T) {
	t.Parallel()
	fake := start(t)
	for i := range 300 {
		fake.Token(fmt.Sprintf("accessor%d", i), map[string]any{})
	}
	x := running(t, fake, Options{PerSecond: 20, Devices: []string{"file"}})
	x.Find(fake.Hash("file", "accessor0"))
	testbed.Until(t, "the first hashes", func() bool { return fake.Count("sys/audit-hash/file") > 22 })
	fake.Token("young", map[string]any{})
	find(t, x, fake.Hash("file", "young"), "young")
	if n := fake.Count("sys/audit-hash/file"); n > 250 {
		t.Errorf("the young one was found after %d hashes", n)
	}
}

func TestBudgetIsKept(t *testing.T) {
	t.Parallel()
	fake := start(t)
	for i := range 300 {
		fake.Token(fmt.Sprintf("accessor%d", i), map[string]any{})
	}
	began := time.Now()
	x := running(t, fake, Options{PerSecond: 100, Devices: []string{"file"}})
	x.Find(fake.Hash("file", "accessor0"))
	testbed.Until(t, "150 hashes", func() bool { return fake.Count("sys/audit-hash/file") >= 150 })
	calls := fake.Count("sys/audit-hash/file")
	took := time.Since(began)
	if allowed := 100 + 100*took.Seconds() + 2; float64(calls) > allowed {
		t.Errorf("%d calls in %v: the budget of 100/s, with a burst of one second, allows %.0f", calls, took, allowed)
	}
}

func TestDeviceEnabledAnewVoidsItsHashes(t *testing.T) {
	t.Parallel()
	fake := start(t)
	x := running(t, fake, Options{})
	find(t, x, fake.Hash("file", bob), bob)
	testbed.Until(t, "hashing all", func() bool { return x.Size() == 4 })
	old := fake.Hash("file", bob)
	fake.Device("file")
	x.Doubt()
	find(t, x, fake.Hash("file", bob), bob)
	testbed.Until(t, "hashing all again", func() bool { return x.Size() == 4 })
	if got := x.Known(old); got != "" {
		t.Errorf("the void hash still finds %s", got)
	}
	if got := x.Known(fake.Hash("second", bob)); got != bob {
		t.Errorf("the other device's hash finds %q", got)
	}
}

func TestDeadTokensAreDropped(t *testing.T) {
	t.Parallel()
	fake := start(t)
	x := running(t, fake, Options{})
	x.Find(fake.Hash("file", bob))
	testbed.Until(t, "hashing all", func() bool { return x.Size() == 4 })
	fake.Token(bob, nil)
	x.Doubt()
	testbed.Until(t, "dropping bob", func() bool { return x.Size() == 2 })
}

func TestIndexOutlivesARestart(t *testing.T) {
	t.Parallel()
	fake := start(t)
	file := filepath.Join(t.TempDir(), "index")
	running(t, fake, Options{File: file}).Find(fake.Hash("file", bob))
	testbed.Until(t, "the saved index", func() bool { _, err := os.Stat(file); return err == nil })
	if info, err := os.Stat(file); err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("mode %v, %v", info.Mode(), err)
	}
	// A second one that never runs, as a command has it: it only reads.
	second, err := index(t, fake, Options{File: file})
	if err != nil || second.Known(fake.Hash("second", bob)) != bob {
		t.Errorf("the next one does not know bob: %v", err)
	}
}

func TestIndexFileIsChecked(t *testing.T) {
	t.Parallel()
	fake := start(t)
	for name, c := range map[string]struct {
		content string
		mode    os.FileMode
		fine    bool
	}{
		"open to others": {`{"v":1}`, 0o644, false},
		"broken":         {`{"v":`, 0o600, true},
		"of the future":  {`{"v":2,"devices":{"file":{"hashes":{"a":"hmac-sha256:1"}}}}`, 0o600, true},
	} {
		file := filepath.Join(t.TempDir(), "index")
		if err := errors.Join(os.WriteFile(file, []byte(c.content), 0o600), os.Chmod(file, c.mode)); err != nil { // whatever the umask
			t.Fatal(err)
		}
		x, err := index(t, fake, Options{File: file})
		if (err == nil) != c.fine {
			t.Errorf("%s: %v", name, err)
		}
		if err == nil && x.Size() != 0 {
			t.Errorf("%s: %d hashes taken", name, x.Size())
		}
	}
}

func TestWithoutPermissionItSaysSo(t *testing.T) {
	t.Parallel()
	fake := start(t)
	fake.Deny("auth/token/accessors")
	notes := make(chan report.Entry, 100)
	running(t, fake, Options{Report: func(what any) { notes <- what.(report.Entry) }}).Find(fake.Hash("file", "x"))
	if note := <-notes; note.Level != report.Error || !strings.Contains(note.Text, "not permitted") {
		t.Errorf("%+v", note)
	}
}

func TestWhoWaitsHasAHashSoughtInTheForeground(t *testing.T) {
	t.Parallel()
	fake := start(t)
	file := filepath.Join(t.TempDir(), "index")
	x, err := index(t, fake, Options{File: file})
	if err != nil {
		t.Fatal(err)
	}
	if got := x.Seek(context.Background(), fake.Hash("second", bob)); got != bob {
		t.Errorf("found %q", got)
	}
	if _, err := os.Stat(file); err != nil {
		t.Error(err)
	}
}
