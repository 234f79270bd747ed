package sealwatch

import (
	"context"
	"errors"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// vaults are nodes that answer as they are told to, and a store.
type vaults struct {
	mu      sync.Mutex
	words   map[string]NodeStatus
	hangs   map[string]bool
	seals   map[sealKey]Seal
	writes  int
	failing error
}

func (v *vaults) SealStatus(ctx context.Context, _, node string) (NodeStatus, error) {
	v.mu.Lock()
	word, hangs := v.words[node], v.hangs[node]
	v.mu.Unlock()
	if hangs {
		<-ctx.Done()
		return NodeStatus{}, ctx.Err()
	}
	return NodeStatus{Sealed: word.Sealed, Raft: word.Raft, AutoUnseal: word.AutoUnseal, Clock: word.Clock, Restarted: word.Restarted}, nil
}

func (v *vaults) LeadsSince(_ context.Context, _, node string) (time.Time, error) {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.words[node].Leads, nil
}

func (v *vaults) Seals(context.Context) ([]Seal, error) {
	v.mu.Lock()
	defer v.mu.Unlock()
	var all []Seal
	for _, seal := range v.seals {
		all = append(all, seal)
	}
	return all, v.failing
}

func (v *vaults) KeepSeals(_ context.Context, seals ...Seal) error {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.failing != nil {
		return v.failing
	}
	v.writes++
	for _, seal := range seals {
		v.seals[sealKey{seal.Agent, seal.Witness}] = seal
	}
	return nil
}

func (v *vaults) say(node string, word NodeStatus) {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.words[node] = word
}

// watch runs a watch over cluster prod until it is called to end.
func (v *vaults) watch(t *testing.T, nodes ...string) (w *Watch, end func()) {
	t.Helper()
	w = New(Config{Prober: v, Store: v, Nodes: map[string][]string{"prod": nodes}, Started: time.Now()})
	if err := w.Load(t.Context()); err != nil {
		t.Fatal(err)
	}
	w.ProbeAll(t.Context())
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan struct{})
	go func() { defer close(ended); w.Run(ctx) }()
	return w, func() { cancel(); <-ended }
}

func newVaults() *vaults {
	return &vaults{words: make(map[string]NodeStatus), hangs: make(map[string]bool), seals: make(map[sealKey]Seal)}
}

// A person seals the one node for ten minutes and unseals it. That is known while the daemon runs, and after a restart.
func TestASealIsSeenAndOutlivesARestart(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		v := newVaults()
		w, end := v.watch(t, "vault-1")
		time.Sleep(time.Minute)
		if got := w.Status("prod"); !got.Open || !got.Closed.IsZero() || v.writes != 0 {
			t.Errorf("it was never sealed: %+v, %d writes", got, v.writes)
		}
		v.say("vault-1", NodeStatus{Sealed: true})
		time.Sleep(10 * time.Minute)
		if got := w.Status("prod"); got.Open || time.Since(got.Closed) > 3*time.Second {
			t.Errorf("it is sealed: %+v", got)
		}
		v.say("vault-1", NodeStatus{})
		unsealed := time.Now()
		time.Sleep(time.Minute)
		seen := w.Status("prod")
		if !seen.Open || seen.Closed.After(unsealed) || unsealed.Sub(seen.Closed) > 3*time.Second {
			t.Errorf("it was unsealed at %s: %+v", unsealed, seen)
		}
		end()
		if v.writes > 30 {
			t.Errorf("%d writes for one seal", v.writes)
		}
		w, end = v.watch(t, "vault-1")
		defer end()
		if got := w.Status("prod"); got != seen {
			t.Errorf("after a restart %+v, before %+v", got, seen)
		}
	})
}

// With auto-unseal, a closure counts if key holders have ended it, and not if it came or ended with a restart.
func TestWhoHasUnsealedANodeWithAKeyService(t *testing.T) {
	t.Parallel()
	says := func(sealed bool, restarted time.Time) NodeStatus {
		return NodeStatus{AutoUnseal: true, Sealed: sealed, Restarted: restarted}
	}
	var never time.Time
	for name, c := range map[string]struct {
		words  []NodeStatus
		counts bool
	}{
		"recovery keys":                  {[]NodeStatus{says(false, never), says(true, never), says(false, never)}, true},
		"the same, after a restart":      {[]NodeStatus{says(false, noon), says(true, noon), says(false, noon)}, true},
		"sealed, then restarted":         {[]NodeStatus{says(false, never), says(true, never), says(false, noon)}, false},
		"sealed while it starts":         {[]NodeStatus{says(false, never), says(true, noon), says(false, noon)}, false},
		"sealed when it was first asked": {[]NodeStatus{says(true, never), says(false, never)}, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			v := newVaults()
			v.say("vault-1", c.words[0])
			w, end := v.watch(t, "vault-1")
			for _, word := range c.words[1:] {
				v.say("vault-1", word)
				time.Sleep(time.Minute)
				if got := w.Words("prod")["vault-1"]; !got.Restarted.Equal(word.Restarted) {
					t.Errorf("%s: %+v", name, got)
				}
			}
			seen := w.Status("prod")
			end()
			w, end = v.watch(t, "vault-1")
			defer end()
			if got := w.Status("prod"); seen.Closed.IsZero() == c.counts || got != seen {
				t.Errorf("%s: %+v, and after a restart of the daemon %+v", name, seen, got)
			}
		})
	}
}

