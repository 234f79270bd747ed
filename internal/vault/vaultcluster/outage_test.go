package vaultcluster

import (
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"custom-vault/internal/platform/report"
	"custom-vault/internal/vault/vaultclient"
	"custom-vault/test/golden"
	"custom-vault/test/testbed"
	"custom-vault/test/vaultfake"
)

// noted collects what the log is told.
type noted struct {
	mu    sync.Mutex
	notes []report.Entry
}

func (n *noted) note(what any) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.notes = append(n.notes, what.(report.Entry))
}

func (n *noted) all() []report.Entry {
	n.mu.Lock()
	defer n.mu.Unlock()
	return slices.Clone(n.notes)
}

func TestAnOutageIsToldOnceAndWhenItIsOver(t *testing.T) {
	t.Parallel()
	fake := start(t)
	fake.Seal(true)
	var log noted
	c := cluster(t, Options{Pause: 10 * time.Millisecond, Report: log.note}, fake)
	testbed.Until(t, "many tries that fail", func() bool {
		lookup(c, bob, testbed.Patience)
		return len(fake.Requests()) >= 20
	})
	if notes := log.all(); len(notes) != 1 || notes[0].Level != report.Error {
		t.Fatalf("while it is sealed: %+v", notes)
	}
	golden.Check(t, "sealed", golden.MaskTimes(log.all()[0].Text))
	fake.Seal(false)
	testbed.Until(t, "the end", func() bool { return lookup(c, bob, testbed.Patience) == vaultclient.None })
	testbed.Until(t, "a line about the end", func() bool { return len(log.all()) == 2 })
	if last := log.all()[1]; last.Level == report.Error {
		t.Errorf("%+v", last)
	}
	golden.Check(t, "over", golden.MaskTimes(log.all()[1].Text))
}

func TestWhatToDoAboutACertificateIsSaid(t *testing.T) {
	t.Parallel()
	for name, kind := range map[string]vaultfake.Certificate{
		"unknown authority": vaultfake.OtherAuthority, "expired": vaultfake.Expired, "IP SANs": vaultfake.OtherName,
	} {
		var log noted
		c := cluster(t, Options{Pause: time.Hour, Report: log.note}, startWith(t, kind))
		testbed.Until(t, "the breaker's opening", func() bool {
			if failure := lookup(c, bob, testbed.Patience); failure != vaultclient.TLS && failure != vaultclient.Unreachable {
				t.Fatalf("%s: %s", name, failure)
			}
			return c.Stats().Open == 1
		})
		if notes := log.all(); len(notes) != 1 || !strings.Contains(notes[0].Text, name) || !strings.Contains(notes[0].Text, "ca_file") {
			t.Errorf("%s: %+v", name, notes)
		}
	}
}
