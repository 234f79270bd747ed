package follow

import (
	"context"
	"os"
	"path/filepath"
	"testing"
	"time"
)

// Who waits for a line needs to know whether it may still be among those that were not read.
func TestABatchSaysUntilWhenAllWasRead(t *testing.T) {
	t.Parallel()
	at := time.Date(2026, 11, 23, 12, 0, 0, 0, time.UTC)
	began := at
	m := newManager(t, monday)
	f := m.follow(Bookmark{}, Options{Now: func() time.Time { return at }, Quiet: time.Nanosecond, Poll: time.Millisecond})
	read := func(lines int) Batch {
		t.Helper()
		at = at.Add(time.Minute)
		b, err := f.Next(context.Background(), Limits{Lines: lines})
		if err != nil {
			t.Fatal(err)
		}
		return b
	}
	m.write("one\ntwo\nthree\n")
	first := read(2)
	if !first.Until.IsZero() || !first.Since.Equal(began) {
		t.Errorf("with a line left: since %s, until %s", first.Since, first.Until)
	}
	second := read(2)
	if !second.Until.Equal(at) || !second.Since.Equal(began) {
		t.Errorf("with nothing left: since %s, until %s", second.Since, second.Until)
	}
	ended := at
	m.write("four\n")
	if third := read(1); !third.Since.Equal(ended) {
		t.Errorf("a line that came later: since %s, not %s", third.Since, ended)
	}
}

// Nothing comes, and that is said, too; also where there is no file at all.
func TestQuietIsToldWhereItIsWanted(t *testing.T) {
	t.Parallel()
	m := newManager(t, monday)
	for _, path := range []string{m.path(), filepath.Join(t.TempDir(), "alerts.json")} {
		f, err := OpenAlerts(path, Bookmark{}, Options{Quiet: time.Nanosecond, Poll: time.Millisecond})
		if err != nil {
			t.Fatal(err)
		}
		before := time.Now()
		b, err := f.Next(context.Background(), Limits{})
		if err != nil || len(b.Items) != 0 || b.Until.Before(before) {
			t.Errorf("%s: until %s, %v", path, b.Until, err)
		}
		if err := f.Close(); err != nil {
			t.Error(err)
		}
	}
}

// What cannot be read may hold anything.
func TestAFileThatCannotBeReadIsNotRead(t *testing.T) {
	t.Parallel()
	m := newManager(t, monday)
	f := m.follow(Bookmark{}, Options{})
	m.check(os.Remove(m.path()))
	m.check(os.Remove(m.file))
	m.check(os.Mkdir(m.path(), 0o750))
	var b Batch
	f.collect(context.Background(), Limits{Lines: 1, Bytes: 1}, &b)
	if !b.Until.IsZero() {
		t.Errorf("all was read until %s, of a folder in place of the file", b.Until)
	}
}
