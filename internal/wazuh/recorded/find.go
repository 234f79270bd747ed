package recorded

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/tidwall/gjson"

	"custom-vault/internal/domain/alert"
)

// Bounds of the search for one alert.
const (
	maxHistory = 16 << 20 // bytes of the lines before it that are returned
	disorder   = 60       // seconds by which analysisd's threads may write ids out of order
)

// alertID is "<epoch>.<offset>". Both parts grow within a file.
type alertID struct{ epoch, offset int64 }

func parseID(text string) (id alertID, ok bool) {
	epoch, offset, _ := strings.Cut(text, ".")
	var err error
	id.epoch, err = strconv.ParseInt(epoch, 10, 64)
	id.offset, _ = strconv.ParseInt(offset, 10, 64) // 0 for an id of another form
	return id, err == nil
}

func (id alertID) compare(other alertID) int {
	return cmp.Or(cmp.Compare(id.epoch, other.epoch), cmp.Compare(id.offset, other.offset))
}

func idOf(line []byte) string { return gjson.GetBytes(line, "id").Str }

// Excerpt is an alert of one of Wazuh's files, behind the alerts about Vault that stand before it.
type Excerpt struct {
	File  string
	Lines []Line // the last one is the alert; none: no file has it
}

// Find looks for an alert by its id in the manager's alerts.json, and in the files of the alert's day below its folder.
// It bisects a plain file, and reads a compressed one from its start.
func Find(ctx context.Context, alertsFile, id string) (Excerpt, error) {
	wanted, ok := parseID(id)
	if !ok {
		return Excerpt{}, nil
	}
	var failed error
	for _, path := range filesOf(alertsFile, time.Unix(wanted.epoch, 0)) {
		lines, err := findIn(ctx, path, id, wanted)
		if len(lines) > 0 {
			return Excerpt{path, lines}, nil
		}
		if !errors.Is(err, os.ErrNotExist) {
			failed = cmp.Or(failed, err)
		}
	}
	return Excerpt{}, failed
}

// filesOf lists the files that may have an alert, the likeliest first. The manager names them by its own time zone.
func filesOf(alertsFile string, at time.Time) []string {
	files := []string{alertsFile}
	for _, days := range []int{0, -1, 1} {
		day := filepath.Join(filepath.Dir(alertsFile), at.AddDate(0, 0, days).Format("2006/Jan/ossec-alerts-02"))
		entries, _ := os.ReadDir(filepath.Dir(day)) // then there are none
		for _, entry := range entries {
			name := strings.TrimSuffix(entry.Name(), ".gz")
			if strings.HasPrefix(name, filepath.Base(day)) && strings.HasSuffix(name, ".json") {
				files = append(files, filepath.Join(filepath.Dir(day), entry.Name()))
			}
		}
	}
	return files
}

func findIn(ctx context.Context, path, id string, wanted alertID) ([]Line, error) {
	opened, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	if !strings.HasSuffix(path, ".gz") {
		if err := seekBefore(opened, wanted); err != nil {
			return nil, errors.Join(err, opened.Close())
		}
	}
	from, err := (&file{ctx: ctx, read: new(atomic.Int64)}).unpack(opened)
	if err != nil {
		return nil, err
	}
	defer func() { _ = from.Close() }() // it was only read
	var lines []Line
	for held := 0; ; {
		text, _, err := from.line()
		its := idOf(text)
		parsed, ok := parseID(its)
		if ok && parsed.epoch > wanted.epoch+disorder {
			return nil, nil
		}
		if ok && alert.MayConcern(text) {
			lines, held = append(lines, Line{Text: slices.Clone(text), file: path}), held+len(text)
			if its == id {
				return lines, nil
			}
			for ; held > maxHistory; lines = lines[1:] {
				held -= len(lines[0].Text)
			}
		}
		if errors.Is(err, io.EOF) {
			return nil, nil
		} else if err != nil {
			return nil, err
		}
	}
}

// probe is how much is read to find one whole line: more than integratord passes on.
const probe = 256 << 10

// seekBefore moves to the start of a line that stands about maxHistory before an id.
func seekBefore(f *os.File, wanted alertID) error {
	info, err := f.Stat()
	if err != nil {
		return err
	}
	buffer := make([]byte, probe)
	behind := func(offset int64) (rest []byte, skipped int) { // the line that is cut there
		n, _ := f.ReadAt(buffer, offset) // an error comes again when the lines are read
		skipped = bytes.IndexByte(buffer[:n], '\n') + 1
		return buffer[skipped:n], skipped
	}
	low, high := int64(0), info.Size()
	for high-low > probe {
		middle := low + (high-low)/2
		rest, _ := behind(middle)
		line, _, _ := bytes.Cut(rest, []byte("\n"))
		if id, ok := parseID(idOf(line)); ok && id.compare(wanted) < 0 {
			low = middle
		} else {
			high = middle
		}
	}
	if low <= maxHistory {
		return nil
	}
	_, skipped := behind(low - maxHistory)
	_, err = f.Seek(low-maxHistory+int64(skipped), io.SeekStart)
	return err
}

// Next gives at most so many lines, as Lines.Next does.
func (e *Excerpt) Next(most int) ([]Line, error) {
	next := e.Lines[:min(most, len(e.Lines))]
	e.Lines = e.Lines[len(next):]
	return next, nil
}
