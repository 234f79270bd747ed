package recorded

import (
	"testing"

	"github.com/tidwall/gjson"
)

func FuzzExports(f *testing.F) {
	f.Add(`{"events":[{"message":"{\"request\":{\"operation\":\"read\"}}"},1,2,3,4,5,6,7,8,9]}`)
	f.Add(`a;"{""request"":{""operation"":""read""}}"`)
	f.Add("2026-11-02T09:00:05Z stdout P {")
	f.Fuzz(func(t *testing.T, text string) {
		new(exporter).extract(new(joiner).join([]byte(text)))
		head, rest := splitDocument([]byte(text))
		if head != nil && gjson.Valid(text) && (!gjson.ValidBytes(head) || !gjson.ValidBytes(rest)) {
			t.Errorf("%s was split into %s and %s", text, head, rest)
		}
	})
}
