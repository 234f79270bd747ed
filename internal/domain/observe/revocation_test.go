package observe

import (
	"bytes"
	"testing"
	"time"

	"custom-vault/internal/domain/alert"
)

// Somebody whose token was revoked knocks with it, and gets a new one.
func TestWhoeverWasRevokedIsKnownAgain(t *testing.T) {
	t.Parallel()
	use := func(accessor, entity, sent, from string, issued time.Time) alert.Record {
		r := by(accessor, from, "curl/8")
		r.ClientToken, r.Auth.EntityID, r.Auth.IssueTime = sent, entity, issued.Truncate(time.Second)
		return r
	}
	dead := alert.Record{Type: "response", Operation: "read", Path: "secret/data/x", RemoteAddress: "198.51.100.7", ClientToken: "hash-1", Error: "permission denied, invalid token"}
	before := start.Add(-time.Hour)
	s := newStory()
	s.does(0, "entity:bob", "", use("t1", "bob", "hash-1", "198.51.100.7", before))
	s.does(0, "accessor:root-1", "", use("root-1", "", "hash-2", "198.51.100.9", before))
	if seen := s.does(time.Second, "address:198.51.100.7", "", dead); seen.Pattern != (Pattern{}) {
		t.Errorf("before any revocation: %+v", seen.Pattern)
	}
	revoked := s.at.Add(400 * time.Millisecond)
	list := Revocations(nil, Revocation{Cluster: "prod", Subject: "entity:bob", Accessors: []string{"t1", "child"}, From: "198.51.100.7", At: revoked})
	list = Revocations(list, Revocation{Cluster: "prod", Subject: "accessor:root-1", Accessors: []string{"root-1"}, From: "198.51.100.9", At: revoked})
	list = Revocations(list, Revocation{Cluster: "prod", Subject: "entity:eve", Accessors: []string{"t9"}, At: revoked, Failed: true})
	s.w.SetRevocations(list)
	soon, late := revoked.Add(time.Minute), revoked.Add(11*time.Minute)
	for name, c := range map[string]struct {
		subject string
		record  alert.Record
		want    Pattern
	}{
		"the dead token, on OpenBao": {"address:198.51.100.7", alert.Record{
			Type: "response", Operation: "read", Path: "secret/data/x", MountClass: "secret", OpenBao: true, ClientToken: "hash-1", Error: "permission denied",
		}, Pattern{Revoked: true}},
		"the dead token":                     {"address:198.51.100.7", dead, Pattern{Revoked: true}},
		"another dead token":                 {"address:198.51.100.7", func() alert.Record { r := dead; r.ClientToken = "hash-2b"; return r }(), Pattern{}},
		"a new token":                        {"entity:bob", use("t2", "bob", "hash-3", "203.0.113.1", soon), Pattern{Reminted: true}},
		"a new token within the same second": {"entity:bob", use("t3", "bob", "hash-3", "203.0.113.1", revoked), Pattern{Reminted: true}},
		"a new token much later":             {"entity:bob", use("t4", "bob", "hash-4", "203.0.113.1", late), Pattern{}},
		"one that he had before":             {"entity:bob", use("t5", "bob", "hash-5", "203.0.113.1", before), Pattern{}},
		"somebody else's":                    {"entity:carol", use("t6", "carol", "hash-6", "198.51.100.7", soon), Pattern{}},
		"a new root token at the same place": {"accessor:root-2", use("root-2", "", "hash-7", "198.51.100.9", soon), Pattern{Reminted: true}},
		"a new root token elsewhere":         {"accessor:root-3", use("root-3", "", "hash-8", "203.0.113.9", soon), Pattern{}},
		"one that could not be revoked":      {"entity:eve", use("t9", "eve", "hash-9", "203.0.113.9", before), Pattern{Survived: true}},
		"her next one":                       {"entity:eve", use("t10", "eve", "hash-10", "203.0.113.9", soon), Pattern{}},
	} {
		if got := s.does(time.Second, c.subject, "", c.record).Pattern; got != c.want {
			t.Errorf("%s: %+v, want %+v", name, got, c.want)
		}
	}

	// A restart forgets none of it.
	var file bytes.Buffer
	if err := Save(&file, s.w.Copy().Next); err != nil {
		t.Fatal(err)
	}
	loaded, err := Load(&file, true, s.at)
	if err != nil {
		t.Fatal(err)
	}
	s.w = loaded
	s.w.SetRevocations(list)
	if got := s.does(time.Second, "address:198.51.100.7", "", dead).Pattern; !got.Revoked {
		t.Errorf("after a restart: %+v", got)
	}
}

func TestRevocationsAreRememberedForADay(t *testing.T) {
	t.Parallel()
	var list []Revocation
	for i := range 3 * maxRevocations {
		list = Revocations(list, Revocation{Cluster: "prod", Accessors: []string{time.Duration(i).String()}, At: start})
	}
	if len(list) != maxRevocations {
		t.Errorf("%d are remembered", len(list))
	}
	list = Revocations(list, Revocation{Cluster: "prod", Accessors: []string{"a"}, At: start.Add(24 * time.Hour), Failed: true})
	list = Revocations(list, Revocation{Cluster: "prod", Accessors: []string{"a"}, At: start.Add(25 * time.Hour)})
	if len(list) != 1 || list[0].Failed {
		t.Errorf("a day later: %+v", list)
	}
}
