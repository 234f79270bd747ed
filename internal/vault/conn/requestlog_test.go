package conn

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

var now = time.Date(2026, 11, 24, 14, 0, 0, 0, time.UTC)

// said keeps what was told of faults.
type said struct {
	mu     sync.Mutex
	faults []string
}

func (s *said) told(what any) {
	err := what.(RequestLogStatus).Err
	s.mu.Lock()
	defer s.mu.Unlock()
	if err == nil {
		s.faults = append(s.faults, "over")
		return
	}
	s.faults = append(s.faults, err.Error())
}

func open(t *testing.T, dir string, at time.Time) (*RequestLog, *said) {
	t.Helper()
	s := new(said)
	l, err := OpenRequestLog(dir, at, s.told)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	return l, s
}

// short writes notes as "sent PATH", "answer ID" and "error".
func short(notes []LogEntry) []string {
	var out []string
	for _, n := range notes {
		switch {
		case n.Sent != nil:
			out = append(out, "sent "+n.Sent.Path)
		case n.ID == "":
			out = append(out, "error")
		default:
			out = append(out, "answer "+n.ID)
		}
	}
	return out
}

func wantNotes(t *testing.T, l *RequestLog, at time.Time, want ...string) time.Time {
	t.Helper()
	notes, since := l.Read(at)
	if diff := cmp.Diff(want, short(notes)); diff != "" {
		t.Errorf("read: %s", diff)
	}
	return since
}

func TestTheDaemonReadsWhatEveryProcessAsks(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	daemon, _ := open(t, dir, now)
	command := NewRequestWriter(dir, new(said).told)
	daemon.Of("prod").Sending("read", "identity/entity/id/x", now)("id-1")
	second := now.Add(time.Second)
	command.Of("prod").Sending("update", `a "path" of
two lines`, second)("") // an error
	command.Of("test").Sending("list", "lost", second)
	notes, since := daemon.Read(now)
	want := []string{"sent identity/entity/id/x", "answer id-1", "sent a \"path\" of\ntwo lines", "error", "sent lost"}
	if diff := cmp.Diff(want, short(notes)); diff != "" || !since.Equal(now) {
		t.Errorf("since %s: %s", since, diff)
	}
	sent := *notes[4].Sent
	if !sent.At.Equal(second) || sent.Cluster != "test" || sent.Operation != "list" {
		t.Errorf("%+v", sent)
	}
	if notes[0].Sent.Number != notes[1].Number || notes[2].Sent.Number != notes[3].Number || notes[1].Number == notes[3].Number {
		t.Error("answers are not those of their requests")
	}
	wantNotes(t, daemon, now)
	command.Of("prod").Sending("read", "next", now)
	wantNotes(t, daemon, now, "sent next")
	if info, err := os.Stat(RequestLogDir(dir)); err != nil || info.Mode().Perm() != 0o700 {
		t.Errorf("the folder: %v, %v", info, err)
	}
}

// Nothing is closed: a process may be killed at any moment.
func TestAKilledDaemonLeavesAllToTheNext(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	killed, _ := open(t, dir, now)
	killed.Of("prod").Sending("read", "answered", now)("id-1")
	killed.Of("prod").Sending("read", "under way", now)
	killed.Read(now)
	next, _ := open(t, dir, now.Add(time.Hour))
	if since := wantNotes(t, next, now.Add(time.Hour), "sent answered", "answer id-1", "sent under way"); !since.Equal(now) {
		t.Errorf("all is known since %s", since)
	}
}

// A copy of yesterday's folder does not know what was asked since.
func TestAFolderThatWasPutBackKnowsNothingBeforeTheStart(t *testing.T) {
	t.Parallel()
	dir, copied := t.TempDir(), t.TempDir()
	l, _ := open(t, dir, now)
	l.Of("prod").Sending("read", "x", now)
	if err := os.CopyFS(copied, os.DirFS(dir)); err != nil {
		t.Fatal(err)
	}
	later := now.Add(time.Hour)
	for _, c := range []struct {
		dir  string
		want time.Time
	}{{dir, now}, {copied, later}, {copied, later}} {
		l, _ := open(t, c.dir, later)
		if _, since := l.Read(later); !since.Equal(c.want) {
			t.Errorf("all is known since %s, want %s", since, c.want)
		}
	}
}

