package vaultcluster

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"sync"
	"testing"
	"time"

	"custom-vault/internal/platform/secret"
	"custom-vault/internal/vault/vaultclient"
	"custom-vault/test/testbed"
	"custom-vault/test/vaultfake"

	"go.uber.org/goleak"
)

const (
	bob = "sJHxkTkHCl4969puPgTUIg14"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// start starts a node that knows bob's token.
func start(t *testing.T) *vaultfake.Server {
	t.Helper()
	return startWith(t, vaultfake.Good)
}

func startWith(t *testing.T, kind vaultfake.Certificate) *vaultfake.Server {
	t.Helper()
	fake := vaultfake.ForTest(t, kind)
	fake.Token(bob, map[string]any{"display_name": "userpass-bob"})
	return fake
}

func cluster(t *testing.T, opts Options, fakes ...*vaultfake.Server) *Cluster {
	t.Helper()
	for _, fake := range fakes {
		opts.Nodes = append(opts.Nodes, testbed.Client(t, fake))
	}
	c := New(opts)
	t.Cleanup(c.Close)
	return c
}

// lookup asks about an accessor, for as long as an alert may take.
func lookup(c *Cluster, accessor string, within time.Duration) vaultclient.Failure {
	ctx, cancel := context.WithTimeout(context.Background(), within)
	defer cancel()
	_, failure := c.Write(ctx, LookupAccessor, map[string]any{"accessor": accessor})
	return failure
}

func set(fault http.HandlerFunc) func(*vaultfake.Server) http.HandlerFunc {
	return func(*vaultfake.Server) http.HandlerFunc { return fault }
}

func TestOtherNodesAnswer(t *testing.T) {
	t.Parallel()
	for name, fault := range map[string]func(*vaultfake.Server) http.HandlerFunc{
		"hang": (*vaultfake.Server).Hang, "cut": set(vaultfake.Cut), "redirect": set(vaultfake.Redirect("https://127.0.0.1:1/")),
		"sealed": set(vaultfake.Status(503, "Vault is sealed")), "standby": set(vaultfake.Status(500, "local node not active but active cluster node not found")),
		"garbage": set(vaultfake.Raw(200, "?")), "5xx": set(vaultfake.Status(502)),
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ill, well := start(t), start(t)
			ill.Always("", fault(ill))
			c := cluster(t, Options{Pause: time.Hour}, ill, well)
			within := testbed.Patience
			if name == "hang" {
				within = 10 * time.Second // half of it is for the ill one
			}
			if failure := lookup(c, bob, within); failure != vaultclient.None {
				t.Fatal(failure)
			}
			// What failed once is not asked first again.
			before := len(ill.Requests())
			if failure := lookup(c, bob, testbed.Patience); failure != vaultclient.None {
				t.Error(failure)
			}
			if after := len(ill.Requests()); after != before {
				t.Errorf("the ill one had %d more requests", after-before)
			}
		})
	}
}

func TestQuotaIsNotTriedElsewhere(t *testing.T) {
	t.Parallel()
	one, two := start(t), start(t)
	one.Always("", vaultfake.Status(429, "quota"))
	if failure := lookup(cluster(t, Options{}, one, two), bob, testbed.Patience); failure != vaultclient.Throttled {
		t.Error(failure)
	}
	if n := len(two.Requests()); n != 0 {
		t.Errorf("the other node had %d requests", n)
	}
}

func TestFailoverOfOneNodeIsOutlasted(t *testing.T) {
	t.Parallel()
	fake := start(t)
	fake.Next(LookupAccessor, vaultfake.Status(500, "local node not active but active cluster node not found"))
	if failure := lookup(cluster(t, Options{}, fake), bob, testbed.Patience); failure != vaultclient.None {
		t.Error(failure)
	}
}

func TestOpenBreakerCostsNothing(t *testing.T) {
	t.Parallel()
	fake := start(t)
	fake.Always("", fake.Hang())
	c := cluster(t, Options{Pause: time.Hour}, fake)
	testbed.Until(t, "the breaker's opening", func() bool {
		lookup(c, bob, 100*time.Millisecond)
		return c.Stats().Open == 1
	})
	before := len(fake.Requests())
	for range 1000 {
		if failure := lookup(c, bob, testbed.Patience); failure != vaultclient.Unreachable {
			t.Fatal(failure)
		}
	}
	if after := len(fake.Requests()); after != before {
		t.Errorf("%d requests with an open breaker", after-before)
	}
}

