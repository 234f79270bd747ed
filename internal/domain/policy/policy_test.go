package policy

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

func mustParse(t *testing.T, text string) Policy {
	t.Helper()
	p, err := Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// lab/vault/policycheck compares random policies with a real Vault.
func TestTheMostSpecificPatternDecides(t *testing.T) {
	t.Parallel()
	for rules, want := range map[string]string{
		"kv/data/*=read kv/data/a/*=update":    "update",
		"kv/data/*=deny kv/data/a/x=read":      "read",
		"kv/data/*=deny kv/data/+/x=read":      "read",
		"kv/data/*=deny kv/+/a/*=read":         "",
		"kv/data/+/x=read kv/data/a/*=update":  "update",
		"kv/data/a/*=read /kv/data/a/*=create": "create read",
		"kv/data/a/*=read kv/data/a/*=deny":    "",
		"kv/data/a/x*=read kv/*/x=update":      "read",
		"KV/*=read kv/+=read":                  "",
	} {
		var policies []Policy
		for rule := range strings.FieldsSeq(rules) {
			path, capability, _ := strings.Cut(rule, "=")
			policies = append(policies, mustParse(t, fmt.Sprintf("path %q { capabilities = [%q] }", path, capability)))
		}
		if got := strings.Join(Capabilities("kv/data/a/x", policies...), " "); got != want {
			t.Errorf("%s: got %q, want %q", rules, got, want)
		}
	}
}

func TestATemplateMayAllowAPathButNeverDecidesIt(t *testing.T) {
	t.Parallel()
	p := mustParse(t, `path "kv/+/users/{{identity.entity.name}}/*" { capabilities = ["read"] }`)
	own, other := "kv/data/users/ann/key", "kv/data/teams/ann/key"
	if len(Capabilities(own, p)) != 0 || len(p.Templated(own)) != 1 || len(p.Templated(other)) != 0 {
		t.Errorf("got %v, %v and %v", Capabilities(own, p), p.Templated(own), p.Templated(other))
	}
}

func TestMalformedPoliciesAreErrors(t *testing.T) {
	t.Parallel()
	for _, text := range []string{`path "a" {`, `path { capabilities = 1 }`, `path "a" { capabilities = {a=1} }`, `path "\777" {}`,
		strings.Repeat("#", MaxText+1)} {
		if _, err := Parse(text); err == nil {
			t.Errorf("%.40q was accepted", text)
		}
	}
}

func FuzzParse(f *testing.F) {
	f.Add(`path "secret/+/db*" { capabilities = ["read"] } path "secret/a/*" { policy = "deny" }`, "secret/a/db")
	f.Add(`{"path":{"kv/{{identity.entity.name}}/*":{"capabilities":["update"]}}}`, "kv/bob/")
	f.Fuzz(func(t *testing.T, text, path string) {
		p, err := Parse(text)
		if err != nil {
			return
		}
		once, twice := Capabilities(path, p), Capabilities(path, p, p)
		if !slices.Equal(once, twice) || slices.Contains(once, Deny) || slices.Contains(p.Templated(path), Deny) {
			t.Errorf("the policy gives %v, and twice %v", once, twice)
		}
	})
}
