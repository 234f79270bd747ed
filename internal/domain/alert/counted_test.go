package alert

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

// frequencyAlert is a line whose rule has counted these events before.
func frequencyAlert(t *testing.T, earlier ...string) *Alert {
	t.Helper()
	text, err := json.Marshal(strings.Join(earlier, "\n"))
	if err != nil {
		t.Fatal(err)
	}
	a, err := Parse(fmt.Appendf(nil, `{"rule":{"id":"100617","level":14,"groups":["vault"]},"previous_output":%s,"decoder":{"name":"vault-audit"}}`, text))
	if err != nil {
		t.Fatal(err)
	}
	return a
}

const earlierRecord = `{"auth":{"accessor":"bob"},"request":{"id":"r%d","operation":"read","remote_address":"10.0.0.7"},"time":"2026-11-24T14:13:39.67Z","type":"request"}`

func TestAFrequencyAlertHasTheRecordsThatWereCounted(t *testing.T) {
	first, second := fmt.Sprintf(earlierRecord, 1), fmt.Sprintf(earlierRecord, 2)
	at := time.Date(2026, 11, 24, 14, 13, 39, 670_000_000, time.UTC)
	want := []Counted{
		{Time: at, RequestID: "r1", Operation: "read", Accessor: "bob", Address: "10.0.0.7"},
		{Time: at, RequestID: "r2", Operation: "read", Accessor: "bob", Address: "10.0.0.7"},
	}
	for name, earlier := range map[string][]string{
		"bare":               {first, second},
		"behind a prefix":    {"[vault audit] " + first, "Nov 24 14:13:39 vault-1 vault: " + second},
		"with what is cut":   {first, second[:80], "", "{", second},
		"without an id":      {first, strings.Replace(second, `"id":"r2",`, "", 1), second},
		"without a time":     {first, strings.Replace(second, `"time"`, `"tim"`, 1), second},
		"a number as an id":  {first, strings.Replace(second, `"r2"`, `{"r2":1}`, 1), second},
		"a record of no one": {first, `[1,2]`, `"text"`, second},
	} {
		if diff := cmp.Diff(want, frequencyAlert(t, earlier...).Earlier); diff != "" {
			t.Errorf("%s: %s", name, diff)
		}
	}
}

func TestWhatAFrequencyAlertCarriesIsBounded(t *testing.T) {
	var earlier []string
	for i := range 1000 {
		earlier = append(earlier, strings.Replace(fmt.Sprintf(earlierRecord, i), "10.0.0.7", strings.Repeat("7", 1000), 1))
	}
	a := frequencyAlert(t, earlier...)
	if len(a.Earlier) != maxEarlier || len(a.Earlier[0].Address) > maxName {
		t.Errorf("%d records, an address of %d bytes", len(a.Earlier), len(a.Earlier[0].Address))
	}
}