// What a plan asks of the nodes is heard, too. A node that hangs keeps the others from nothing.
func TestAnswersToAPlanAreHeard(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		v := newVaults()
		v.hangs["vault-3"] = true
		for _, node := range []string{"vault-1", "vault-2"} {
			v.say(node, NodeStatus{Raft: true})
		}
		w, end := v.watch(t, "vault-1", "vault-2", "vault-3")
		defer end()
		synctest.Wait()
		for _, node := range []string{"vault-1", "vault-2"} {
			if got := w.Status("prod"); !got.Closed.IsZero() {
				t.Errorf("before %s is sealed: %+v", node, got)
			}
			v.say(node, NodeStatus{Raft: true, Sealed: true})
			if status, err := w.Probe(t.Context(), "prod", node); !status.Sealed || err != nil {
				t.Errorf("%s: %+v, %v", node, status, err)
			}
		}
		if got := w.Status("prod"); got.Open || !got.Closed.Equal(time.Now()) {
			t.Errorf("%+v", got)
		}
	})
}

// A node that hangs is told of after some seconds, until it answers again.
func TestASilentNodeIsNoticed(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		v := newVaults()
		w, end := v.watch(t, "vault-1", "vault-2")
		defer end()
		hang := func(hangs bool) {
			v.mu.Lock()
			defer v.mu.Unlock()
			v.hangs["vault-1"] = hangs
		}
		hang(true)
		time.Sleep(3 * time.Second)
		if why := w.Silent("prod"); len(why) != 0 {
			t.Errorf("after one question: %v", why)
		}
		time.Sleep(7 * time.Second)
		if why := w.Silent("prod"); len(why) != 1 || !errors.Is(why[0], context.DeadlineExceeded) {
			t.Errorf("after ten seconds: %v", why)
		}
		hang(false)
		time.Sleep(5 * time.Second)
		if why := w.Silent("prod"); len(why) != 0 {
			t.Errorf("it answers again: %v", why)
		}
	})
}

// After a start the nodes are heard one by one. One that is unsealed serves nobody while the others may all be sealed.
func TestAClusterIsOpenOnceEnoughNodesHaveSaidSo(t *testing.T) {
	t.Parallel()
	w := New(Config{Store: newVaults(), Nodes: map[string][]string{"prod": {"vault-1", "vault-2", "vault-3"}}})
	at := time.Now()
	for i, c := range []struct {
		node         string
		word         NodeStatus
		asked        time.Duration
		open, sealed bool
	}{
		{"vault-1", NodeStatus{Raft: true, Sealed: true}, 0, false, false},
		{"vault-2", NodeStatus{Raft: true}, 0, false, false},
		{"vault-3", NodeStatus{Raft: true, Sealed: true}, 2, false, true},
		{"vault-3", NodeStatus{Raft: true}, 1, false, true}, // the answer to an earlier question comes late
		{"vault-3", NodeStatus{Raft: true}, 3, true, false},
	} {
		w.recordStatus(t.Context(), "prod", c.node, c.word, at.Add(c.asked*time.Second))
		if got := w.Status("prod"); got.Open != c.open || got.Sealed != c.sealed {
			t.Errorf("answer %d: %+v, want open %t, sealed %t", i, got, c.open, c.sealed)
		}
	}
}

func TestWhatLogsSayIsKeptOrRefused(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		v := newVaults()
		w, end := v.watch(t, "vault-1")
		defer end()
		seal := Seal{Cluster: "prod", Agent: "001", Witness: Request, At: time.Now()}
		v.failing = errors.New("disk full")
		if err := w.RecordSeals(t.Context(), seal); !errors.Is(err, v.failing) || !w.Status("prod").Closed.IsZero() {
			t.Errorf("%v, %+v", err, w.Status("prod"))
		}
		v.failing = nil
		older := seal
		older.At = seal.At.Add(-time.Hour)
		for _, s := range []Seal{seal, seal, older, {Cluster: "unknown", Witness: Request, At: time.Now()}} {
			if err := w.RecordSeals(t.Context(), s); err != nil {
				t.Error(err)
			}
		}
		if got := w.Status("prod"); v.writes != 1 || !got.Closed.Equal(seal.At) {
			t.Errorf("%d writes, %+v", v.writes, got)
		}
	})
}
