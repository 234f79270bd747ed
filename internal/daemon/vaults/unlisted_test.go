package vaults

import (
	"strings"
	"testing"

	"custom-vault/internal/vault/vaultclient"
)

func TestWhichNodesTheConfigurationLacks(t *testing.T) {
	t.Parallel()
	leads, sealed := vaultclient.Leader{HAEnabled: true, IsSelf: true}, vaultclient.Leader{}
	follows := func(address string) vaultclient.Leader { return vaultclient.Leader{HAEnabled: true, Address: address} }
	for name, c := range map[string]struct {
		a, b                 vaultclient.Leader
		listed, before, want string
	}{
		"none":                           {leads, follows("a"), "a b", "", ""},
		"none, under other names":        {leads, follows("x"), "x y", "", ""},
		"a standby":                      {leads, follows("a"), "a/ b c", "", "unlisted node 1 at c"},
		"one, under other names":         {leads, follows("x"), "x y z", "", "unlisted node 1"},
		"the leader, without a token":    {follows("c"), follows("c"), "", "", "unlisted node 1 at c"},
		"a standby names a dead leader":  {sealed, follows("x"), "", "", ""},
		"an election":                    {follows(""), follows("a"), "", "", ""},
		"sealed nodes change nothing":    {sealed, sealed, "", "a b c", "unlisted node 1 at c"},
		"nor does a list that lacks one": {sealed, leads, "b c", "a b c", "unlisted node 1 at c"},
		"it has left the cluster":        {leads, follows("a"), "a b", "a b c", ""},
		"somebody has configured it":     {sealed, sealed, "", "a b", ""},
	} {
		s := survey{configured: []string{"a", "b"}, leaders: []vaultclient.Leader{c.a, c.b}, listed: strings.Fields(c.listed)}
		if got := strings.Join(s.surplus(s.members(strings.Fields(c.before))), "; "); got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}
