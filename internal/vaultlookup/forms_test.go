package vaultlookup

import (
	"bufio"
	"compress/gzip"
	"encoding/json"
	"os"
	"testing"

	"custom-vault/internal/domain/alert"
)

// testdata/forms.jsonl.gz are alerts of the pack about records in every form that is understood, whole and cut, and who
// acted in each: written by lab/snippets (TestTheFormOfARecordChangesNothing). Nothing is asked of Vault here.
func TestThePersonIsTheSameInEveryForm(t *testing.T) {
	t.Parallel()
	file, err := os.Open("testdata/forms.jsonl.gz")
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	unzipped, err := gzip.NewReader(file)
	if err != nil {
		t.Fatal(err)
	}
	r, err := New(Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	forms := 0
	scanner := bufio.NewScanner(unzipped)
	scanner.Buffer(nil, 1<<20)
	for scanner.Scan() {
		var form struct {
			Form, Who string
			Alert     json.RawMessage
		}
		if err := json.Unmarshal(scanner.Bytes(), &form); err != nil {
			t.Fatal(err)
		}
		a, err := alert.Parse(form.Alert)
		if err != nil {
			t.Fatalf("%s: %v", form.Form, err)
		}
		if id, _ := r.FromCache(a); id.Name() != form.Who {
			t.Errorf("%s: %q, want %q", form.Form, id.Name(), form.Who)
		}
		forms++
	}
	if err := scanner.Err(); err != nil || forms < 60 {
		t.Errorf("%d forms, %v", forms, err)
	}
}
