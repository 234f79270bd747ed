package login

import (
	"cmp"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"log"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/go-jose/go-jose/v4"

	"custom-vault/internal/config"
	"custom-vault/test/golden"
)

func TestOnlyAnIDTokenOfThisLoginIsBelieved(t *testing.T) {
	t.Parallel()
	good, _ := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	other, _ := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	type claims = map[string]any
	for name, c := range map[string]struct {
		claims  claims
		key     *ecdsa.PrivateKey
		state   string
		noTrust bool
		groups  []string // nil: it is refused
	}{
		"good":               {groups: []string{"a", "b"}},
		"a single group":     {claims: claims{"roles": "a"}, groups: []string{"a"}},
		"another party":      {claims: claims{"azp": "x"}},
		"two audiences":      {claims: claims{"aud": []string{"console", "x"}}},
		"our party":          {claims: claims{"aud": []string{"console", "x"}, "azp": "console"}, groups: []string{"a", "b"}},
		"UserInfo":           {claims: claims{"roles": nil}, groups: []string{"u"}},
		"another's UserInfo": {claims: claims{"roles": nil, "sub": "t"}, groups: []string{}},
		"another state":      {state: "x"},
		"another nonce":      {claims: claims{"nonce": "x"}},
		"another client":     {claims: claims{"aud": "x"}},
		"another issuer":     {claims: claims{"iss": "https://x"}},
		"expired":            {claims: claims{"exp": time.Now().Add(-time.Hour).Unix()}},
		"no subject":         {claims: claims{"sub": ""}},
		"another key":        {key: other},
		"an unknown CA":      {noTrust: true},
		"a hidden subject":   {claims: claims{"sub": "ann\x00"}},
	} {
		var asked url.Values
		server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			base := "https://" + r.Host
			said := claims{
				"iss": base, "aud": "console", "sub": "s", "exp": time.Now().Add(time.Hour).Unix(), "nonce": asked.Get("nonce"),
				"email": "ann@example.com", "roles": []string{"a", "b"},
			}
			maps.Copy(said, c.claims)
			payload, _ := json.Marshal(said)
			signer, _ := jose.NewSigner(jose.SigningKey{Algorithm: jose.ES256, Key: cmp.Or(c.key, good)}, nil)
			signed, _ := signer.Sign(payload)
			token, _ := signed.CompactSerialize()
			w.Header().Set("Content-Type", "application/json")
			json.NewEncoder(w).Encode(claims{ // one answer for discovery, the keys and the token
				"issuer": base, "authorization_endpoint": base, "token_endpoint": base, "jwks_uri": base,
				"id_token_signing_alg_values_supported": []string{"ES256"}, "keys": []jose.JSONWebKey{{Key: good.Public()}},
				"userinfo_endpoint": base, "sub": "s", "roles": []string{"u"},
				"access_token": "a", "id_token": token,
			})
		}))
		server.Config.ErrorLog = log.New(io.Discard, "", 0)
		server.StartTLS()
		ca := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})
		if c.noTrust {
			ca = nil
		}
		p := NewProvider(config.OIDC{Issuer: server.URL, ClientID: "console", GroupsClaim: "roles"}, "https://console.example.com/back", ca)
		location, attempt, _ := p.Begin(t.Context(), true)
		to, _ := url.Parse(location)
		asked = to.Query()
		if !c.noTrust && (asked.Get("max_age") != "0" || p.Check(t.Context()) != nil) {
			t.Errorf("%s: %s", name, location)
		}
		slashed := NewProvider(config.OIDC{Issuer: server.URL + "/"}, "", ca)
		if err := slashed.Check(t.Context()); !c.noTrust && !strings.Contains(fmt.Sprint(err), server.URL+"/") { // case 84
			t.Errorf("an issuer with a slash: %v", err)
		}
		account, err := p.Finish(t.Context(), attempt, url.Values{"code": {"c"}, "state": {cmp.Or(c.state, asked.Get("state"))}})
		if c.groups == nil && !errors.Is(err, ErrProvider) || c.groups != nil && (err != nil || !slices.Equal(account.Groups, c.groups)) {
			t.Errorf("%s: %+v, %v", name, account, err)
		}
		server.Close()
	}
}

func TestNobodyPushesOthersOutOfATable(t *testing.T) {
	t.Parallel()
	var rows table[int]
	until := time.Now().Add(time.Hour)
	rows.put("hers", "ann", 1, until)
	for i := range 2 * maxRows {
		rows.put(fmt.Sprint(i), "mallory", i, until)
	}
	_, hers := rows.get("hers")
	if _, last := rows.get(fmt.Sprint(2*maxRows - 1)); !hers || !last || len(rows.rows) != maxOwned+1 {
		t.Errorf("hers: %t; his last: %t; %d rows", hers, last, len(rows.rows))
	}
	for i := range maxRows {
		rows.put(fmt.Sprint("crowd", i), fmt.Sprint(i), i, until)
	}
	if len(rows.rows) != maxRows {
		t.Errorf("%d rows", len(rows.rows))
	}
}

// Case 75.
func TestGroupsAreFoundOrExplained(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		token, claim string
		isOnCall     bool
	}{
		{`{"_claim_names": {"groups": "src1"}}`, "groups", false},
		{`{"realm_access": {"roles": ["on-call"]}}`, "realm_access.roles", true},
		{`{"realm_access": {"roles": ["on-call"]}}`, "/realm_access/roles", true},
		{`{"https://a.example/groups": "on-call"}`, "https://a.example/groups", true},
		{`{"groups": ["/on-call"]}`, "groups", false},
		{`{"groups": [{"id": "1", "name": "on-call"}]}`, "groups", false},
		{`{"a": 1}`, "a.groups", false},
	} {
		var all claims
		if err := json.Unmarshal([]byte(c.token), &all); err != nil {
			t.Fatal(err)
		}
		got := groupsIn(all, c.claim, "the ID token")
		golden.Check(t, c.claim+" in "+c.token, got.about)
		if slices.Contains(got.names, "on-call") != c.isOnCall {
			t.Errorf("%s in %s: %+v", c.claim, c.token, got)
		}
	}
}
