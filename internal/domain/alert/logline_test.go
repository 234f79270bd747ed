package alert

import (
	"reflect"
	"strings"
	"testing"
)

// A LogLine reads a record in one pass, with the memory of the line before. Parse reads each part by itself.
func FuzzALogLineGivesTheRecordThatParseGives(f *testing.F) {
	const bob = `{"auth":{"accessor":"bob","policies":["a"],"metadata":{"k":"v"}},"request":{"id":"1","path":"a"},"type":"request"}`
	crowd := strings.Repeat(`"x":1,`, maxMembers+1)
	for _, line := range []string{
		bob,
		strings.Replace(bob, "bob", "eve", 1),
		`{"request":{"operation":"read"},"response":{"auth":{"accessor":"new"}}}`,
		`{"auth":{"accessor":"first"},"auth":{"display_name":"second"},"request":{"id":"1"},"request":{"path":"b"}}`,
		`{"auth":null,"auth":{"accessor":"second"},"request":{"operation":"read"},"response":[{"auth":{"accessor":"new"}}]}`,
		`{ "\u0061uth" : { "accessor" : "bob" } , "request" : { } } `,
		`{` + crowd + `"auth":{` + crowd + `"accessor":"late"},"request":{"id":"1"}}`,
	} {
		f.Add(bob, line)
		f.Add(bob[:len(bob)/2], line)
	}
	f.Fuzz(func(t *testing.T, before, text string) {
		doc, whole := parseObject([]byte(text))
		var line LogLine
		if line.split([]byte(before)) {
			line.readAuth()
		}
		if line.split([]byte(text)) != whole {
			t.Fatalf("the text is one object: %t", whole)
		}
		got := recordFrom(line.doc, line.request, line.response, line.readAuth())
		if want := newRecord(doc); !reflect.DeepEqual(got, want) {
			t.Errorf("got  %+v\nwant %+v", got, want)
		}
	})
}
