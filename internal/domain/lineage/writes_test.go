package lineage_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/lineage"
)

const (
	carols   = "password:auth/userpass/users/carol"
	ciRole   = "role:auth/approle/role/ci"
	userpass = "auth/userpass/"
	approle  = "auth/approle/"
)

func requestTo(operation, mount, path string) alert.Record {
	types := map[string]string{userpass: "userpass", approle: "approle", "auth/token/": "token", "auth/ldap/": "ldap"}
	return alert.Record{Operation: operation, MountPoint: mount, MountType: types[mount], Path: mount + path}
}

func passwordReset() alert.Record {
	record := requestTo("update", userpass, "users/carol/password")
	record.SetsPassword = true
	return record
}

// sends has a token send a request that succeeds, and returns the id of the request.
func (s *story) sends(token, address string, record alert.Record) string {
	s.now = s.now.Add(time.Second)
	record.Type, record.RequestID, record.Time, record.RemoteAddress = "response", fmt.Sprint("r", s.now.Unix()), s.now, address
	record.HasAuth, record.Auth = true, alert.Auth{Accessor: token}
	edges, use := lineage.Read("prod", &alert.Alert{Record: &record})
	s.Add(edges...)
	s.AddUses(use)
	return record.RequestID
}

func TestAWriteOfTheAttackerCountsAfterOneOfTheOwner(t *testing.T) {
	for written, record := range map[string]alert.Record{carols: passwordReset(), ciRole: requestTo("update", approle, "role/ci")} {
		s := newStory()
		s.makes("password:bob", office, "bobs")
		creation := record
		creation.Operation = "create"
		s.sends("bobs", office, creation)
		request := s.sends("bobs", outside, record)
		part := s.want(t, s.suspicion("bobs", outside), standings{"bobs": stolen, written: attackers})
		if last := part.Members[len(part.Members)-1]; last.Created || last.Request != request {
			t.Errorf("the attacker is taken for its creator: %+v", last)
		}
	}
}

func TestTheLastResetBeforeALoginSaysWhoseItIs(t *testing.T) {
	s := newStory()
	s.makes("password:bob", office, "bobs")
	s.sends("admin", office, passwordReset())
	s.sends("bobs", outside, passwordReset())
	s.makes(carols, elsewhere, "taken-over")
	s.sends("admin", office, passwordReset())
	s.makes(carols, pod, "given-back")
	s.sends("bobs", outside, passwordReset())
	s.makes(carols, outside, "taken-again")
	s.sends("bobs", office, passwordReset())
	s.makes(carols, pod, "given-back-by-the-owner")
	s.want(t, s.suspicion("bobs", outside), standings{"bobs": stolen, carols: attackers, "taken-over": attackers, "taken-again": attackers})
}

func TestATraceClimbsThroughASecondReset(t *testing.T) {
	s := newStory()
	s.makes("password:bob", office, "bobs")
	s.sends("bobs", office, passwordReset())
	s.sends("bobs", outside, passwordReset())
	s.makes(carols, outside, "reader")
	s.want(t, s.suspicion("reader", outside), standings{"bobs": stolen, carols: attackers, "reader": attackers})
}

func TestAChangeThatCanGrantAccessIsInThePart(t *testing.T) {
	for _, c := range []struct {
		operation, mount, path string
		grants                 bool
	}{
		{"update", "identity/", "entity-alias", true},
		{"update", "identity/", "group/name/admins", true},
		{"update", "sys/", "policies/acl/app", true},
		{"delete", "sys/", "policy/deny-all", true},
		{"update", "sys/", "auth/his-own", true},
		{"create", "auth/token/", "roles/wide", true},
		{"update", userpass, "users/carol/policies", true},
		{"update", approle, "role/ci/bind-secret-id", true},
		{"update", "auth/ldap/", "groups/staff", true},
		{"update", "auth/ldap/", "config", true},
		{"read", "sys/", "policies/acl/app", false},
		{"update", "identity/", "lookup/entity", false},
		{"update", "identity/", "oidc/introspect", false},
		{"update", "identity/", "oidc/provider/default/authorize", false},
		{"update", approle, "role/ci/secret-id-accessor/lookup", false},
		{"update", "secret/", "data/identity/a", false},
	} {
		t.Run(c.operation+" "+c.mount+c.path, func(t *testing.T) {
			s := newStory()
			s.makes("password:bob", office, "bobs")
			record := requestTo(c.operation, c.mount, c.path)
			s.sends("bobs", office, record)
			request := s.sends("bobs", outside, record)
			record.Error = "permission denied"
			s.sends("bobs", outside, record)
			want := standings{"bobs": stolen}
			if c.grants {
				want["setting:"+request] = attackers
			}
			s.want(t, s.suspicion("bobs", outside), want)
		})
	}
}

func TestAnAdministratorsOldChangesAreNotListed(t *testing.T) {
	s := newStory()
	policy := requestTo("update", "sys/", "policies/acl/app")
	s.at(48 * time.Hour)
	s.sends("admin", jumpHost, policy)
	s.at(time.Minute)
	recent := s.sends("admin", jumpHost, policy)
	s.want(t, s.suspicion("admin", jumpHost), standings{"admin": stolen, "setting:" + recent: doubtful})
}

// logsInTo is a login with a secret id of a role.
func (s *story) logsInTo(role, secretID, address, token string) {
	ofRole := func(d *lineage.Detail) { d.Path = role }
	s.makes("role:"+role, address, secretID, ofRole)
	s.makes(secretID, address, token, ofRole)
}

func TestASecretIDThatMayBeACompromisedOneWithBlanksIsInDoubt(t *testing.T) {
	for name, c := range map[string]struct {
		compromise func(*story)
		want       standings
	}{
		"a stolen one": {func(s *story) { s.logsInTo("app", "secret-id:1", pod, "owners") }, standings{"secret-id:1": stolen}},
		"one that he made": {func(s *story) {
			s.makes("password:bob", office, "bobs")
			s.makes("bobs", outside, "secret-id:1")
		}, standings{"bobs": stolen, "secret-id:1": attackers}},
	} {
		t.Run(name, func(t *testing.T) {
			s := newStory()
			c.compromise(s)
			s.makes("deployer", office, "secret-id:issued")
			s.logsInTo("app", "secret-id:issued", outside, "neighbour")
			s.logsInTo("app", "secret-id:older", pod, "instance")
			s.logsInTo("other", "secret-id:unrelated", outside, "stranger")
			s.logsInTo("app", "secret-id:padded", outside, "aside")
			s.logsInTo("app", "secret-id:1", outside, "reader")
			want := with(c.want, standings{"reader": attackers, "secret-id:padded": doubtful, "aside": doubtful})
			part := s.want(t, s.suspicion("reader", outside), want)
			if slices.ContainsFunc(part.Members, func(m lineage.Member) bool { return m.Kind == lineage.SecretID && m.Path != "app" }) {
				t.Errorf("a secret id has no role: %+v", part.Members)
			}
		})
	}
}
