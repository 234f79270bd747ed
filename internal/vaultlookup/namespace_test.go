package vaultlookup

import (
	"context"
	"slices"
	"testing"

	"custom-vault/internal/domain/identity"
	"custom-vault/internal/vault/vaultcluster"
	"custom-vault/test/testbed"
	"custom-vault/test/vaultfake"
)

const (
	teamToken  = "AbCdEfGhIjKlMnOpQrStUv01.n5p4c1"
	teamEntity = "5dd5a849-0000-4208-09f4-a3073f793b3e"
)

// spaces is a Vault with two teams. The second one has a namespace of its own in it.
func spaces(t *testing.T) *vaultfake.Server {
	t.Helper()
	fake := start(t)
	fake.Namespace("n5p4c1", "team1/")
	fake.Namespace("n5p4c2", "team2/")
	fake.Namespace("n5p4c3", "team2/dev/")
	return fake
}

func inSpaces(t *testing.T, fake *vaultfake.Server, names ...string) *Resolver {
	t.Helper()
	nodes := vaultcluster.Options{Namespaces: names}
	nodes.Nodes = append(nodes.Nodes, testbed.Client(t, fake))
	cluster := vaultcluster.New(nodes)
	t.Cleanup(cluster.Close)
	return resolver(t, func(o *Options) { o.Vault, o.Namespaces = cluster, names })
}

func TestATokenOfANamespaceIsLookedUpWithItsEntity(t *testing.T) {
	t.Parallel()
	fake := spaces(t)
	fake.Token(teamToken, map[string]any{"display_name": "userpass-noor", "entity_id": teamEntity, "namespace_path": "team1/"})
	fake.Entity(teamEntity, map[string]any{"name": "noor", "namespace": "team1/"})
	id := inSpaces(t, fake, "team1/", "team2/").Resolve(context.Background(), read(teamToken, teamEntity))
	if id.Confidence != identity.Confirmed || id.Why != identity.ReasonNone || id.Token.Namespace != "team1/" || id.Entity == nil || !id.Entity.Confirmed || id.Entity.Name != "noor" {
		t.Errorf("%+v, entity %+v", id, id.Entity)
	}
}

// Where nobody may look, nothing is known: the entity is not gone.
func TestAnEntityOfANamespaceThatIsNotConfiguredIsNotGone(t *testing.T) {
	t.Parallel()
	fake := spaces(t)
	fake.Entity(teamEntity, map[string]any{"name": "noor", "namespace": "team1/"})
	a := read("", teamEntity)
	a.Record.Namespace = "team1/"
	for _, c := range []struct {
		about      string
		namespaces []string
		why        identity.Reason
		name       string
	}{
		{"none", nil, identity.ReasonNamespace, ""},
		{"another one", []string{"team2/"}, identity.ReasonNamespace, ""},
		{"the right one", []string{"team2/", "team1/"}, identity.ReasonNoAccessor, "noor"},
	} {
		id := inSpaces(t, fake, c.namespaces...).Resolve(context.Background(), a)
		if id.Why != c.why || id.Entity == nil || id.Entity.Gone || id.Entity.Name != c.name {
			t.Errorf("%s: %+v, entity %+v", c.about, id, id.Entity)
		}
	}
}

func TestAnEntityIsSoughtWhereItMayBe(t *testing.T) {
	t.Parallel()
	r := resolver(t, func(o *Options) { o.Namespaces = []string{"team1/", "team2/", "team2/dev/"} })
	for namespace, want := range map[string][]string{
		"":               {"", "team1/", "team2/", "team2/dev/"},
		"team1/":         {"team1/", "", "team2/", "team2/dev/"},
		"team2/dev/":     {"team2/dev/", "team2/", "", "team1/"},
		"team2/dev/new/": {"team2/dev/", "team2/", "", "team1/"},
		"team3/":         {"", "team1/", "team2/", "team2/dev/"},
	} {
		if got := r.places(namespace); !slices.Equal(got, want) {
			t.Errorf("%q: %q, want %q", namespace, got, want)
		}
	}
}
