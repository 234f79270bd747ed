package scan

import (
	"cmp"
	"hash/maphash"
	"slices"
	"strings"

	"custom-vault/internal/domain/alert"
)

// A log does not have the text of a policy. It says which policies a token holds and which of them granted a request, so
// a policy allows at least what its busiest holder has read by it. What all holders have read together proves nothing:
// a template gives each of them other paths.
const (
	leastJudged = 20 // requests of an identity before anything is said of its use
	leastAllows = 20 // secrets that make a policy wide
	farWider    = 10 // times what the identity has read

	maxHeld  = 16        // policies of an identity
	maxReads = 2_000_000 // of one secret by one identity and policy
)

// holding is what an identity did with one of its policies.
type holding struct {
	policy  string
	granted bool
	secrets int
}

type read struct {
	subject, policy, namespace, path string
}

type rights struct {
	seed  maphash.Seed
	reads map[uint64]struct{}
}

func newRights() rights { return rights{maphash.MakeSeed(), make(map[uint64]struct{})} }

func (g *rights) add(a *actor, r *alert.Record) {
	if len(r.Auth.GrantingPolicies) == 0 {
		return
	}
	a.judged++
	for _, policy := range r.Auth.Policies {
		i := slices.IndexFunc(a.held, func(h holding) bool { return h.policy == policy })
		if i < 0 {
			if policy == "default" || policy == "root" || len(a.held) == maxHeld {
				continue
			}
			i, a.held = len(a.held), append(a.held, holding{policy: policy})
		}
		if !slices.Contains(r.Auth.GrantingPolicies, policy) {
			continue
		}
		a.held[i].granted = true
		if r.MountType != "kv" || r.Operation != "read" || len(g.reads) == maxReads || strings.HasPrefix(r.Path, r.MountPoint+"metadata/") {
			continue
		}
		before := len(g.reads)
		g.reads[maphash.Comparable(g.seed, read{a.Subject, policy, r.Namespace, r.Path})] = struct{}{}
		a.held[i].secrets += len(g.reads) - before
	}
}

// wide lists the widest rights; shown is false where the log cannot tell.
func (g *rights) wide(actors map[string]*actor) (wide []Right, shown bool) {
	wide = []Right{}
	if len(g.reads) == maxReads {
		return wide, false
	}
	allows := make(map[string]int)
	for _, a := range actors {
		shown = shown || a.judged > 0
		for _, h := range a.held {
			allows[h.policy] = max(allows[h.policy], h.secrets)
		}
	}
	for _, a := range actors {
		for _, h := range a.held {
			switch most := allows[h.policy]; {
			case a.judged < leastJudged:
			case most >= leastAllows && most >= farWider*h.secrets:
				wide = append(wide, Right{a.Name, a.Subject, h.policy, h.secrets, most})
			case !h.granted:
				wide = append(wide, Right{a.Name, a.Subject, h.policy, 0, 0})
			}
		}
	}
	slices.SortFunc(wide, func(a, b Right) int {
		return cmp.Or(b.Allows-a.Allows, a.Used-b.Used, strings.Compare(a.Policy, b.Policy), strings.Compare(a.Subject, b.Subject))
	})
	return wide[:min(len(wide), maxListed)], shown
}
