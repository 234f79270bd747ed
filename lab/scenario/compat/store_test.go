package compat

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/tidwall/gjson"
)

func tar(t *testing.T, args ...string) {
	t.Helper()
	if out, err := exec.CommandContext(t.Context(), "tar", args...).CombinedOutput(); err != nil {
		t.Fatalf("tar: %v: %s", err, out)
	}
}

// listOf makes one JSON list of lines of JSON.
func listOf(lines string) string {
	return "[" + strings.ReplaceAll(strings.TrimSpace(lines), "\n", ",") + "]"
}

// stored runs the commands that read the store, and gives their JSON by the name of a file.
func stored(t *testing.T, s installation) map[string]string {
	t.Helper()
	list := s.must(t, "incident", "list", "--least", "seal", "--json")
	incident := gjson.Get(list, "incidents.0.id").String()
	alerts := s.must(t, "incident", "show", incident, "--raw")
	certificate := s.Path("certificate")
	must(t, os.WriteFile(certificate, []byte(s.must(t, "incident", "certificate", incident)), 0o600))
	// A store that comes from a copy gets a new ledger key, so the certificate is checked with the first one.
	ledger := listOf(s.must(t, "ledger", "show", "--json"))
	printed := map[string]string{
		"list.json":        list,
		"incident.json":    s.must(t, "incident", "show", incident, "--all", "--json"),
		"alerts.json":      listOf(alerts),
		"ledger.json":      ledger,
		"certificate.json": s.must(t, "verify", certificate, "--key", gjson.Get(ledger, "0.key").String(), "--json"),
	}
	var explained []string
	for _, id := range gjson.Get(alerts, "..#.alert_id").Array() {
		explained = append(explained, s.must(t, "explain", id.String(), "--json"))
	}
	printed["explained.json"] = "[" + strings.Join(explained, ",") + "]"
	return printed
}

// corrections are the results that a release had wrong, by release and path: the right value as JSON, or "" for an item
// that does not belong in its list.
var corrections = map[string]map[string]string{"0.1.0": {
	// The request of vault-seal was counted as the thief's.
	"incident.json.timeline.8": "", "incident.json.paths.2": "", "incident.json.tokens.1": "",
	"incident.json.requests.all": "13", "incident.json.requests.unknown": "0", "incident.json.places.0.requests": "13",
	"incident.json.end": `"2026-12-26T03:43:00.359989081Z"`, "incident.json.places.0.last": `"2026-12-26T03:43:00.359989081Z"`,
	"incident.json.sentence": `"mallory read secret/payroll within 1 second from 127.0.0.1"`,
	// An approved seal was called not done.
	"incident.json.timeline.2.text": `"advises to seal Vault (rule article-exfiltration); held back at first (mode)"`,
	// A seal that lasts held revocations and disables back (moved-on).
	"explained.json.25.against.revoke.1": "", "explained.json.25.against.disable.1": "",
}}

// wantValues fails for each value of want that got lacks, or has otherwise. got may have more. It returns the
// reworded sentences.
func wantValues(t *testing.T, corrected map[string]string, path string, want, got gjson.Result) (reworded []rewording) {
	t.Helper()
	if right, ok := corrected[path]; ok {
		want = gjson.Parse(right)
	}
	switch {
	case !want.Exists():
		t.Errorf("%s: nothing is recorded", path)
	case want.IsArray():
		items := got.Array()
		for i, item := range want.Array() {
			at := path + "." + strconv.Itoa(i)
			if right, ok := corrected[at]; ok && right == "" {
				if slices.ContainsFunc(got.Array(), func(r gjson.Result) bool { return r.Get("@ugly").Raw == item.Get("@ugly").Raw }) {
					t.Errorf("%s is still there", at)
				}
				continue
			}
			if len(items) == 0 {
				t.Errorf("%s has %d items, the release had %d", path, len(got.Array()), len(want.Array()))
				return reworded
			}
			reworded = append(reworded, wantValues(t, corrected, at, item, items[0])...)
			items = items[1:]
		}
	case want.IsObject():
		fields := got.Map()
		for key, field := range want.Map() {
			reworded = append(reworded, wantValues(t, corrected, path+"."+key, field, fields[key])...)
		}
	case isReworded(path, want.Str, got.Str):
		return []rewording{{want.Str, got.Str}}
	case want.Type != got.Type || want.String() != got.String():
		t.Errorf("%s is %s, the release had %s", path, got.Raw, want.Raw)
	}
	return reworded
}

func TestTheStoreOfEachReleaseLoadsWhole(t *testing.T) {
	t.Parallel()
	for _, release := range releases(t) {
		t.Run(filepath.Base(release), func(t *testing.T) {
			t.Parallel()
			wantStoreLoaded(t, install(t, today), release)
		})
	}
}

// wantStoreLoaded starts the daemon on a recorded store, and compares what the commands print with what the release printed.
func wantStoreLoaded(t *testing.T, s installation, recorded string) {
	t.Helper()
	must(t, os.MkdirAll(s.Store(), 0o700))
	tar(t, "--no-same-owner", "-xzf", filepath.Join(recorded, "store.tar.gz"), "-C", s.Store())
	must(t, s.Daemon.Start(t.Context()))
	wantOpenWorkTakenUp(t, s, recorded)
	must(t, s.Daemon.Stop())
	if log := s.Daemon.Log(); strings.Contains(log, "cannot be read") {
		t.Errorf("the daemon did not load all: %s", log)
	}
	corrected := corrections[strings.TrimPrefix(recorded, "testdata/")]
	var reworded []rewording
	for file, got := range stored(t, s) {
		want := gjson.Parse(read(t, recorded, "stored", file))
		// PostgreSQL returns the alerts of one millisecond in any order.
		found, isIncluded := includesInAnyOrder(file+".", gjson.Parse(got), want)
		if filepath.Base(recorded) != "postgres" || !isIncluded {
			found = wantValues(t, corrected, file, want, gjson.Parse(got))
		}
		reworded = append(reworded, found...)
	}
	checkRewordings(t, reworded)
	s.must(t, "ledger", "verify")
}
