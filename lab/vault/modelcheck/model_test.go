package modelcheck

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"custom-vault/lab/vault"
)

var (
	seed  = flag.Uint64("seed", 1, "the seed of the sequences")
	count = flag.Int("sequences", 36, "how many sequences to play on a single node")
)

// step and truth are what test/vaultmodel/sequences prints.
type step struct {
	Op                           string
	Token, Address, Node, Target int
	Orphan, Batch                bool
	Duration                     time.Duration
	Rate                         int
	Answer                       string
	After                        truth
}

type truth struct {
	Nodes    []string
	Leader   int
	Reads    []string
	Entities []entity
	Leases   []bool
}

type entity struct{ Disabled, Written bool }

func sequences(t *testing.T, n int, args ...string) (all [][]step) {
	t.Helper()
	args = append([]string{"run", "./test/vaultmodel/sequences", fmt.Sprint("-seed=", *seed), fmt.Sprint("-n=", n)}, args...)
	command := exec.Command("go", args...)
	command.Dir, command.Stderr = "../../..", os.Stderr
	out, err := command.Output()
	if err != nil {
		t.Fatal(err)
	}
	for line := range bytes.Lines(out) {
		var steps []step
		if err := json.Unmarshal(line, &steps); err != nil {
			t.Fatal(err)
		}
		all = append(all, steps)
	}
	if len(all) != n {
		t.Fatalf("got %d sequences, want %d", len(all), n)
	}
	return all
}

func TestTheModelAgreesWithVault(t *testing.T) {
	t.Parallel()
	const servers = 3 // a seal and a quota concern a whole server, and sequences with a wait mostly sleep
	all := sequences(t, *count)
	for first := range servers {
		t.Run(fmt.Sprint("server", first), func(t *testing.T) {
			t.Parallel()
			r := start(t, 1, vault.Config{})
			for i := first; i < len(all); i += servers {
				r.check(i, all[i])
			}
		})
	}
}

func TestSlowTheModelAgreesOnRestarts(t *testing.T) {
	t.Parallel()
	for _, auto := range []bool{false, true} {
		t.Run(fmt.Sprint("auto-unseal=", auto), func(t *testing.T) {
			t.Parallel()
			r := start(t, 1, vault.Config{Storage: vault.File, AutoUnseal: auto})
			for i, steps := range sequences(t, 4, "-restarts", fmt.Sprint("-auto-unseal=", auto)) {
				r.check(i, steps)
			}
		})
	}
}

func TestSlowTheModelAgreesOnRaft(t *testing.T) {
	t.Parallel()
	r := start(t, 3, vault.Config{})
	for i, steps := range sequences(t, 3, "-restarts", "-nodes=3") {
		r.check(i, steps)
	}
}

// inTime is how long the steps of a sequence may take besides its waits, if something in it lives for 3 s. The model's steps
// take no time, and Vault rounds the start of a batch token down to a second.
const inTime = 1900 * time.Millisecond

// check fails the test at the first difference. It plays a sequence again if a busy machine made it meaningless.
func (r *replayer) check(number int, steps []step) {
	r.t.Helper()
	for attempt := 1; ; attempt++ {
		difference, late := r.replay(steps)
		if difference == "" {
			return
		}
		if !late || attempt == 5 {
			r.t.Fatalf("seed %d, sequence %d (too slow for its TTLs: %t):\n%s", *seed, number, late, difference)
		}
		r.t.Logf("sequence %d was too slow for its TTLs, and is played again", number)
	}
}

func (r *replayer) replay(steps []step) (difference string, late bool) {
	r.reset()
	var story strings.Builder
	var spent time.Duration // since the first short TTL began
	timed := false
	for _, s := range steps {
		fmt.Fprintf(&story, "%+v\n", s)
		timed = timed || s.Duration < time.Minute && s.Op != "wait"
		began, before := time.Now(), r.updated
		answer := r.do(s)
		got := r.observe(s.After, before)
		if s.Op == "wait" {
			began = began.Add(s.Duration)
		}
		if timed {
			spent += time.Since(began)
		}
		late = spent > inTime
		if answer != s.Answer {
			return fmt.Sprintf("%sVault answered %q", &story, answer), late
		}
		// Vault ends leases, and the children of an expired token, in the background. All else has to hold at once.
		if s.Op != "wait" && s.Op != "unseal" && s.Op != "restart" {
			atOnce := got
			if atOnce.Leases = s.After.Leases; !cmp.Equal(s.After, atOnce) {
				return story.String() + "-model +Vault\n" + cmp.Diff(s.After, got), late
			}
		}
		waiting := time.Now()
		for !cmp.Equal(s.After, got) {
			if time.Since(waiting) > 10*time.Second {
				return story.String() + "-model +Vault\n" + cmp.Diff(s.After, got), late
			}
			time.Sleep(20 * time.Millisecond)
			got = r.observe(s.After, before)
		}
		if timed {
			spent += time.Since(waiting)
		}
	}
	return "", false
}
