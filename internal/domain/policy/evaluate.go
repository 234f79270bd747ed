package policy

import (
	"cmp"
	"slices"
	"strings"
)

type rule struct {
	pattern
	capabilities []string
}

// pattern is the path of a rule. Rules with equal patterns add up.
type pattern struct {
	text        string // without the * at its end
	isPrefix    bool
	hasSegments bool // a + may stand for a segment
}

func newPattern(path string) pattern {
	p := pattern{hasSegments: path == "+" || strings.HasPrefix(path, "+/") || strings.Contains(path, "/+")}
	p.text, p.isPrefix = strings.CutSuffix(path, "*")
	return p
}

func (p pattern) isExact() bool { return !p.isPrefix && !p.hasSegments }

func (p pattern) matches(path string) bool {
	if !p.hasSegments {
		return path == p.text || (p.isPrefix && strings.HasPrefix(path, p.text))
	}
	wanted, given := strings.Split(p.text, "/"), strings.Split(path, "/")
	if len(given) < len(wanted) || (len(given) > len(wanted) && !p.isPrefix) {
		return false
	}
	for i, want := range wanted {
		begins := p.isPrefix && i == len(wanted)-1 && strings.HasPrefix(given[i], want)
		if want != "+" && want != given[i] && !begins {
			return false
		}
	}
	return true
}

// rank is what orders patterns that match the same path. In each field, more is more specific.
type rank struct{ exact, firstWildcard, closed, fewerWildcards int }

func (p pattern) rank() rank {
	r := rank{firstWildcard: len(p.text)}
	if p.isExact() {
		r.exact = 1
	}
	if !p.isPrefix {
		r.closed = 1
	}
	if !p.hasSegments {
		return r
	}
	r.firstWildcard = strings.Index(p.text, "+")
	for segment := range strings.SplitSeq(p.text, "/") {
		if segment == "+" {
			r.fewerWildcards--
		}
	}
	return r
}

// compareSpecificity follows Vault's priority rules for paths.
func compareSpecificity(p, q pattern) int {
	a, b := p.rank(), q.rank()
	return cmp.Or(a.exact-b.exact, a.firstWildcard-b.firstWildcard, a.closed-b.closed, a.fewerWildcards-b.fewerWildcards,
		len(p.text)-len(q.text), strings.Compare(p.text, q.text))
}

// decide returns the most specific pattern that matches a path.
func decide(policies []Policy, path string) (best pattern, found bool) {
	for _, policy := range policies {
		for _, r := range policy.rules {
			if r.matches(path) && (!found || compareSpecificity(r.pattern, best) > 0) {
				best, found = r.pattern, true
			}
		}
	}
	return best, found
}

// decideFolder is decide for the path of a list, which Vault also tries without its last slash.
func decideFolder(policies []Policy, path string) (pattern, bool) {
	with, foundWith := decide(policies, path)
	without, foundWithout := decide(policies, strings.TrimSuffix(path, "/"))
	if !foundWithout || (foundWith && with.isExact()) {
		return with, foundWith
	}
	return without, true
}

// Capabilities returns, in alphabetical order, what a token with these policies may do on a path; none: it is denied. Only the most
// specific pattern counts. A path that ends in a slash is that of a list. Rules with templates are left out: see Templated.
func Capabilities(path string, policies ...Policy) []string {
	choose := decide
	if strings.HasSuffix(path, "/") {
		choose = decideFolder
	}
	deciding, found := choose(policies, path)
	if !found {
		return nil
	}
	var all []string
	for _, policy := range policies {
		for _, r := range policy.rules {
			if r.pattern == deciding {
				all = append(all, r.capabilities...)
			}
		}
	}
	if slices.Contains(all, Deny) {
		return nil
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// Templated returns what the policy's rules with templates can give on a path, to an entity with the right name or metadata.
func (p Policy) Templated(path string) []string {
	var all []string
	for _, t := range p.templates {
		if !slices.Contains(t.capabilities, Deny) && t.anyEntity.MatchString(path) {
			all = append(all, t.capabilities...)
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}
