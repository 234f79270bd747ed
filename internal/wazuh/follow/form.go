package follow

import (
	"bytes"
	"time"
)

// The names that are linked to the newest file at each rotation.
const (
	liveName = "alerts.json"
	// EngineFile is named after the space and the channel in ossec-snippets/wazuh5/output.yml.
	EngineFile = "custom-vault.json"
)

// form is what differs between the files of Wazuh 4's analysisd and of Wazuh 5's engine.
type form struct {
	liveName    string
	datedPrefix string // before the day
	lineStart   string
	stamp       func(line []byte) (time.Time, error)
}

var (
	analysisdForm = form{liveName: liveName, datedPrefix: "ossec-alerts-", lineStart: `{"timestamp":"`, stamp: analysisdStamp}
	engineForm    = form{liveName: EngineFile, datedPrefix: "wazuh-custom-vault-", lineStart: `{"wazuh":{`, stamp: engineStamp}
)

// writtenBefore reports whether a line's time stamp is earlier than t. A line without one is not.
func (f form) writtenBefore(line []byte, t time.Time) bool {
	if t.IsZero() {
		return false
	}
	stamp, err := f.stamp(line)
	return err == nil && stamp.Before(t)
}

// analysisdStamp reads the first member of the line: {"timestamp":"2024-05-01T12:00:00.123+0000", … (to_json.c).
func analysisdStamp(line []byte) (time.Time, error) {
	const layout = "2006-01-02T15:04:05.000-0700"
	rest, ok := bytes.CutPrefix(line, []byte(`{"timestamp":"`))
	if !ok {
		rest = nil
	}
	return time.Parse(layout, string(rest[:min(len(rest), len(layout))]))
}

// engineStamp finds the member anywhere in the line. In the text of an event its quotation marks would be escaped.
func engineStamp(line []byte) (time.Time, error) {
	_, rest, _ := bytes.Cut(line, []byte(`"@timestamp":"`))
	stamp, _, _ := bytes.Cut(rest, []byte(`"`))
	return time.Parse(time.RFC3339, string(stamp))
}
