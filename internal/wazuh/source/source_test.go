package source

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/platform/report"
	"custom-vault/internal/wazuh/follow"
)

func alertLine(id string) string {
	const format = `{"timestamp":"2026-11-24T14:39:40.000+0000","rule":{"level":3,"id":"100611","groups":["vault"]},"id":%q,"full_log":"x"}`
	return fmt.Sprintf(format, id)
}

func must[T any](value T, err error) func(*testing.T) T {
	return func(t *testing.T) T {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return value
	}
}

func TestEachLineHasOneOutcome(t *testing.T) {
	t.Parallel()
	good := []byte(alertLine("1.1"))
	b := Parse("s", Line{File: "f", Offset: 7, Text: []byte("{")}, Line{Text: good}, Line{Text: []byte(`{"rule":{"groups":["web"]}}`)})
	if len(b.Alerts) != 1 || b.Alerts[0].Key != alert.KeyOf(good) || b.Unrelated != 1 || b.Lines != 3 || len(b.Rejected) != 1 {
		t.Fatalf("%+v", b)
	}
	if r := b.Rejected[0]; r.Source != "s" || r.File != "f" || r.Offset != 7 || r.Bytes != 1 || r.Reason != alert.RefusalNotJSON {
		t.Errorf("%+v", r)
	}
}

// alertsFile returns the source for an empty alerts.json, and a function that appends a line to it.
func alertsFile(t *testing.T) (s Source, path string, write func(line string)) {
	t.Helper()
	path = filepath.Join(t.TempDir(), "alerts.json")
	file := must(os.Create(path))(t)
	t.Cleanup(func() { file.Close() })
	s = new(Files).Sources(Config{
		AlertsFile: path, Report: report.Nobody, OnStatus: func(string, error) {},
		Committed: func(context.Context, string) (Cursor, error) { return "", nil },
	})[0]
	return s, path, func(line string) { must(fmt.Fprintln(file, line))(t) }
}

// Release 0.1.0 has stored the text of a follow.Bookmark.
func TestAStoredBookmarkIsACursor(t *testing.T) {
	t.Parallel()
	s, path, write := alertsFile(t)
	write(alertLine("1.1"))
	old := must(follow.OpenAlerts(path, follow.Bookmark{}, follow.Options{}))(t)
	stored := Cursor(old.Position().String())
	old.Close()
	write(alertLine("1.2"))
	if lag := must(s.Lag(stored))(t); lag != int64(len(alertLine("1.2"))+1) {
		t.Errorf("lag %d", lag)
	}
	if at := must(s.Open(Start{Cursor: stored}))(t); at != stored {
		t.Errorf("opened at %s, want %s", at, stored)
	}
	defer s.Close()
	b := must(s.Next(t.Context()))(t)
	if len(b.Alerts) != 1 || b.Alerts[0].ID != "1.2" || b.Source != Alerts || b.Until.IsZero() || must(s.Lag(b.Cursor))(t) != 0 {
		t.Errorf("%+v", b)
	}
	if !IsCursor(Alerts, string(b.Cursor)) || IsCursor(Journal, string(b.Cursor)) {
		t.Errorf("%s is not the cursor of alerts.json alone", b.Cursor)
	}
	if _, err := s.Lag("damaged"); err == nil {
		t.Error("a damaged cursor has a lag")
	}
}

// An alert that is written during a reload has waited for the daemon since before the reload.
func TestASourceRemembersWhenItWasCaughtUp(t *testing.T) {
	t.Parallel()
	s, _, write := alertsFile(t)
	cursor := must(s.Open(Start{}))(t)
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	closed := time.Now()
	write(alertLine("1.1"))
	must(s.Open(Start{Cursor: cursor}))(t)
	defer s.Close()
	if b := must(s.Next(t.Context()))(t); len(b.Alerts) != 1 || b.Since.After(closed) {
		t.Errorf("closed at %s: %+v", closed, b)
	}
}
