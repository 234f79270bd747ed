package vaultcluster

import (
	"context"
	"net/http"
	"testing"
	"time"

	"custom-vault/internal/vault/vaultclient"
	"custom-vault/test/testbed"
	"custom-vault/test/vaultfake"
)

func TestAQuestionThatFailsIsNoFailureOfTheNode(t *testing.T) {
	t.Parallel()
	for name, fault := range map[string]http.HandlerFunc{
		"no namespace": vaultfake.Status(500, "1 error occurred:\n\t* no namespace\n\n"), "damaged record": vaultfake.Status(500, "failed to decode entry"),
		"not implemented": vaultfake.Status(501), "a bad gateway": vaultfake.Raw(502, "<html>"), "panic": vaultfake.Cut, "endless": vaultfake.Flood(10 << 20),
		"nothing": vaultfake.Raw(200, ""), "sealed namespace": vaultfake.Status(503, "namespace is sealed"),
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			fake := start(t)
			fake.Poison("odd", fault)
			var log noted
			c := cluster(t, Options{Pause: time.Hour, Report: log.note}, fake)
			for range 2 * breakerFailures {
				if failure := lookup(c, "odd", testbed.Patience); failure != vaultclient.Unanswerable {
					t.Fatalf("%q", failure)
				}
			}
			if failure := lookup(c, bob, testbed.Patience); failure != vaultclient.None {
				t.Errorf("the next question: %q", failure)
			}
			if stats := c.Stats(); stats.Open+len(stats.Silent)+len(log.all()) > 0 {
				t.Errorf("the node counts as away: %+v, %v", stats, log.all())
			}
		})
	}
}

// One failure in passing is outlasted, as before.
func TestAQuestionIsAskedOnceMoreBeforeItIsGivenUp(t *testing.T) {
	t.Parallel()
	fake := start(t)
	fake.Next(LookupAccessor, vaultfake.Status(500, "internal error"))
	if failure := lookup(cluster(t, Options{}, fake), bob, testbed.Patience); failure != vaultclient.None {
		t.Error(failure)
	}
}

func TestAQuestionThatAlwaysHangsIsTold(t *testing.T) {
	t.Parallel()
	fake := start(t)
	fake.Poison("odd", fake.Hang())
	c := cluster(t, Options{Pause: time.Hour}, fake)
	for i := range alwaysHangs + 2 {
		want := vaultclient.Timeout
		if i >= alwaysHangs-1 {
			want = vaultclient.Unanswerable
		}
		if failure := lookup(c, "odd", 100*time.Millisecond); failure != want {
			t.Errorf("try %d: %q, want %q", i+1, failure, want)
		}
		if failure := lookup(c, bob, testbed.Patience); failure != vaultclient.None {
			t.Fatalf("another question: %q", failure)
		}
	}
}

// A node that hangs whatever is asked is ill, and the question is not.
func TestANodeThatHangsIsNotTheQuestionsFault(t *testing.T) {
	t.Parallel()
	n := start(t)
	c := cluster(t, Options{}, n)
	for range 10 {
		if c.hung.always(c.nodes[0], question{operation: Update, path: LookupAccessor}) {
			t.Fatal("the question is blamed, though nothing else was answered")
		}
	}
	for i := range 10 * maxHung {
		c.hung.always(c.nodes[0], question{path: string(rune(i))})
	}
	if len(c.hung.times) > maxHung {
		t.Errorf("%d questions are remembered", len(c.hung.times))
	}
}

func TestALongTokenIsNoFailureOfTheNode(t *testing.T) {
	t.Parallel()
	fake := start(t)
	fake.Always("", vaultfake.Raw(431, "431 Request Header Fields Too Large"))
	c := cluster(t, Options{Pause: time.Hour}, fake)
	for range 2 * breakerFailures {
		if _, failure := c.Read(context.Background(), EntityByID+"/e-1"); failure != vaultclient.OwnTokenTooLong {
			t.Fatal(failure)
		}
	}
	if stats := c.Stats(); stats.Open+len(stats.Silent) > 0 {
		t.Errorf("%+v", stats)
	}
}
