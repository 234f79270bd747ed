package torture

import (
	"bytes"
	"context"
	"errors"
	"io"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"custom-vault/lab/testbed"
)

// short is a run of some seconds: everything happens, but not often.
func short(t *testing.T, seed uint64) Options {
	t.Helper()
	return Options{
		// SeenWithin is long because an echo may be, where other tests run beside this one.
		Rules: ArticleRules, Seed: seed, Time: 12 * time.Second, Kills: 20, Hooks: 4, Share: 0.02, Rate: 15, SeenWithin: 30 * time.Second,
		Repository: filepath.Join("..", "..", ".."), Dir: filepath.Join(testbed.Home(t), "run"),
	}
}

func TestSlowNothingIsLostAndNothingIsDoneTwice(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), 15*time.Minute)
	defer cancel()
	var out bytes.Buffer
	o := short(t, rand.Uint64())
	o.Out = &out
	report, err := Run(ctx, o)
	report.Print(&out)
	if err != nil || len(report.Problems()) > 0 {
		t.Fatalf("%v\n%s", err, out.String())
	}
	if n := sum(report.Kills); n < o.Kills {
		t.Errorf("%d kills, %d were wanted", n, o.Kills)
	}
	lines := strings.Split(strings.TrimSpace(out.String()), "\n")
	if last := lines[len(lines)-1]; !strings.HasPrefix(last, "alerts ") || !strings.HasSuffix(last, "responses twice 0") {
		t.Errorf("the last line is %q", last)
	}
}

// A torture that passes proves something only if it can fail.
func TestSlowABrokenProductIsCaught(t *testing.T) {
	t.Parallel()
	lost := func(r Report) bool { return r.Seen < r.Alerts }
	for way, caught := range map[string]func(Report) bool{
		"dedupe": func(r Report) bool { return r.Repeats > sum(r.Kills) }, "bookmark": lost, "torn": lost,
		breakStream: func(r Report) bool { return r.Records.Unreported > 0 },
	} {
		t.Run(way, func(t *testing.T) {
			t.Parallel()
			o := short(t, 1)
			o.Break, o.Hooks, o.Out = way, 16, io.Discard
			if report, err := Run(t.Context(), o); err != nil || !caught(report) {
				t.Errorf("problems: %q, %v", report.Problems(), err)
			}
		})
	}
}

// A killed run leaves its small disks mounted.
func TestANewRunClearsWhatAKilledOneLeft(t *testing.T) {
	t.Parallel()
	o := short(t, 1)
	disk := filepath.Join(o.Dir, "manager", "disk")
	if err := os.MkdirAll(disk, 0o700); err != nil {
		t.Fatal(err)
	}
	if err := syscall.Mount("none", disk, "tmpfs", 0, "size=64k"); err != nil && !errors.Is(err, syscall.EPERM) { // who may not mount has nothing mounted
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel() // nothing but the clearing is wanted
	o.Out = io.Discard
	if _, err := Run(ctx, o); !errors.Is(err, context.Canceled) {
		t.Error(err)
	}
	if _, err := os.Lstat(disk); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("%s is still there: %v", disk, err)
	}
}
