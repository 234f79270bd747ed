package sealwatch

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestAClockIsReadWithinTheAnswer(t *testing.T) {
	t.Parallel()
	asked := time.Date(2026, 11, 24, 12, 0, 0, 400e6, time.UTC)
	for name, c := range map[string]struct {
		clock, took, least, most time.Duration
	}{
		"the same":               {0, 50 * time.Millisecond, 0, 0},
		"the same, and it hangs": {2 * time.Second, 2 * time.Second, 0, 0},
		"ahead":                  {3 * time.Minute, time.Second, 179 * time.Second, 181 * time.Second},
		"behind":                 {-time.Hour, time.Second, -3601 * time.Second, -3599 * time.Second},
	} {
		got := aheadBy(asked.Add(c.clock).Truncate(time.Second), asked, asked.Add(c.took))
		if got < c.least || got > c.most {
			t.Errorf("%s: %s", name, got)
		}
	}
}

// What the nodes say of their clocks is used only where it is one answer, and a steady one.
func TestClocksOfNodesAreComparedWithOurs(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		v := newVaults()
		w := New(Config{Prober: v, Store: v, Nodes: map[string][]string{"prod": {"a", "b"}}, Started: time.Now()})
		look := func(a, b time.Duration) {
			t.Helper()
			v.say("a", NodeStatus{Clock: time.Now().Add(a).Truncate(time.Second)})
			v.say("b", NodeStatus{Clock: time.Now().Add(b).Truncate(time.Second)})
			w.ProbeAll(t.Context())
			time.Sleep(100 * time.Millisecond)
		}
		if got := w.Ahead("prod", nil); got != 0 {
			t.Errorf("before they have told: %s", got)
		}
		look(8*time.Second, 0)
		if got := w.Ahead("prod", []string{"a"}); got != 0 {
			t.Errorf("some seconds are nothing: %s", got)
		}
		look(3*time.Minute, 0)
		first := w.Ahead("prod", []string{"a"})
		if (first-3*time.Minute).Abs() > time.Second || w.Ahead("prod", []string{"b"}) != 0 || w.Ahead("prod", nil) != 0 {
			t.Errorf("a is %s ahead, both %s", first, w.Ahead("prod", nil))
		}
		if node, ahead := w.WorstClock("prod"); node != "a" || ahead != first {
			t.Errorf("the worst is %s by %s", node, ahead)
		}
		look(3*time.Minute+4*time.Second, 3*time.Minute)
		if got := w.Ahead("prod", []string{"a"}); got != first {
			t.Errorf("it moved by %s", got-first)
		}
		if got := w.Ahead("prod", nil); got != first {
			t.Errorf("both are three minutes ahead: %s", got)
		}
		look(-time.Hour, -time.Hour)
		if got := w.Ahead("prod", nil); (got + time.Hour).Abs() > time.Second {
			t.Errorf("they were set back by an hour: %s", got)
		}
	})
}

// A seal that is dated ahead, by a wrong clock or by a forger, would hold back every act until then.
func TestNoSealLiesInTheFuture(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		v := newVaults()
		v.say("vault-1", NodeStatus{})
		w := New(Config{Prober: v, Store: v, Nodes: map[string][]string{"prod": {"vault-1"}}, Started: time.Now()})
		w.ProbeAll(t.Context())
		if err := w.RecordSeals(t.Context(), Seal{Cluster: "prod", Agent: "001", Witness: Request, At: time.Now().Add(time.Hour)}); err != nil {
			t.Fatal(err)
		}
		if got := w.Status("prod"); !got.Closed.IsZero() {
			t.Errorf("a record of the future: %+v", got)
		}
		v.seals[sealKey{witness: Nodes}] = Seal{Cluster: "prod", Witness: Nodes, At: time.Now().Add(time.Hour)} // the clock was set back since
		if err := w.Load(t.Context()); err != nil {
			t.Fatal(err)
		}
		now := time.Now()
		w.Status("prod")
		time.Sleep(time.Minute)
		if got := w.Status("prod"); !got.Closed.Equal(now) {
			t.Errorf("now it is %s: %+v", now, got)
		}
	})
}