func TestSealedStaysSealedWhileTheBreakerIsOpen(t *testing.T) {
	t.Parallel()
	fake := start(t)
	fake.Seal(true)
	c := cluster(t, Options{Pause: time.Hour}, fake)
	testbed.Until(t, "the breaker's opening", func() bool {
		if failure := lookup(c, bob, testbed.Patience); failure != vaultclient.Sealed {
			t.Fatal(failure)
		}
		return c.Stats().Open == 1
	})
	if failure := lookup(c, bob, testbed.Patience); failure != vaultclient.Sealed {
		t.Error(failure)
	}
}

func TestAResponseDoesNotWaitForTheBreakerAfterAnUnseal(t *testing.T) {
	t.Parallel()
	fake := start(t)
	fake.Seal(true)
	c := cluster(t, Options{Pause: time.Hour}, fake)
	testbed.Until(t, "the breaker's opening", func() bool {
		lookup(c, bob, testbed.Patience)
		return c.Stats().Open == 1
	})
	fake.Seal(false)
	if _, failure := c.Read(Urgent(t.Context()), LookupSelf); failure != vaultclient.None || c.Stats().Open != 0 {
		t.Errorf("%q, %+v", failure, c.Stats())
	}
}

func TestASealedNodeIsCountedAsOneThatTellsNothing(t *testing.T) {
	t.Parallel()
	fake := start(t)
	c := cluster(t, Options{}, fake)
	fake.Seal(true)
	lookup(c, bob, testbed.Patience)
	if stats := c.Stats(); !slices.Equal(stats.SilentBecause(), []string{"sealed"}) {
		t.Errorf("sealed: %+v", stats)
	}
	fake.Seal(false)
	lookup(c, bob, testbed.Patience)
	if stats := c.Stats(); len(stats.Silent) != 0 || stats.Calls[LookupAccessor] == 0 || stats.Failures[vaultclient.Sealed] == 0 {
		t.Errorf("unsealed: %+v", stats)
	}
}

// told is a Trace that keeps how each request ended.
type told struct {
	mu    sync.Mutex
	calls map[string][]string // operation and path → ids of the answers
}

func (o *told) Sending(operation, path string, _ time.Time) func(string) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.calls == nil {
		o.calls = make(map[string][]string)
	}
	what := operation + " " + path
	at := len(o.calls[what])
	o.calls[what] = append(o.calls[what], "not answered")
	return func(id string) {
		o.mu.Lock()
		defer o.mu.Unlock()
		o.calls[what][at] = id
	}
}

// A node that is sealed, or that hangs, may have written no audit record; every other answer has one.
func TestEachRequestIsToldBeforeItIsSentAndWhenItIsAnswered(t *testing.T) {
	t.Parallel()
	fake := start(t)
	fake.Entity("e-1", map[string]any{"name": "bob"})
	fake.Device("file")
	fake.Next(LookupAccessor, vaultfake.CutInBody)
	trace := new(told)
	c := cluster(t, Options{Trace: trace}, fake)
	lookup(c, "eve", testbed.Patience)  // cut, and asked again: an error, which has no id
	lookup(c, bob, testbed.Patience)    // answered
	lookup(c, "dead", testbed.Patience) // an error
	_, read := c.Read(context.Background(), EntityByID+"/e-1")
	_, listed := c.ListIn(context.Background(), "", Accessors)
	_, hashed := c.Hash(context.Background(), "file", bob)
	if read != vaultclient.None || listed != vaultclient.None || hashed != vaultclient.None {
		t.Errorf("read: %q, list: %q, hash: %q", read, listed, hashed)
	}
	fake.Seal(true)
	lookup(c, "eva", testbed.Patience)
	ids := fake.RequestIDs()
	got := trace.calls["update "+LookupAccessor]
	if len(got) < 5 || got[0] != "not answered" || got[1] != "" || !slices.Contains(ids, got[2]) || got[3] != "" || got[4] != "not answered" {
		t.Errorf("lookups ended %q; the answers had %q", got, ids)
	}
	for _, what := range []string{"read identity/entity/id/e-1", "list auth/token/accessors", "update sys/audit-hash/file"} {
		if got := trace.calls[what]; len(got) != 1 || !slices.Contains(ids, got[0]) {
			t.Errorf("%s ended %q", what, got)
		}
	}
}

