package identity

import (
	"strings"
	"testing"
	"time"

	"custom-vault/test/golden"
)

func TestAnIdentityForAPersonBeginsWithItsPowers(t *testing.T) {
	t.Parallel()
	who := Identity{
		V: Version, Rung: RungAccessor, Confidence: Confirmed, At: time.Unix(1795500000, 0), Accessor: "abc",
		Token: Token{
			Type: "service", DisplayName: "token-x\x1b[31m", Path: "auth/token/create", TTL: 5400, ExplicitMaxTTL: 86400,
			Period: 3600, Renewable: true, UsesLeft: 2, BoundCIDRs: []string{"10.0.0.0/8"}, State: StateLive,
			Metadata: map[string]string{"owner": `alice", "powers"="none`},
		},
		Entity:   &Entity{ID: "e-1", Aliases: []Alias{{Name: "bob", Mount: "auth/userpass/", MountType: "userpass"}}, InheritedGroups: []Group{{ID: "g-1"}}},
		Policies: Policies{All: []string{"default"}},
		Reach:    &Reach{Powers: []string{"can seal"}},
	}
	var out strings.Builder
	if err := who.Describe().Write(&out); err != nil {
		t.Fatal(err)
	}
	golden.Check(t, "", out.String())
	if lines := strings.Split(out.String(), "\n"); !strings.HasSuffix(lines[0], " can seal") || !strings.HasSuffix(lines[1], " bob") {
		t.Errorf("it begins %q", lines[:2])
	}
	for _, want := range []string{`"owner"="alice\", \"powers\"=\"none"` + "\n", `token-x\x1b[31m`} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("no %q in\n%s", want, out.String())
		}
	}
	if strings.Contains(out.String(), "\x1b") {
		t.Error("an escape sequence reaches the terminal")
	}
}

func TestPowersThatAreNotKnownAreNotNone(t *testing.T) {
	t.Parallel()
	golden.Check(t, "unknown", powersText(Identity{}))
	golden.Check(t, "none", powersText(Identity{Reach: &Reach{}}))
}
