package vaultclient

import (
	"context"
	"errors"
	"net/http"
	"testing"
	"time"

	"custom-vault/internal/platform/secret"
	"custom-vault/test/vaultfake"
)

// responder makes a client that may revoke and disable.
func responder(t *testing.T, fake *vaultfake.Server) *Client {
	t.Helper()
	c, err := NewResponder(Config{Address: fake.URL, CAPEM: fake.CAPEM, Token: secret.New([]byte(vaultfake.OwnToken)), Timeout: time.Minute})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return c
}

// What a client may not send does not leave it, whatever its token could do.
func TestEachClientSendsOnlyWhatItIsFor(t *testing.T) {
	t.Parallel()
	fake := vaultfake.ForTest(t, vaultfake.Good)
	looks, err := New(Config{Address: fake.URL, CAPEM: fake.CAPEM, Token: secret.New([]byte(vaultfake.OwnToken)), Timeout: time.Minute})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(looks.Close)
	stops := responder(t, fake)
	installs, err := NewInstaller(Config{Address: fake.URL, CAPEM: fake.CAPEM, Token: secret.New([]byte(vaultfake.OwnToken)), Timeout: time.Minute})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(installs.Close)
	for _, c := range []struct {
		path                   string
		looks, stops, installs bool // may send it
	}{
		{"auth/token/lookup-accessor", true, false, true},
		{"sys/capabilities-accessor", true, false, false},
		{"sys/audit-hash/file", true, false, true},
		{"auth/approle/login", true, false, false},
		{"auth/token/renew-self", true, true, false},
		{"sys/leases/lookup", true, true, false},
		{"auth/token/revoke-accessor", false, true, true},
		{"identity/entity/id/e-1", false, true, false},
		{"team1/identity/entity/id/e-1", false, true, false},
		{"identity/entity/id/e-1/x", false, false, false},
		{"identity/entity/merge", false, false, false},
		{"identity/entity", false, false, false},
		{"auth/token/revoke", false, false, false},
		{"auth/token/revoke-orphan", false, false, false},
		{"sys/leases/revoke", false, false, false},
		{"sys/leases/revoke-prefix/auth", false, false, false},
		{"sys/revoke", false, false, false},
		{"sys/seal", false, false, false},
		{"secret/data/x", true, false, false},
		{"auth/token/create", true, false, false},
		{"auth/token/create-orphan", true, false, true},
		{"sys/policies/acl/wazuh-seal", true, false, true},
		{"sys/policies/acl/admin", true, false, false},
		{"sys/audit/wazuh", true, false, true},
		{"sys/config/auditing/request-headers/user-agent", true, false, true},
		{"sys/config/auditing/request-headers/x-vault-token", true, false, false},
		{"sys/audit/file", true, false, false},
	} {
		for _, of := range []struct {
			name string
			*Client
			may bool
		}{{"looks", looks, c.looks}, {"stops", stops, c.stops}, {"installs", installs, c.installs}} {
			before := len(fake.Requests())
			_, err := of.Submit(t.Context(), c.path, map[string]any{"disabled": true})
			refused := errors.Is(err, errSeals) || errors.Is(err, errStops) || errors.Is(err, errNotThis) || errors.Is(err, errNotOurs)
			if left := len(fake.Requests()) > before; left != of.may || refused == of.may {
				t.Errorf("the client that %s: %s has left: %t, want %t: %v", of.name, c.path, left, of.may, err)
			}
		}
	}
	if _, err := stops.Read(t.Context(), "identity/entity/id/e-1"); !errors.Is(err, errNotThis) {
		t.Errorf("read an entity: %v", err)
	}
}

// Vault answers 204 to what it has done, and 200 with a warning where there was nothing to do. A redirect is neither.
func TestToldIsNotProved(t *testing.T) {
	t.Parallel()
	fake := vaultfake.ForTest(t, vaultfake.Good)
	c := responder(t, fake)
	tell := func() (string, error) {
		return c.Submit(context.Background(), "auth/token/revoke-accessor", map[string]any{"accessor": "bob"})
	}
	fake.Token("bob", map[string]any{})
	if id, err := tell(); err != nil || id != "" {
		t.Errorf("revoked: %q, %v", id, err)
	}
	if id, err := tell(); err != nil || id == "" {
		t.Errorf("revoked again: %q, %v", id, err)
	}
	for want, fault := range map[Failure]http.HandlerFunc{
		Redirect: vaultfake.Redirect("https://elsewhere"), BadAnswer: vaultfake.Raw(200, ""), ServerError: vaultfake.Status(500, "internal error"),
		NotPermitted: vaultfake.Status(403, "permission denied"), Unreachable: vaultfake.Cut,
	} {
		fake.Next("auth/token/revoke-accessor", fault)
		if _, err := tell(); Classify(err) != want {
			t.Errorf("want %s: %v", want, err)
		}
	}
}