func TestInvalidTokenEndsTheAsking(t *testing.T) {
	t.Parallel()
	fake := start(t)
	c := cluster(t, Options{}, fake)
	said := 0
	c.OnInvalidToken(func() { said++ })
	fake.RevokeOwn(vaultfake.OwnToken)
	for range 20 {
		if failure := lookup(c, bob, testbed.Patience); failure != vaultclient.OwnTokenInvalid {
			t.Fatal(failure)
		}
	}
	if n := len(fake.Requests()); n != 1 || said != 1 {
		t.Errorf("%d requests with an invalid token, told %d times, wanted one", n, said)
	}
	fake.Own("hvs.next", "next", nil)
	if err := c.SetToken(secret.New([]byte("hvs.next"))); err != nil {
		t.Fatal(err)
	}
	if failure := lookup(c, bob, testbed.Patience); failure != vaultclient.None {
		t.Errorf("with the new token: %s", failure)
	}
}

func TestWhileTheTokenIsHeldOnlyItsKeeperAsks(t *testing.T) {
	t.Parallel()
	fake := start(t)
	c := cluster(t, Options{}, fake)
	c.Hold(true)
	if failure := lookup(c, bob, testbed.Patience); failure != vaultclient.OwnTokenInvalid || len(fake.Requests()) != 0 {
		t.Errorf("%q, %d requests", failure, len(fake.Requests()))
	}
	answer, failure := c.Call(context.Background(), Read, LookupSelf, nil)
	if failure != vaultclient.None || answer.Data.Text("accessor") != vaultfake.OwnAccessor {
		t.Errorf("its keeper: %q, %+v", failure, answer)
	}
	c.Hold(false)
	if failure := lookup(c, bob, testbed.Patience); failure != vaultclient.None {
		t.Error(failure)
	}
}

func TestNoCallWaitsForANodeThatStillHangs(t *testing.T) {
	t.Parallel()
	fake := start(t)
	fake.Always("", fake.Hang())
	back := make(chan struct{}, 1)
	c := cluster(t, Options{Pause: 20 * time.Millisecond, OnRecovery: func() { back <- struct{}{} }}, fake)
	c.probing.Store(true) // as while Run runs
	testbed.Until(t, "the breaker's opening", func() bool {
		lookup(c, bob, 100*time.Millisecond)
		return c.Stats().Open == 1
	})
	testbed.Until(t, "the pause's end", func() bool { return c.nodes[0].breaker.RemainingDelay() == 0 })
	before := len(fake.Requests())
	for range 100 {
		if failure := lookup(c, bob, testbed.Patience); failure != vaultclient.Unreachable {
			t.Fatal(failure)
		}
	}
	if n := len(fake.Requests()) - before; n != 0 {
		t.Errorf("%d calls were sent to a node that hangs", n)
	}
	fake.Always("", nil)
	c.probe(context.Background())
	<-back
	if failure := lookup(c, bob, testbed.Patience); failure != vaultclient.None {
		t.Errorf("after the probe: %s", failure)
	}
}

func TestRunFindsOutThatANodeIsBack(t *testing.T) {
	t.Parallel()
	fake, well := start(t), start(t)
	fake.Seal(true)
	c := cluster(t, Options{Pause: 50 * time.Millisecond}, fake, well)
	testbed.Until(t, "the breaker's opening", func() bool {
		c.first.Store(0)
		lookup(c, bob, testbed.Patience)
		return c.Stats().Open == 1
	})
	testbed.Until(t, "the pause's end", func() bool { return c.nodes[0].breaker.RemainingDelay() == 0 })
	fake.Seal(false)
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	go func() { defer close(done); c.Run(ctx) }()
	testbed.Until(t, "the breaker's closing", func() bool { return c.Stats().Open == 0 })
	cancel()
	<-done
}

func TestEachFailureHasItsMeaning(t *testing.T) {
	t.Parallel()
	for failure, want := range map[vaultclient.Failure]error{
		vaultclient.None: nil, vaultclient.Gone: ErrGone, vaultclient.NotFound: ErrUnknown, vaultclient.Rejected: ErrUnknown,
		vaultclient.NotPermitted: ErrNotPermitted, vaultclient.OwnTokenInvalid: ErrNotPermitted, vaultclient.Sealed: ErrUnreachable,
	} {
		if err := ErrorOf(failure); !errors.Is(err, want) {
			t.Errorf("%q: %v", failure, err)
		}
	}
	for _, failure := range vaultclient.Failures() {
		if ErrorOf(failure) == nil {
			t.Errorf("%s means nothing", failure)
		}
	}
}
