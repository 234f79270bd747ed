package alert

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestTheValuesOfASecretAreItsHashedLeaves(t *testing.T) {
	t.Parallel()
	p := Payload{Answer: []byte(`{"data":{"db":{"password":"hmac-sha256:1"},"hosts":["hmac-sha256:2",5432],"old":null},` +
		`"metadata":{"created_time":"hmac-sha256:3","version":4}}`)}
	want := Content{Version: 4, Values: []Value{{"db.password", "hmac-sha256:1"}, {"hosts", "hmac-sha256:2"}, {"hosts", "5432"}, {"old", ""}}}
	if diff := cmp.Diff(want, p.Returned(true)); diff != "" {
		t.Error(diff)
	}
}

func TestWhatCannotBeReadOfASecretIsMarked(t *testing.T) {
	t.Parallel()
	for sent, values := range map[string]int{
		`{"password":"in clear"}`: 0,
		``:                        0,
		`{"a":[` + strings.Repeat(`"hmac-sha256:1",`, 1000) + `1]}`: MaxValues,
		strings.Repeat(`{"a":`, 20) + `1` + strings.Repeat(`}`, 20): 0,
	} {
		p := Payload{Sent: []byte(sent)}
		if got := p.Written(false); !got.Incomplete || len(got.Values) != values {
			t.Errorf("%.40s: %d values, incomplete: %t", sent, len(got.Values), got.Incomplete)
		}
	}
}

func FuzzPayload(f *testing.F) {
	f.Add(`{"data":{"db":{"password":"hmac-sha256:1"},"hosts":["hmac-sha256:2",5432],"old":null},"metadata":{"version":4}}`)
	f.Add(`{"password":"in clear","a":[[{"b":true}]]}`)
	f.Fuzz(func(t *testing.T, data string) {
		if !json.Valid([]byte(data)) {
			t.Skip("a payload is part of a valid record")
		}
		p := Payload{Sent: []byte(strings.TrimSpace(data)), Answer: []byte(strings.TrimSpace(data))}
		for _, content := range []Content{p.Written(true), p.Written(false), p.Returned(true), p.Returned(false)} {
			if len(content.Values) > MaxValues {
				t.Fatalf("%d values", len(content.Values))
			}
			for _, v := range content.Values {
				isScalar := v.Logged == "" || json.Valid([]byte(v.Logged)) || len(v.Logged) >= maxName/2
				isClearText := !Hashed(v.Logged) && !isScalar
				if len(v.Field) > maxField || isClearText {
					t.Errorf("%+v is too long, or a text in clear", v)
				}
			}
		}
	})
}
