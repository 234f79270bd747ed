package lineage_test

import (
	"fmt"
	"maps"
	"net/netip"
	"strings"
	"testing"
	"time"

	"custom-vault/internal/domain/lineage"
)

// Addresses. Each of the first three is in a declared network of its own.
const (
	office    = "10.40.0.7"
	pod       = "10.20.0.1"
	jumpHost  = "10.50.0.9"
	otherPod  = "10.20.9.2"
	outside   = "198.18.0.1"
	elsewhere = "198.19.0.1"
)

var evidence = time.Date(2026, 12, 1, 12, 0, 0, 0, time.UTC)

// story builds a graph. Its clock starts ten minutes before the evidence, and each step takes a second.
type story struct {
	lineage.Graph
	now time.Time
}

func newStory() *story { return &story{now: evidence.Add(-10 * time.Minute)} }

func (s *story) at(beforeEvidence time.Duration) { s.now = evidence.Add(-beforeEvidence) }

func (s *story) use(credential, address string) {
	s.now = s.now.Add(time.Second)
	s.AddUses(lineage.Use{Cluster: "prod", Credential: credential, Address: address, At: s.now})
}

// makes has a credential make another. The kind of the child is the prefix of its id.
func (s *story) makes(parent, address, child string, details ...func(*lineage.Detail)) {
	s.use(parent, address)
	e := lineage.Edge{Cluster: "prod", Parent: parent, Child: child, Kind: lineage.Token, Address: address, At: s.now}
	if kind, _, prefixed := strings.Cut(child, ":"); prefixed {
		e.Kind = lineage.Kind(kind)
	}
	e.Bond = lineage.BondOrphan
	for _, set := range details {
		set(&e.Detail)
	}
	s.Add(e)
}

func child(d *lineage.Detail)    { d.Bond = lineage.BondChild }
func narrowed(d *lineage.Detail) { d.Narrowed = true }
func created(d *lineage.Detail)  { d.Created = true }
func root(d *lineage.Detail)     { d.ByRoot = true }

func declared(address netip.Addr) string {
	if bytes := address.As4(); bytes[0] == 10 {
		return fmt.Sprint("net-", bytes[1])
	}
	return ""
}

// suspicion is that a token has read a decoy from an address.
func (s *story) suspicion(token, address string) lineage.Suspicion {
	s.now = evidence.Add(-time.Second)
	s.use(token, address)
	return lineage.Suspicion{
		Cluster: "prod", Token: []string{token}, Address: address, At: evidence, Certain: true, Networks: lineage.Networks{Name: declared},
	}
}

type standings map[string]lineage.Standing

func (s *story) want(t *testing.T, suspicion lineage.Suspicion, want standings) lineage.Part {
	t.Helper()
	part, err := lineage.Trace(t.Context(), &s.Graph, suspicion)
	got := make(standings)
	for _, m := range part.Members {
		got[m.Child] = m.Standing
	}
	if err != nil || !maps.Equal(got, want) {
		t.Errorf("got %v, want %v (0 owned, 1 doubtful, 2 presumed, 3 the attacker's, 4 stolen): %v", got, want, err)
	}
	return part
}