func TestHalfALineIsReadWhenItIsWhole(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	l, _ := open(t, dir, now)
	segment := filepath.Join(RequestLogDir(dir), "1-x"+suffix)
	add := func(text string) {
		t.Helper()
		f, err := os.OpenFile(segment, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
		if err == nil {
			_, err = f.WriteString(text)
		}
		if err = errors.Join(err, f.Close()); err != nil {
			t.Fatal(err)
		}
	}
	add("of a later version\nanswer 1 \"a\"\nans")
	wantNotes(t, l, now, "answer a")
	add("wer 2 \"b\"\nanswer 3 \"c\n")
	wantNotes(t, l, now, "answer b")
}

func TestWhatWasNotWrittenDownIsNotKnownToTheNext(t *testing.T) {
	t.Parallel()
	full := func(t *testing.T, l *RequestLog) {
		t.Helper()
		device, err := os.OpenFile("/dev/full", os.O_WRONLY, 0)
		if err != nil {
			t.Fatal(err)
		}
		l.mu.Lock()
		l.segment, l.begun, l.size = device, now, 0
		l.mu.Unlock()
	}
	dir := t.TempDir()
	l, said := open(t, dir, now.Add(-time.Hour))
	full(t, l)
	l.Of("prod").Sending("read", "missed", now)
	if len(said.faults) != 1 || !strings.Contains(said.faults[0], syscall.ENOSPC.Error()) {
		t.Fatalf("said %q", said.faults)
	}
	// Killed now, it leaves nobody in the belief that all is written down.
	later := now.Add(time.Minute)
	next, _ := open(t, dir, later)
	if since := wantNotes(t, next, later); !since.Equal(later) {
		t.Errorf("the next one knows all since %s", since)
	}
	// Not killed, it writes again, and says so.
	l.Of("prod").Sending("read", "written", later)
	if since := wantNotes(t, l, later, "sent written"); !since.Equal(now.Add(lateAnswer)) {
		t.Errorf("all is known since %s", since)
	}
	if len(said.faults) != 2 || said.faults[1] != "over" {
		t.Errorf("said %q", said.faults)
	}
	last, _ := open(t, dir, later)
	if _, since := last.Read(later); !since.Equal(now.Add(lateAnswer)) {
		t.Errorf("the last one knows all since %s", since)
	}
}

func TestOldPagesAreRemovedAndWhatWasInThemIsNotKnown(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	l, _ := open(t, dir, now.Add(-48*time.Hour))
	segment := func(name string, size int64, at time.Time) {
		t.Helper()
		path := filepath.Join(RequestLogDir(dir), name)
		if err := errors.Join(os.WriteFile(path, []byte("answer 1 \""+name+"\"\n"), 0o600), os.Truncate(path, size), os.Chtimes(path, at, at)); err != nil {
			t.Fatal(err)
		}
	}
	segment("1"+suffix, 100, now.Add(-keepTime-time.Minute))
	segment("old.ids", 100, now.Add(-keepTime-time.Hour)) // of an earlier version
	segment("2"+suffix, 100, now.Add(-time.Hour))
	if since := wantNotes(t, l, now, "answer 2"+suffix); !since.Equal(now.Add(-keepTime - time.Minute)) {
		t.Errorf("all is known since %s", since)
	}
	segment("3"+suffix, keepSize-50, now.Add(-time.Minute))
	if since := wantNotes(t, l, now, "answer 3"+suffix); !since.Equal(now.Add(-time.Hour)) {
		t.Errorf("with too many, all is known since %s", since)
	}
	if left, err := filepath.Glob(filepath.Join(RequestLogDir(dir), "*")); err != nil || len(left) != 2 {
		t.Errorf("left: %q, %v", left, err)
	}
}

func TestAPageIsLeftWhenItIsFullOrOld(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	l, _ := open(t, dir, now)
	segments := func(want int) {
		t.Helper()
		if all, err := filepath.Glob(filepath.Join(RequestLogDir(dir), "*"+suffix)); err != nil || len(all) != want {
			t.Errorf("%d segments, want %d: %v", len(all), want, err)
		}
	}
	l.Of("prod").Sending("read", "1", now)
	l.Of("prod").Sending("read", "2", now.Add(segmentTime-time.Second))
	segments(1)
	l.Of("prod").Sending("read", "3", now.Add(segmentTime))
	segments(2)
	l.mu.Lock()
	l.size = segmentSize
	l.mu.Unlock()
	l.Of("prod").Sending("read", "4", now.Add(segmentTime+time.Second))
	segments(3)
	wantNotes(t, l, now.Add(segmentTime), "sent 1", "sent 2", "sent 3", "sent 4")
}

// A person tries enrich on a machine where no daemon runs.
func TestWhereNoDaemonRunsNothingIsLeft(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "none")
	s := new(said)
	w := NewRequestWriter(dir, s.told)
	w.Of("prod").Sending("read", "x", now)("id")
	if err := w.Close(); err != nil || len(s.faults) != 0 {
		t.Errorf("%v, said %q", err, s.faults)
	}
	if _, err := os.Stat(dir); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("the folder: %v", err)
	}
}

