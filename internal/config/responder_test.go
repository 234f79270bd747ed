package config

import (
	"testing"

	"custom-vault/test/golden"
)

// A token that can lock everybody out is sent to the Vault that it is for, and to no other.
func TestEachVaultHasItsOwnTokenToRevokeWith(t *testing.T) {
	t.Parallel()
	cluster := func(name, more string) string {
		return `{name: ` + name + `, ca_file: /ca, nodes: [{name: n, address: "https://` + name + `:8200"}]` + more + `}`
	}
	for name, c := range map[string]struct {
		clusters, file string
		wrong          bool
	}{
		"one cluster":             {cluster("a", ", token_file: /t"), responderToken, false},
		"its own":                 {cluster("a", ", token_file: /t, responder_token_file: /r"), "/r", false},
		"nobody can be looked up": {cluster("a", ""), "", false},
		"two clusters":            {cluster("a", ", token_file: /t") + ", " + cluster("b", ", token_file: /t"), "", false},
		"one for two": {
			cluster("a", ", token_file: /t, responder_token_file: /r") + ", " + cluster("b", ", token_file: /t, responder_token_file: /r"), "", true,
		},
		"no token to look with": {cluster("a", ", responder_token_file: /r"), "", true},
		"not absolute":          {cluster("a", ", token_file: /t, responder_token_file: r"), "", true},
	} {
		cfg, err := Parse([]byte("clusters: [" + c.clusters + "]"))
		switch {
		case c.wrong:
			golden.CheckError(t, name, err)
		case err != nil:
			t.Errorf("%s: %v", name, err)
		case cfg.ResponderToken(cfg.Clusters[0]) != c.file:
			t.Errorf("%s: %q", name, cfg.ResponderToken(cfg.Clusters[0]))
		}
	}
}
