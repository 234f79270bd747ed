package alert

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
)

// A client writes what he likes into X-Forwarded-For, and the load balancer's word stands behind it. Nothing that he
// writes may push that out.
func TestTheEndOfXForwardedForIsAlwaysRead(t *testing.T) {
	t.Parallel()
	many := strings.TrimSuffix(strings.Repeat("192.0.2.1, ", 500), ", ")
	for name, c := range map[string]struct {
		header any
		want   []string
	}{
		"one":            {[]string{"203.0.113.9"}, []string{"203.0.113.9"}},
		"several":        {[]string{"198.51.100.4, 203.0.113.9"}, []string{"198.51.100.4", "203.0.113.9"}},
		"several lines":  {[]string{"198.51.100.4", "203.0.113.9,10.0.0.6"}, []string{"198.51.100.4", "203.0.113.9", "10.0.0.6"}},
		"a text":         {"198.51.100.4,203.0.113.9", []string{"198.51.100.4", "203.0.113.9"}},
		"nothing":        {[]string{"", " , "}, nil},
		"another thing":  {map[string]string{"a": "b"}, nil},
		"none":           {nil, nil},
		"very many":      {[]string{many + ", 203.0.113.9"}, append(slices.Repeat([]string{"192.0.2.1"}, maxHops-1), "203.0.113.9")},
		"many lines":     {append(slices.Repeat([]string{"192.0.2.1"}, 900), "203.0.113.9"), append(slices.Repeat([]string{"192.0.2.1"}, maxHops-1), "203.0.113.9")},
		"one that is 1M": {[]string{strings.Repeat("x", 1<<20) + ", 203.0.113.9"}, []string{"203.0.113.9"}},
	} {
		header, err := json.Marshal(c.header)
		if err != nil {
			t.Fatal(err)
		}
		r := asAlert(t, fmt.Sprintf(`{"request":{"headers":{"x-forwarded-for":%s},"remote_address":"10.0.0.5"},"type":"request"}`, header)).Record
		if !slices.Equal(r.ForwardedFor, c.want) || r.From() != "10.0.0.5" {
			t.Errorf("%s: %q from %s, want %q", name, r.ForwardedFor, r.From(), c.want)
		}
	}
}

func TestMetadataOfAnyKindIsKept(t *testing.T) {
	t.Parallel()
	r := asAlert(t, `{"auth":{"accessor":"a","metadata":{"role":"agents","act":{"sub": "agent7"},"scopes":["a", "b"],"level":3,"ok":true,"none":null}},"type":"request"}`).Record
	for key, want := range map[string]string{
		"role": "agents", "act": `json:{"sub":"agent7"}`, "scopes": `json:["a","b"]`, "level": "3", "ok": "true", "none": "",
	} {
		if got := r.Auth.Metadata[key]; got != want {
			t.Errorf("%s: %q, want %q", key, got, want)
		}
	}
}

// In the form that others saw on Vault Enterprise 2.2.1.
const jwtRecord = `{"auth":{"client_token":"hmac-sha256:aa","display_name":"JWT Token with Unique Identifier: A055","entity_id":"e-noor","metadata":{` +
	`"actor_entity_id":"e-agent","actor_entity_name":"finance-agent","jwt_issuer":"https://idp.example","jwt_unique_id":"A055"},"policies":["default"],"token_type":"ent"},` +
	`"request":{"client_token":"hmac-sha256:bb","operation":"read","path":"secret/data/x"},"type":"request"}`

func TestACallerWithAJWTIsSomebody(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		old, by string
		want    Acting
	}{
		"as seen":                        {"", "", ActingJWT},
		"without policies":               {`"policies":["default"],`, "", ActingJWT},
		"of another type":                {`"token_type":"ent"`, `"token_type":"default"`, ActingJWT},
		"without metadata":               {`"metadata":{`, `"other":{`, ActingJWT},
		"a batch token that imitates it": {`"token_type":"ent"`, `"token_type":"batch"`, ActingToken},
		"a token that imitates it":       {`"auth":{`, `"auth":{"accessor":"abc",`, ActingToken},
	} {
		if got := asAlert(t, strings.Replace(jwtRecord, c.old, c.by, 1)).Record.Actor(); got.Acting != c.want || got.EntityID != "e-noor" {
			t.Errorf("%s: %+v", name, got)
		}
	}
}
