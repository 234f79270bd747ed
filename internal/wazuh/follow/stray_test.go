package follow

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"custom-vault/internal/wazuh/journal"
	"custom-vault/test/golden"
)

// Somebody puts more files there than a bookmark can remember, all of them named for hours to come.
func TestFilesOfATimeToComeHideNothing(t *testing.T) {
	t.Parallel()
	x := newBox(t)
	x.append("a\n", x.clock)
	f := x.follow(Bookmark{}, Options{Start: AtBegin})
	now(f)
	for i := range maxDone + 12 {
		name := journal.FileName(time.Date(2099, 1, 1, i, 0, 0, 0, time.UTC))
		appendTo(t, filepath.Join(x.dir, name), fmt.Sprintf("foreign %d\n", i))
	}
	foreign := 0
	lines := func(f *Follower) (got []string, after Bookmark) {
		all, after := now(f)
		for _, line := range all {
			if strings.HasPrefix(line, "foreign") {
				foreign++
			} else {
				got = append(got, line)
			}
		}
		return got, after
	}
	for hour := range 4 {
		x.append(fmt.Sprintf("hour %d\n", hour), x.clock)
		x.append(fmt.Sprintf("late %d\n", hour), x.clock.Add(-time.Hour)) // by a hook that was held up
		got, after := lines(f)
		slices.Sort(got)
		expect(t, got, fmt.Sprintf("hour %d", hour), fmt.Sprintf("late %d", hour))
		stored, err := ParseBookmark(after.String())
		if err != nil {
			t.Fatal(err)
		}
		if k, marked := f.layout.key(stored.Newest); marked && f.layout.end(k).After(x.clock) {
			t.Fatalf("the mark lies in the future: %s", after)
		}
		f = x.follow(stored, Options{})
		if _, err := f.Prune(stored); err != nil {
			t.Fatal(err)
		}
		x.clock = x.clock.Add(time.Hour)
	}
	if foreign != maxDone+12 {
		t.Errorf("%d foreign lines were read: they may be those of a hook with a wrong clock", foreign)
	}
}

// Bookmarks of earlier releases may have a mark that lies in the future.
func TestAMarkInTheFutureIsTakenBack(t *testing.T) {
	t.Parallel()
	const mark = `{"source":"journal","newest":"2099010111.jsonl","done":[{"name":"2099010112.jsonl","size":2,"tail":"2-0000000000000000"}]}`
	from, err := ParseBookmark(mark)
	if err != nil {
		t.Fatal(err)
	}
	for name, clock := range map[string]time.Duration{"by years": 0, "by a day": 72*365*24*time.Hour + 15*24*time.Hour, "by minutes": time.Date(2099, 1, 1, 11, 30, 0, 0, time.UTC).Sub(newBox(t).clock)} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			x := newBox(t)
			x.clock = x.clock.Add(clock)
			x.append("hidden for hours\n", x.clock.Add(-5*time.Hour))
			x.append("now\n", x.clock)
			f := x.follow(from, Options{})
			x.prune(f, from) // nothing: nobody has read them
			got, after := now(f)
			expect(t, got, "hidden for hours", "now")
			if after.Newest != "" {
				t.Errorf("still marked: %s", after)
			}
			x.prune(f, from)
		})
	}
}

// The same for alerts.json, whose dated files monitord and analysisd name.
func TestADatedFileOfATimeToComeHidesNothing(t *testing.T) {
	t.Parallel()
	const far = "2099/Jan/ossec-alerts-01.json"
	m := newManager(t, monday)
	m.write("a\n")
	f := m.follow(Bookmark{}, Options{Start: AtBegin})
	got, after := now(f)
	expect(t, got, "a")
	m.check(os.MkdirAll(filepath.Join(m.root, "2099/Jan"), 0o750))
	appendTo(t, filepath.Join(m.root, far), "far\n")
	marked := after
	marked.Newest = far // as an earlier release left it
	for name, from := range map[string]Bookmark{"known": after, "marked": marked} {
		t.Run(name, func(t *testing.T) {
			f := m.follow(from, Options{})
			got, at := now(f)
			expect(t, got)
			if at.Newest == far {
				t.Errorf("marked: %s", at)
			}
		})
	}
	_, at := now(m.follow(marked, Options{}))
	m.write("b\n") // while the reader is away, and over two rotations
	m.rotate("2026/Nov/ossec-alerts-23-001.json")
	m.write("c\n")
	m.rotate(tuesday)
	m.write("d\n")
	got, _ = now(m.follow(at, Options{}))
	expect(t, got, "b", "c", "d")
}

