package lineage_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/lineage"
)

// namer gives each credential a short name, in the order of their appearance.
type namer map[string]string

func (n namer) name(id string) string {
	if n[id] == "" {
		kind, _, prefixed := strings.Cut(id, ":")
		if !prefixed {
			kind = "token"
		}
		n[id] = fmt.Sprint(kind, len(n)+1)
	}
	return n[id]
}

// Vault 2.0.1 wrote the records.
func TestEachWayToGetACredentialIsAnEdge(t *testing.T) {
	log, err := os.ReadFile("testdata/credentials.audit.jsonl")
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	names := make(namer)
	for line := range strings.Lines(string(log)) {
		var read alert.LogLine
		if !read.Read([]byte(strings.TrimSpace(line))) {
			t.Fatalf("no record: %s", line)
		}
		edges, _ := lineage.Read("prod", read.Alert(alert.Rule{}, evidence))
		for _, e := range edges {
			if e.Written != "" { // see writes_test.go
				continue
			}
			got = append(got, strings.TrimSpace(fmt.Sprint(names.name(e.Parent), " > ", names.name(e.Child), " ", e.Bond, " ", e.Path)))
		}
	}
	want := []string{
		"password1 > token2 orphan auth/userpass/users/bob",
		"token2 > secret-id3 orphan auth/approle/role/app",
		"token2 > secret-id4 orphan auth/approle/role/app", // a custom one
		"token2 > wrapping5 orphan auth/approle/role/app",  // a wrapped one
		"token2 > secret-id6 orphan auth/approle/role/app",
		"wrapping5 > secret-id7 orphan", // unwrapped
		"role8 > secret-id3 orphan auth/approle/role/app",
		"secret-id3 > token9 orphan auth/approle/role/app",
		"role8 > secret-id3 orphan auth/approle/role/app", // a wrapped login
		"secret-id3 > token10 orphan auth/approle/role/app",
		"token2 > secret-id11 orphan auth/approle/role/bat",
		"role12 > secret-id11 orphan auth/approle/role/bat",
		"secret-id11 > batch13 orphan auth/approle/role/bat",
		"token2 > batch14 child",
		"token2 > token15 orphan", // a wrapped orphan
		"token2 > wrapping16 orphan",
		"wrapping16 > token15 orphan",
		"token2 > batch17 orphan", // a wrapped batch orphan
		"token2 > wrapping18 orphan",
		"wrapping18 > batch19 orphan",
		"token2 > password20 orphan auth/userpass/users/eve", // created as Eve
		"token2 > password20 orphan auth/userpass/users/eve",
		"password20 > token21 orphan auth/userpass/users/eve", // logged in as EVE
		"token2 > certificate22 orphan pki/",
		"token2 > identity-token23 orphan identity/oidc/token/r",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
}

func TestACutRecordIsAnUnknownNodeUnlessItCanHaveMadeNothing(t *testing.T) {
	for name, c := range map[string]struct {
		record  alert.Record
		unknown bool
	}{
		"no path":     {alert.Record{}, true},
		"a new token": {alert.Record{Path: "auth/token/create-orphan"}, true},
		"a secret":    {alert.Record{Path: "secret/data/big", Operation: "update"}, false},
		"denied":      {alert.Record{Auth: alert.Auth{Judged: true}}, false},
	} {
		c.record.Cut, c.record.HasAuth, c.record.Auth.Accessor = true, true, "maker"
		edges, _ := lineage.Read("prod", &alert.Alert{Record: &c.record, Timestamp: evidence})
		if isUnknown := len(edges) > 0 && edges[0].Kind == lineage.Unknown && edges[0].Parent == "maker"; isUnknown != c.unknown {
			t.Errorf("%s: %+v", name, edges)
		}
	}
}

func TestTheMakerOfATokenWhoseMakingWasCutIsFoundByTimeAndPolicies(t *testing.T) {
	s := newStory()
	s.makes("password:bob", office, "bobs")
	for maker, policy := range map[string]string{"bobs": "app", "unrelated": "other"} {
		record := alert.Record{Cut: true, HasAuth: true, Auth: alert.Auth{Accessor: maker, TokenPolicies: []string{policy}}}
		edges, _ := lineage.Read("prod", &alert.Alert{Key: alert.KeyOf([]byte(maker)), Record: &record, Timestamp: s.now})
		s.Add(edges...)
	}
	issued := s.now
	suspicion := s.suspicion("reader", outside)
	suspicion.Issued, suspicion.Policies = issued, []string{"app"}
	node := "unknown:" + alert.KeyOf([]byte("bobs")).String()[:32]
	s.want(t, suspicion, standings{"reader": stolen, "bobs": doubtful, node: doubtful})
	s.use("bobs", outside)
	s.want(t, suspicion, standings{"reader": stolen, "bobs": stolen, node: presumed})
}
