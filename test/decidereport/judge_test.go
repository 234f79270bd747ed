package main

import (
	"encoding/json"
	"strings"
	"testing"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
)

func TestTheComparerOverlooksNothing(t *testing.T) {
	t.Parallel()
	steps := []step{{alert: &alert.Alert{Record: &alert.Record{RequestID: "seen"}}, hit: map[string]escalation.Action{"child": escalation.Revoke}}}
	for expect, want := range map[string]string{
		`{"max": "revoke", "max_for": [{"accessor": "child", "max": "notify"}]}`: "OVER: revoke stops token child",
		`{"max": "notify", "max_for": [{"accessor": "child", "max": "revoke"}]}`: " ok\n",
		`{"max": "revoke", "by": "hidden"}`:                                      "no alert shows the record",
		`{"max": "revoke", "by": "seen"}`:                                        " ok\n",
	} {
		var known truth
		if err := json.Unmarshal([]byte(expect), &known.Expect); err != nil {
			t.Fatal(err)
		}
		if got := judge(known, steps, false).String(); !strings.Contains(got, want) {
			t.Errorf("%s: %q, want %q", expect, got, want)
		}
	}
}
