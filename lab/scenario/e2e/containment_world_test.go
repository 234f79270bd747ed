package e2e

import (
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/tidwall/gjson"

	"custom-vault/lab/scenario/site"
	"custom-vault/lab/vault"
)

// Where the people of a theft are.
const (
	ownersAddress = "10.40.0.7"
	thiefsAddress = "198.51.100.7"
)

// theft is an installation in which bob works with a token that a thief has, too. Whoever reads the bait is to be revoked.
type theft struct {
	installation
	t            *testing.T
	root         *vault.Client
	bob          vault.Account
	owner, thief *vault.Client
}

const makerPolicy = `path "secret/*" { capabilities = ["read"] }
path "auth/token/create*" { capabilities = ["update"] }
path "auth/approle/role/*" { capabilities = ["read", "update"] }
path "auth/userpass/users/*" { capabilities = ["create", "update"] }
path "identity/oidc/token/*" { capabilities = ["read"] }`

func newTheft(t *testing.T, settings ...string) *theft {
	t.Helper()
	return newTheftAt(t, 0, settings...)
}

// newTheftAt has the agent read the audit log at a pace; 0: at once.
func newTheftAt(t *testing.T, pace time.Duration, settings ...string) *theft {
	t.Helper()
	if len(settings) == 0 {
		settings = []string{"revoke: armed", "disable: armed"}
	}
	s, _, _ := baitedFor(t, site.Config{AgentPoll: pace}, decides(settings...), map[string]string{"revokes": "revoke"})
	w := &theft{installation: s, t: t, root: s.Vault.Root()}
	must(t, w.root.WritePolicy(t.Context(), "maker", makerPolicy))
	must(t, w.root.WriteSecret(t.Context(), "secret", "plain", map[string]string{"a": "b"}))
	var err error
	w.bob, err = w.root.AddPerson(t.Context(), "bob", "maker")
	must(t, err)
	auth, err := w.bob.From(ownersAddress).Login(t.Context())
	must(t, err)
	w.owner, w.thief = w.root.WithToken(auth.ClientToken).From(ownersAddress), w.root.WithToken(auth.ClientToken).From(thiefsAddress)
	return w
}

func (w *theft) logIn(account vault.Account, address string) *vault.Client {
	w.t.Helper()
	auth, err := account.From(address).Login(w.t.Context())
	must(w.t, err)
	return w.root.WithToken(auth.ClientToken).From(address)
}

// makes has a client make a token, which is used at the same address.
func (w *theft) makes(maker *vault.Client, path string, body map[string]any) *vault.Client {
	w.t.Helper()
	made, err := maker.Issue(w.t.Context(), "auth/token/"+path, body)
	must(w.t, err)
	return maker.WithToken(made.ClientToken)
}

func (w *theft) write(c *vault.Client, path string, body map[string]any) json.RawMessage {
	w.t.Helper()
	data, err := c.Write(w.t.Context(), path, body)
	must(w.t, err)
	return data
}

// secretID has a client make a secret id of the role app, and returns the body of a login with it.
func (w *theft) secretID(maker *vault.Client) map[string]any {
	w.t.Helper()
	role, err := maker.Read(w.t.Context(), "auth/approle/role/app/role-id")
	must(w.t, err)
	made := w.write(maker, "auth/approle/role/app/secret-id", nil)
	return map[string]any{"role_id": gjson.GetBytes(role, "role_id").String(), "secret_id": gjson.GetBytes(made, "secret_id").String()}
}

func (w *theft) addRole() {
	w.t.Helper()
	_, _ = w.root.Write(w.t.Context(), "sys/auth/approle", map[string]any{"type": "approle"}) // the site may have it
	w.write(w.root, "auth/approle/role/app", map[string]any{"token_policies": []string{"maker"}})
}

// aliasAtTokenStore lets the token role issuer make tokens for an entity.
func (w *theft) aliasAtTokenStore(entity, alias string) {
	w.t.Helper()
	mounts, err := w.root.Read(w.t.Context(), "sys/auth")
	must(w.t, err)
	accessor := gjson.GetBytes(mounts, "token/.accessor").String()
	w.write(w.root, "identity/entity-alias", map[string]any{"name": alias, "canonical_id": entity, "mount_accessor": accessor})
	w.write(w.root, "auth/token/roles/issuer", map[string]any{"allowed_entity_aliases": []string{alias}})
}

// approvals gives the one question that waits.
func (w *theft) approvals() gjson.Result {
	w.t.Helper()
	return gjson.Get(w.enrich(w.t, 0, "approvals", "--json"), "0")
}

// tryLogin returns nil if Vault refuses the login.
func (w *theft) tryLogin(address, path string, body map[string]any) *vault.Client {
	auth, err := w.root.WithToken("").From(address).Issue(w.t.Context(), path, body)
	if err != nil {
		return nil
	}
	return w.root.WithToken(auth.ClientToken).From(address)
}

func (w *theft) reads(c *vault.Client) bool {
	w.t.Helper()
	if c == nil {
		return false
	}
	answer, err := c.Do(w.t.Context(), http.MethodGet, "secret/data/plain", nil)
	must(w.t, err)
	return answer.Status == http.StatusOK
}

func (w *theft) wantReads(want bool, clients map[string]*vault.Client) {
	w.t.Helper()
	for name, c := range clients {
		if w.reads(c) != want {
			w.t.Errorf("%s reads a secret: %t", name, !want)
		}
	}
}

// revocationIs waits for the first event of a revocation that has one of some states.
func (w *theft) revocationIs(states ...string) (found gjson.Result) {
	w.t.Helper()
	awaitFor(w.t, patience, "the revocation is "+strings.Join(states, " or "), func() bool {
		for _, e := range w.All() {
			found = e.Ours()
			if found.Get("response.action").String() == "revoke" && slices.Contains(states, found.Get("response.state").String()) {
				return true
			}
		}
		return false
	})
	return found
}

// revocationEnds waits for the end of the revocation, which must be in a state, and returns what the incident lists as remaining.
func (w *theft) revocationEnds(state string) (remaining string) {
	w.t.Helper()
	end := w.revocationIs("proved", "partly", "failed", "held")
	if end.Get("response.state").String() != state {
		w.t.Fatalf("want %s: %s", state, end)
	}
	return gjson.Get(w.enrich(w.t, 0, "incident", "show", end.Get("incident").String(), "--json"), "remaining").Raw
}

// sleep reports whether it has slept for the whole time.
func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(d):
		return true
	}
}
