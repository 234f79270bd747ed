package recorded

import (
	"bytes"
	"cmp"
	"time"

	"github.com/tidwall/gjson"

	"custom-vault/internal/domain/alert"
)

// isAlert reports whether a line is an alert of Wazuh, about whatever.
func isAlert(line []byte) bool {
	return bytes.HasPrefix(bytes.TrimLeft(line, " \t"), []byte("{")) && gjson.GetBytes(line, "rule").IsObject()
}

// recordTime reports whether a line is an audit record, and its time; zero where it has none.
func recordTime(line []byte, scratch *alert.LogLine) (at time.Time, ok bool) {
	if at, ok := alert.TrailingTime(line); ok {
		return at, true
	}
	if isAlert(line) || !scratch.Read(line) {
		return time.Time{}, false
	}
	if at = scratch.Time(); at.IsZero() {
		at = shippersTime(line)
	}
	return at, true
}

// shippersTime is what a log shipper, a relay or a container says of a record whose own time is gone.
func shippersTime(line []byte) time.Time {
	head, _, _ := bytes.Cut(line, []byte("{"))
	object := line[len(head):]
	words := append(bytes.Fields(head), []byte(cmp.Or(
		gjson.GetBytes(object, `\@timestamp`).Str, gjson.GetBytes(object, "timestamp").Str, gjson.GetBytes(object, "time").Str)))
	for _, word := range words {
		if at, err := time.Parse(time.RFC3339Nano, string(word)); err == nil && at.Year() >= 1970 && at.Year() <= 9000 {
			return at
		}
	}
	return time.Time{}
}
