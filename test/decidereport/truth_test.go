package main

import (
	"encoding/json"
	"fmt"
	"testing"
)

func TestAJobIsDeclaredForWhatItDoes(t *testing.T) {
	t.Parallel()
	for job, want := range map[string]string{
		`{"does": "lists and reads all of secret/"}`:                     "[]",
		`{"does": "read sys/storage/raft/snapshot"}`:                     "[sys/storage/raft/snapshot*]",
		`{"does": "writes sys/policies/acl/*"}`:                          "[sys/policies/acl*]",
		`{"does": "reads secret/shop/", "paths": ["secret/data/shop/"]}`: "[secret/data/shop/*]",
		`{"does": "writes sys/policies/acl/* and auth/*"}`:               "[]",
	} {
		var known told
		if err := json.Unmarshal([]byte(`{"jobs": [`+job+`]}`), &known); err != nil {
			t.Fatal(err)
		}
		d, err := known.configured()
		if got := fmt.Sprint(d.Jobs[0].Paths); got != want || err != nil {
			t.Errorf("%s: %q, %v; want %q", job, got, err, want)
		}
	}
}
