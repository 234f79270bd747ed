package recorded

import (
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/klauspost/compress/zstd"

	"custom-vault/internal/domain/alert"
	"custom-vault/test/golden"
)

var begin = time.Date(2026, 11, 24, 14, 0, 0, 0, time.UTC)

// at is a line of so many seconds after the beginning.
func at(seconds int) string {
	return fmt.Sprintf(`{"timestamp":"%s","rule":{"groups":["vault"]},"id":"1.%d"}`+"\n", begin.Add(time.Duration(seconds)*time.Second).Format(alert.TimeLayout), seconds)
}

func write(t *testing.T, name string, text []byte) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, text, 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func read(t *testing.T, paths ...string) (seconds []int, lines *Lines) {
	t.Helper()
	lines, err := Open(t.Context(), paths, time.Minute)
	if err != nil {
		t.Fatal(err)
	}
	defer lines.Close()
	for {
		some, err := lines.Next(2)
		if err != nil {
			t.Fatal(err)
		}
		if len(some) == 0 {
			return seconds, lines
		}
		for _, line := range some {
			seconds = append(seconds, int(line.At.Sub(begin).Seconds()))
		}
	}
}

func packed(t *testing.T, text string, by func(io.Writer) io.WriteCloser) []byte {
	t.Helper()
	var out bytes.Buffer
	w := by(&out)
	_, err := io.WriteString(w, text)
	if err := errors.Join(err, w.Close()); err != nil {
		t.Fatal(err)
	}
	return out.Bytes()
}

// Files are told by what is in them, and follow one another by their time.
func TestFilesAreReadInTheOrderOfTheirTimePackedOrNot(t *testing.T) {
	t.Parallel()
	byZstd := func(w io.Writer) io.WriteCloser {
		encoder, err := zstd.NewWriter(w)
		if err != nil {
			t.Fatal(err)
		}
		return encoder
	}
	got, lines := read(t,
		write(t, "third", packed(t, at(200)+at(210), func(w io.Writer) io.WriteCloser { return gzip.NewWriter(w) })),
		write(t, "empty", nil),
		write(t, "first.gz", []byte(at(0)+at(5)+at(3)+strings.TrimSuffix(at(150), "\n"))),
		write(t, "second", packed(t, at(100)+at(220), byZstd)),
	)
	if want := []int{0, 3, 5, 100, 150, 200, 210, 220}; !slices.Equal(got, want) {
		t.Errorf("%v, want %v", got, want)
	}
	if done, size := lines.Progress(); done != size || size == 0 {
		t.Errorf("%d of %d bytes", done, size)
	}
}

// A clock that was set back, or one alert of the year 2099, does not put the rest out of order.
func TestAClockThatWasSetBackBeginsAnew(t *testing.T) {
	t.Parallel()
	got, _ := read(t, write(t, "a", []byte(at(10)+at(1_000_000)+at(12)+at(11)+at(20))))
	if want := []int{10, 1_000_000, 11, 12, 20}; !slices.Equal(got, want) {
		t.Errorf("%v, want %v", got, want)
	}
}

func TestWhatConcernsOthersAndWhatIsTooLongIsPassedOver(t *testing.T) {
	t.Parallel()
	long := `{"x":"` + strings.Repeat("x", alert.MaxLine) + `"}` + "\n"
	got, lines := read(t, write(t, "a", []byte(long+at(1)+`{"rule":{"groups":["sshd"]}}`+"\n"+at(2)+long)))
	if !slices.Equal(got, []int{1, 2}) || len(lines.Faults) != 2 || lines.Faults[1].Line != 5 || !errors.Is(lines.Faults[1].Err, alert.ErrTooLong) {
		t.Errorf("%v, %v", got, lines.Faults)
	}
}

// A disk was full, a copy was broken off, and somebody has taken a wrong file: the others count all the same.
func TestADamagedFileIsToldWithItsPlaceAndDoesNotStopTheRest(t *testing.T) {
	t.Parallel()
	var text strings.Builder
	for i := range 3000 {
		text.WriteString(at(i))
	}
	whole := packed(t, text.String(), func(w io.Writer) io.WriteCloser { return gzip.NewWriter(w) })
	half := write(t, "half.gz", whole[:len(whole)/2])
	head := write(t, "head.gz", []byte{0x1f, 0x8b, 8})
	log := write(t, "alerts.log", []byte("** Alert 1.1: - vault\n2026 Nov 24\n"))
	got, lines := read(t, half, head, log, write(t, "whole", []byte(at(5000))))
	if n := len(got); n < 1000 || got[n-1] != 5000 || got[n-2] != n-2 {
		t.Errorf("%d lines", n)
	}
	told := make(map[string]Fault)
	for _, fault := range lines.Faults {
		told[fault.File] = fault
	}
	if len(lines.Faults) != 3 || !errors.Is(told[half].Err, io.ErrUnexpectedEOF) || told[half].Line != len(got) || told[head].Err == nil || !errors.Is(told[log].Err, errNoAlerts) {
		t.Errorf("%v after %d lines", lines.Faults, len(got))
	}
	_, err := Open(t.Context(), []string{t.TempDir()}, 0)
	golden.CheckError(t, "a folder", err)
}

// No alert is lost without a word.
func TestWhatCannotBeReadIsNoQuietTime(t *testing.T) {
	t.Parallel()
	encoder, err := zstd.NewWriter(nil)
	if err != nil {
		t.Fatal(err)
	}
	skippable := []byte{0x50, 0x2a, 0x4d, 0x18, 4, 0, 0, 0, 1, 2, 3, 4}
	for name, c := range map[string]struct {
		text    string
		seconds []int
		faults  []int // their lines
	}{
		"packed by pzstd":       {string(encoder.EncodeAll([]byte(at(1)+at(2)), skippable)), []int{1, 2}, nil},
		"packed in another way": {"\xfd7zXZ\x00\x01\n{\x93\x07\n\x11", nil, []int{0}},
		"a line is cut early":   {at(1) + at(2)[:30] + "\n\n" + at(3) + at(4)[:30], []int{1, 3}, []int{2, 5}},
	} {
		seconds, lines := read(t, write(t, "a", []byte(c.text)))
		var faults []int
		for _, fault := range lines.Faults {
			faults = append(faults, fault.Line)
		}
		if !slices.Equal(seconds, c.seconds) || !slices.Equal(faults, c.faults) {
			t.Errorf("%s: %v, %v", name, seconds, lines.Faults)
		}
	}
}

func TestReadingEndsWithItsContext(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancel(t.Context())
	lines, err := Open(ctx, []string{write(t, "a", []byte(at(1)))}, 0)
	if err != nil {
		t.Fatal(err)
	}
	cancel()
	if _, err := lines.Next(1); !errors.Is(err, context.Canceled) {
		t.Error(err)
	}
}
