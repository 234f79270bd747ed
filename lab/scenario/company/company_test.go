package company

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/tidwall/gjson"

	"custom-vault/lab/vault"
)

var seed = flag.Uint64("seed", 1, "of the tiny company")

// playTiny takes the network, Untidy and Second from o. A tidy company also plays the unseen kinds.
func playTiny(t *testing.T, o Options) (Truth, string) {
	t.Helper()
	if os.Getenv(vault.BinaryVariable) == "" {
		t.Skip("vaultserver lacks Kubernetes logins and the engines: make test-vault runs this test")
	}
	dir := t.TempDir()
	truth, err := Generate(t.Context(), Options{
		Seed: *seed, Days: 5, QuietDays: 1, Unseen: !o.Untidy, Tiny: true, Out: dir,
		Untidy: o.Untidy, Second: o.Second, Network: o.Network, NoUserAgent: o.NoUserAgent,
	})
	if err != nil {
		t.Fatal(err)
	}
	return truth, dir
}

// requestsOf gives a log's requests in order, and checks its times.
func requestsOf(t *testing.T, truth Truth, path string) (requests []request) {
	t.Helper()
	last := truth.From
	err := readLog(path, func(record []byte) {
		r := parseRequest(record)
		if !gjson.ValidBytes(record) || r.time.Before(last) || r.time.After(truth.From.Add(time.Duration(truth.Days)*day)) {
			t.Fatalf("after %s comes %s", last, record)
		}
		last = r.time
		if id, known := truth.Identities[r.accessor]; known {
			for _, issued := range gjson.GetManyBytes(record, "auth.token_issue_time", "response.auth.token_issue_time") {
				if issued.Exists() && !issued.Time().Equal(id.CreationTime) {
					t.Fatalf("a token of %s is in %s", id.CreationTime, record)
				}
			}
		}
		if n := len(requests); n > 0 && requests[n-1].id == r.id {
			requests = requests[:n-1]
		}
		requests = append(requests, r)
	})
	if err != nil {
		t.Fatal(err)
	}
	return requests
}

func TestTinyCompanyPlaysAndEachLabelledRequestIsInTheLog(t *testing.T) {
	t.Parallel()
	truth, dir := playTiny(t, Options{})
	raw, hashed := requestsOf(t, truth, filepath.Join(dir, RawLog)), requestsOf(t, truth, filepath.Join(dir, HashedLog))
	if len(raw) != truth.Requests || len(hashed) != truth.Requests {
		t.Fatalf("%d requests were sent, the logs have %d and %d", truth.Requests, len(raw), len(hashed))
	}
	byID := map[string]request{}
	for i, r := range raw {
		byID[r.id] = r
		if h := hashed[i]; h.id != r.id || !h.time.Equal(r.time) || r.accessor != "" && !strings.HasPrefix(h.accessor, "hmac-sha256:") {
			t.Fatalf("raw %+v, hashed %+v", r, h)
		}
		if _, known := truth.Identities[r.accessor]; r.accessor != "" && !known || strings.HasPrefix(r.address, "127.") {
			t.Fatalf("%+v is not of the story", r)
		}
	}
	if want := len(kinds(Options{Unseen: true})); len(truth.Events) != want {
		t.Errorf("%d of %d kinds have played", len(truth.Events), want)
	}
	for i, e := range truth.Events { // by number: a failure is not to give away the names in unseen.go
		if e.Story == "" || e.From.Before(truth.From.Add(day)) {
			t.Errorf("event %d has no story, or begins in the quiet time: %s", i, e.From)
		}
		for _, id := range e.RequestIDs {
			if r, found := byID[id]; !found || !e.covers(r) {
				t.Errorf("event %d: request %s is not in the log, or a score would not count it", i, id)
			}
		}
		for _, r := range where(raw, e.covers) {
			if e.Kind == Attack && r.accessor != "" && !slices.Contains(e.RequestIDs, r.id) {
				t.Errorf("event %d: a score would take %+v for a part of it", i, r)
			}
		}
	}
}

func TestSlowSameSeedSameStory(t *testing.T) {
	t.Parallel()
	story := func() (lines []string) {
		truth, dir := playTiny(t, Options{})
		for _, r := range requestsOf(t, truth, filepath.Join(dir, RawLog)) {
			what, _, _ := strings.Cut(r.what, "identity/entity/id/") // ids are Vault's own
			lines = append(lines, fmt.Sprint(r.time, r.address, what))
		}
		return lines
	}
	if first, second := story(), story(); !slices.Equal(first, second) {
		t.Errorf("two plays differ; they have %d and %d requests", len(first), len(second))
	}
}

func TestTheSeedDecidesTheCompany(t *testing.T) {
	t.Parallel()
	for seed := range uint64(50) {
		c := draw(Options{Seed: seed})
		if !reflect.DeepEqual(c, draw(Options{Seed: seed})) {
			t.Errorf("seed %d draws two companies", seed)
		}
		if reflect.DeepEqual(c.networks, draw(Options{Seed: seed + 1}).networks) || c.start.Weekday() != time.Monday {
			t.Errorf("seed %d has the networks of the next, or begins on %s", seed, c.start.Weekday())
		}
	}
}
