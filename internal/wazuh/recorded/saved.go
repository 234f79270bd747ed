package recorded

import (
	"bytes"

	"github.com/tidwall/gjson"
)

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
