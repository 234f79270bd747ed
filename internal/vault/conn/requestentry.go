package conn

import (
	"fmt"
	"strconv"
	"strings"
	"time"
)

// Bounds on what is read of a line, in bytes.
const (
	maxPath = 1024
	maxID   = 128
)

// sentLine is "sent NUMBER MILLISECONDS CLUSTER OPERATION PATH", the last three quoted.
func sentLine(r Request) string {
	return fmt.Sprintf("sent %s %d %q %q %q", r.Number, r.At.UnixMilli(), r.Cluster, r.Operation, r.Path[:min(len(r.Path), maxPath)])
}

// answerLine is "answer NUMBER ID", the id quoted and empty for an error.
func answerLine(number, id string) string { return fmt.Sprintf("answer %s %q", number, id) }

// parseLine reads a line. What this version does not know, and what a failing disk left of a line, is no entry.
func parseLine(line string) (LogEntry, bool) {
	word, rest, _ := strings.Cut(line, " ")
	number, rest, _ := strings.Cut(rest, " ")
	switch word {
	case "sent":
		stamp, rest, _ := strings.Cut(rest, " ")
		ms, err := strconv.ParseInt(stamp, 10, 64)
		texts, ok := quoted(rest, 3)
		if err != nil || !ok {
			return LogEntry{}, false
		}
		return LogEntry{Sent: &Request{Number: number, At: time.UnixMilli(ms), Cluster: texts[0], Operation: texts[1], Path: texts[2]}}, true
	case "answer":
		texts, ok := quoted(rest, 1)
		if !ok || len(texts[0]) > maxID {
			return LogEntry{}, false
		}
		return LogEntry{Number: number, ID: texts[0]}, true
	}
	return LogEntry{}, false
}

// quoted reads n quoted texts with a space between each two.
func quoted(text string, n int) (texts []string, ok bool) {
	for i := range n {
		one, err := strconv.QuotedPrefix(text)
		if err != nil {
			return nil, false
		}
		value, err := strconv.Unquote(one)
		if err != nil {
			return nil, false
		}
		texts = append(texts, value)
		if text = text[len(one):]; i < n-1 {
			if text, ok = strings.CutPrefix(text, " "); !ok {
				return nil, false
			}
		}
	}
	return texts, text == ""
}
