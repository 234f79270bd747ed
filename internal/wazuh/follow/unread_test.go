package follow

import (
	"bytes"
	"compress/flate"
	"encoding/binary"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestUnreadBehindABookmark(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "alerts.json")
	write := func(text string) {
		t.Helper()
		file, err := os.OpenFile(path, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o640)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := file.WriteString(text); err != nil {
			t.Fatal(err)
		}
		if err := file.Close(); err != nil {
			t.Fatal(err)
		}
	}
	unread := func(from Bookmark) int64 {
		t.Helper()
		n, err := UnreadAlerts(path, from)
		if err != nil {
			t.Fatal(err)
		}
		return n
	}
	write("one\ntwo\n")
	if n := unread(Bookmark{}); n != 0 {
		t.Errorf("%d bytes behind the zero bookmark", n)
	}
	f, err := OpenAlerts(path, Bookmark{}, Options{Start: AtBegin, unwatched: true})
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	batch, err := f.Next(t.Context(), Limits{Lines: 1})
	if err != nil {
		t.Fatal(err)
	}
	if n := unread(batch.After); n != 4 {
		t.Errorf("%d bytes behind the first line, want 4", n)
	}
	write("three\n")
	if n := unread(batch.After); n != 10 {
		t.Errorf("%d bytes once a line was added, want 10", n)
	}
}

// busyDay is alerts of a day, of about the given size.
func busyDay(size int) string {
	var text strings.Builder
	random := rand.New(rand.NewPCG(1, 2))
	for text.Len() < size {
		fmt.Fprintf(&text, `{"timestamp":"2026-11-23T10:00:00.000+0000","id":"%x"}`+"\n", random.Uint64())
	}
	return text.String()
}

// The manager was busy on Monday, and the daemon was stopped halfway. Since then monitord has compressed the day.
func TestUnreadOfACompressedDayIsMeasuredWithoutReadingItThrough(t *testing.T) {
	t.Parallel()
	m := newManager(t, monday)
	text := busyDay(8 << 20)
	m.write(text)
	f := m.follow(Bookmark{}, Options{Start: AtBegin})
	half, err := f.Next(t.Context(), Limits{Bytes: len(text) / 2, Lines: len(text)})
	m.check(err)
	m.rotate(tuesday)
	m.write("new\n")
	m.compress(monday)

	// Whoever reads the archive up to the bookmark meets this, and fails.
	archive := filepath.Join(m.root, monday+".gz")
	packed, err := os.ReadFile(archive)
	m.check(err)
	clear(packed[len(packed)/3 : len(packed)/3+1000])
	m.check(os.WriteFile(archive, packed, 0o640))

	for name, c := range map[string]struct {
		from Bookmark
		want int64
	}{
		"half of it":      {half.After, int64(len(text)) - half.After.Files[0].Offset + 4},
		"all of it":       {Bookmark{Source: Alerts, Newest: "2026/Nov/ossec-alerts-22.json"}, int64(len(text)) + 4},
		"nothing of both": {Bookmark{Source: Alerts, Newest: tuesday}, 0},
	} {
		if n, err := UnreadAlerts(m.path(), c.from); err != nil || n != c.want {
			t.Errorf("%s: %d bytes, want %d: %v", name, n, c.want, err)
		}
	}
}

func TestUnreadWhileACompressedDayIsRead(t *testing.T) {
	t.Parallel()
	m := newManager(t, monday)
	m.write("one\ntwo\nthree\n")
	m.rotate(tuesday)
	m.compress(monday)
	f := m.follow(Bookmark{}, Options{Start: AtBegin})
	for _, want := range []int64{10, 6, 0} {
		_, err := f.Next(t.Context(), Limits{Lines: 1})
		m.check(err)
		if n, err := f.Unread(); err != nil || n != want {
			t.Errorf("%d bytes, want %d: %v", n, want, err)
		}
	}
}

// The archive says its size modulo 4 GiB only.
func TestUnreadOfADayOfMoreThanFourGigabytes(t *testing.T) {
	t.Parallel()
	const pieces = 1300
	piece := strings.Repeat(busyDay(1<<10), 4<<10)
	var packed bytes.Buffer
	zip, err := flate.NewWriter(&packed, flate.DefaultCompression)
	if err != nil {
		t.Fatal(err)
	}
	_, err = zip.Write([]byte(piece))
	if err := errors.Join(err, zip.Flush()); err != nil {
		t.Fatal(err)
	}
	size := pieces * int64(len(piece))
	archive := []byte{0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 0, 0xff}
	archive = append(archive, bytes.Repeat(packed.Bytes(), pieces)...)
	archive = append(archive, 3, 0)       // an empty last block
	archive = append(archive, 0, 0, 0, 0) // a checksum, for who comes that far
	archive = binary.LittleEndian.AppendUint32(archive, uint32(size))
	m := newManager(t, tuesday)
	m.check(os.WriteFile(filepath.Join(m.root, monday+".gz"), archive, 0o640))
	n, err := UnreadAlerts(m.path(), Bookmark{Source: Alerts, Newest: "2026/Nov/ossec-alerts-22.json"})
	if err != nil || n != size {
		t.Errorf("%d bytes, want %d: %v", n, size, err)
	}
}
