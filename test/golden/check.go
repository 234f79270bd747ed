package golden

import (
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/google/go-cmp/cmp"
)

var update = flag.Bool("update", false, "write the golden files and the generated parts of the manual")

// Updating reports whether the tests run with -update.
func Updating() bool { return *update }

// T is the part of testing.T that Check needs.
type T interface {
	Helper()
	Name() string
	Errorf(format string, args ...any)
}

// Check compares lines with the entry of this test and label in the package's testdata/wording.golden. Temporary
// folders and loopback ports are masked. Tests and subtests may run in parallel, or alone. With -update it writes the
// entry and keeps the others: to drop the entries of deleted tests, delete the file first.
func Check(t T, label string, lines ...string) {
	t.Helper()
	key := t.Name()
	if label != "" {
		key += ": " + strings.ReplaceAll(maskPlaces(label), "\n", `\n`)
	}
	text := strings.TrimRight(maskPlaces(strings.Join(lines, "\n")), "\n")
	if err := wording.check(strings.TrimSpace(key), text, *update); err != nil {
		t.Errorf("%v", err)
	}
}

// CheckLines is Check for the lines of a long output that mention a datum, such as a name or a path. It masks times and
// ignores alignment. An output without the datum fails the test, also with -update.
func CheckLines(t T, label, output, datum string) {
	t.Helper()
	var found []string
	for line := range strings.Lines(output) {
		if strings.Contains(line, datum) {
			found = append(found, MaskTimes(strings.Join(strings.Fields(line), " ")))
		}
	}
	if len(found) == 0 {
		t.Errorf("%s: no line has %q:\n%s", label, datum, output)
		return
	}
	Check(t, label, found...)
}

// entryMark begins the line that names an entry.
const entryMark = "=== "

// entryFile is a golden file of named entries, which all tests of a package share.
type entryFile struct {
	path string

	mu      sync.Mutex
	entries map[string]string
	written map[string]bool // the keys that this process has updated
}

// wording has an absolute path, because tests may change the working directory.
var wording = func() *entryFile {
	dir, _ := os.Getwd()
	return &entryFile{path: filepath.Join(dir, "testdata", "wording.golden")}
}()

func (f *entryFile) check(key, got string, updating bool) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if err := f.load(updating); err != nil {
		return err
	}
	want, known := f.entries[key]
	// A key is written once, so that -update also finds a text that varies or a label that is used twice.
	if updating && !f.written[key] {
		f.written[key] = true
		f.entries[key] = got
		return f.save()
	}
	if !known {
		return fmt.Errorf("testdata/wording.golden has no entry %q; run the test with -update to add:\n%s", key, got)
	}
	if diff := cmp.Diff(want, got); diff != "" {
		return fmt.Errorf("%q differs from testdata/wording.golden; if intended, run with -update (-want +got):\n%s", key, diff)
	}
	return nil
}

// load reads the file once. An update reads it each time, because a child process may have written entries.
func (f *entryFile) load(updating bool) error {
	if f.entries != nil && !updating {
		return nil
	}
	content, err := os.ReadFile(f.path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	f.entries = map[string]string{}
	if f.written == nil {
		f.written = map[string]bool{}
	}
	for _, entry := range strings.Split("\n"+string(content), "\n"+entryMark)[1:] {
		key, text, _ := strings.Cut(entry, "\n")
		f.entries[key] = strings.TrimRight(text, "\n")
	}
	return nil
}

func (f *entryFile) save() error {
	var entries []string
	for _, key := range slices.Sorted(maps.Keys(f.entries)) {
		entries = append(entries, strings.TrimRight(entryMark+key+"\n"+f.entries[key], "\n")+"\n")
	}
	if err := os.MkdirAll(filepath.Dir(f.path), 0o755); err != nil {
		return err
	}
	return os.WriteFile(f.path, []byte(strings.Join(entries, "\n")), 0o644)
}
