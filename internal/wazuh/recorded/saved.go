package recorded

import (
	"bytes"
	"errors"

	"github.com/tidwall/gjson"
)

// errAuditLog tells of the file that is most often taken for one of alerts.
var errAuditLog = errors.New("it is an audit log of Vault, and has no alerts: name Wazuh's alerts.json, or its ossec-alerts-DD.json.gz")

// isAuditRecord reports whether a line is a record of an audit device, with or without a prefix.
func isAuditRecord(line []byte) bool {
	record := line[max(0, bytes.IndexByte(line, '{')):]
	kind := gjson.GetBytes(record, "type").Str
	return (kind == "request" || kind == "response") && gjson.GetBytes(record, "request").IsObject() && !gjson.GetBytes(record, "rule").Exists()
}

// unwrap takes an alert out of the indexer's document, as the dashboard shows it. Any other line stays as it is.
func unwrap(line []byte) []byte {
	if !bytes.HasPrefix(bytes.TrimLeft(line, "{ \t\r\n"), []byte(`"_`)) {
		return line
	}
	if source := gjson.GetBytes(line, "_source|@ugly"); source.IsObject() {
		return []byte(source.Raw + "\n")
	}
	return line
}
