package alert

import (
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