func TestManyAskAtOnce(t *testing.T) {
	t.Parallel()
	l, _ := open(t, t.TempDir(), now)
	var asking sync.WaitGroup
	for range 8 {
		asking.Go(func() {
			for range 20 {
				l.Of("prod").Sending("read", "x", now)("id")
			}
		})
	}
	asking.Wait()
	notes, _ := l.Read(now)
	numbers := make(map[string]bool)
	for _, n := range notes {
		if n.Sent != nil {
			numbers[n.Sent.Number] = true
		}
	}
	if len(notes) != 320 || len(numbers) != 160 {
		t.Errorf("%d notes of %d requests", len(notes), len(numbers))
	}
}

func TestWhatRootWritesBelongsToTheDaemon(t *testing.T) {
	t.Parallel()
	if os.Geteuid() != 0 {
		t.Skip("needs root")
	}
	dir := t.TempDir()
	if err := os.Chown(dir, 12345, 12345); err != nil {
		t.Fatal(err)
	}
	NewRequestWriter(dir, new(said).told).Of("prod").Sending("read", "x", now)
	segments, err := filepath.Glob(filepath.Join(RequestLogDir(dir), "*"))
	if err != nil || len(segments) != 1 {
		t.Fatalf("%q, %v", segments, err)
	}
	for _, path := range append(segments, RequestLogDir(dir)) {
		info, err := os.Stat(path)
		if err != nil {
			t.Fatal(err)
		}
		if stat := info.Sys().(*syscall.Stat_t); stat.Uid != 12345 || stat.Gid != 12345 {
			t.Errorf("%s belongs to %d:%d", path, stat.Uid, stat.Gid)
		}
	}
}

// FuzzLine: whatever a request's path is, its line is one line and gives the path back; whatever a line is, it is read
// or left out.
func FuzzLine(f *testing.F) {
	f.Add("secret/data/x", `sent 1 2 "a" "b" "c"`)
	f.Add("a\n\"b\"\xff", `answer 1 ""`)
	f.Add(strings.Repeat("ü", maxPath), "answer 1 \"\\x\"")
	f.Fuzz(func(t *testing.T, path, line string) {
		parseLine(line)
		sent := sentLine(Request{Number: "n", Cluster: path, Operation: "read", Path: path, At: now})
		note, ok := parseLine(sent)
		if !ok || strings.Contains(sent, "\n") || note.Sent.Cluster != path || note.Sent.Path != path[:min(len(path), maxPath)] || !note.Sent.At.Equal(now) {
			t.Errorf("%q gives %+v", sent, note.Sent)
		}
	})
}
