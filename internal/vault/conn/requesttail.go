package conn

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"
	"time"
)

// LogLine is a line of the request log, on its way to another manager.
type LogLine struct {
	Place string // no two lines have the same
	Text  string
}

// ParseRelayed reads the text of such a line; ok is false for one that this release does not know.
func ParseRelayed(text string) (entry LogEntry, ok bool) {
	if entry, ok = parseLine(text); entry.Sent != nil {
		entry.Sent.Relayed = true
	}
	return entry, ok
}

// RequestTail follows the request log in a folder, and changes nothing there. It is not safe for concurrent use.
type RequestTail struct {
	dir  string
	read map[string]int64 // by segment
}

// NewRequestTail has read nothing yet.
func NewRequestTail(storeDir string) *RequestTail { return &RequestTail{dir: RequestLogDir(storeDir)} }

// Pass hands on the new lines of the segments that have grown since a time. What send refuses comes again.
func (t *RequestTail) Pass(since time.Time, send func([]LogLine) error) error {
	entries, err := os.ReadDir(t.dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	read := make(map[string]int64)
	for _, entry := range entries {
		name := entry.Name()
		info, gone := entry.Info()
		if read[name] = t.read[name]; err != nil || gone != nil || !strings.HasSuffix(name, suffix) || info.Size() <= read[name] || info.ModTime().Before(since) {
			continue
		}
		read[name], err = t.pass(name, send)
	}
	t.read = read
	return err
}

func (t *RequestTail) pass(segment string, send func([]LogLine) error) (read int64, err error) {
	read = t.read[segment]
	text, err := wholeLines(t.dir, segment, read)
	var lines []LogLine
	for line := range strings.Lines(text) {
		lines, read = append(lines, LogLine{fmt.Sprint(segment, "@", read), strings.TrimSuffix(line, "\n")}), read+int64(len(line))
	}
	if len(lines) > 0 {
		err = send(lines)
	}
	if err != nil {
		return t.read[segment], err
	}
	return read, nil
}