// Whatever lies in the folder, the hook's lines are read, without a wait.
func TestNothingInTheFolderHoldsTheReaderUp(t *testing.T) {
	t.Parallel()
	for name, put := range map[string]func(path string) error{
		"a FIFO":   makeFIFO,
		"a folder": func(path string) error { return os.Mkdir(path, 0o700) },
		"a link":   func(path string) error { return os.Symlink("/dev/zero", path) },
		"a hole of a terabyte": func(path string) error {
			return os.WriteFile(path, nil, 0o600)
		},
		"what may not be read": func(path string) error { return os.WriteFile(path, []byte("secret\n"), 0) },
		"a time to come": func(path string) error {
			if err := os.WriteFile(path, nil, 0o600); err != nil {
				return err
			}
			return os.Chtimes(path, time.Now(), time.Now().AddDate(70, 0, 0))
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			x := newBox(t)
			x.append("before\n", x.clock)
			f := x.follow(Bookmark{}, Options{Start: AtBegin})
			_, after := now(f)
			for _, at := range []time.Duration{-3 * time.Hour, -time.Hour, time.Hour, 400 * 24 * time.Hour} {
				path := filepath.Join(x.dir, journal.FileName(x.clock.Add(at)))
				if err := put(path); err != nil {
					t.Fatal(err)
				}
				if strings.Contains(name, "terabyte") {
					if err := os.Truncate(path, 1<<40); err != nil {
						t.Skipf("no such file here: %v", err)
					}
				}
			}
			began := x.follow(Bookmark{}, Options{}) // at the end
			x.append("hook\n", x.clock)
			for _, f := range []*Follower{f, x.follow(after, Options{}), began} {
				for range 2 {
					got, _ := now(f)
					got = slices.DeleteFunc(got, func(line string) bool { return line != "hook" })
					if len(got) > 0 {
						expect(t, got, "hook")
						break
					}
				}
				if _, err := f.Prune(after); err != nil {
					t.Error(err)
				}
			}
			x.clock = x.clock.Add(2 * time.Hour)
			x.append("next hook\n", x.clock)
			got, _ := now(f)
			if !slices.Contains(got, "next hook") {
				t.Errorf("two hours later: %q", got)
			}
		})
	}
}

func TestWhatIsForeignInTheJournal(t *testing.T) {
	t.Parallel()
	x := newBox(t)
	x.append("a\n", x.clock)
	x.append("a little ahead\n", x.clock.Add(time.Hour))
	x.append("old\n", time.Unix(0, 0))
	if found, all, err := StrayInJournal(x.dir, x.clock, 9); err != nil || all != 0 {
		t.Errorf("the hook's own files are foreign: %v, %v", found, err)
	}
	for _, name := range []string{"2099010100.jsonl", "core", "2026112414.jsonl~", "\x1b[2J\n"} {
		appendTo(t, filepath.Join(x.dir, name), "")
	}
	if err := makeFIFO(filepath.Join(x.dir, "2026112410.jsonl")); err != nil {
		t.Fatal(err)
	}
	found, all, err := StrayInJournal(x.dir, x.clock, 3)
	var names []string
	for _, stray := range found {
		names = append(names, stray.Name)
		golden.Check(t, strconv.Quote(stray.Name), stray.Why)
	}
	if d := cmp.Diff([]string{"\x1b[2J\n", "2026112410.jsonl", "2026112414.jsonl~"}, names); d != "" || all != 5 || err != nil {
		t.Errorf("%d foreign files, %v (-want +got):\n%s", all, err, d)
	}
}
