package health

import (
	"cmp"
	"slices"

	"custom-vault/internal/domain/catalog"
)

// Chain is a fault, and what follows from it.
type Chain struct {
	Fault
	Follows []Chain `json:"follows,omitempty"`
}

// Chains puts each fault below the nearest of its causes that is there. The gravest chain comes first, and among equals
// a cause before a fault that stands alone.
func Chains(faults []Fault) []Chain {
	known := catalog.Causes()
	var below func(cause int) []Chain
	of := make([]int, len(faults)) // the cause of each fault; -1: there is none
	for i := range faults {
		of[i] = nearest(known, faults, i)
	}
	below = func(cause int) []Chain {
		var chains []Chain
		for i, fault := range faults {
			if of[i] == cause {
				chains = append(chains, Chain{fault, below(i)})
			}
		}
		return chains
	}
	chains := below(-1)
	slices.SortStableFunc(chains, func(a, b Chain) int {
		return cmp.Or(cmp.Compare(a.gravest(), b.gravest()), cmp.Compare(min(len(b.Follows), 1), min(len(a.Follows), 1)),
			cmp.Compare(rank(a.Code), rank(b.Code)), cmp.Compare(a.Of, b.Of))
	})
	return chains
}

// gravest is the place in Severities of the gravest fault in the chain.
func (c Chain) gravest() int {
	at := slices.Index(catalog.Severities(), c.Severity)
	for _, below := range c.Follows {
		at = min(at, below.gravest())
	}
	return at
}

func rank(code catalog.Code) int {
	return slices.IndexFunc(catalog.Faults(), func(kind catalog.Fault) bool { return kind.Code == code })
}

// nearest finds the fault that another one follows from, over causes that are not there themselves, too.
func nearest(known map[catalog.Code][]catalog.Code, faults []Fault, of int) int {
	seen := map[catalog.Code]bool{faults[of].Code: true}
	for next := known[faults[of].Code]; len(next) > 0; {
		var further []catalog.Code
		for _, code := range next {
			if seen[code] {
				continue
			}
			seen[code] = true
			if at := slices.IndexFunc(faults, func(f Fault) bool { return f.Code == code && catalog.Related(f.Of, faults[of].Of) }); at >= 0 {
				return at
			}
			if code != catalog.ManagerOldSettings { // any change leads to it, and explains nothing that follows from it
				further = append(further, known[code]...)
			}
		}
		next = further
	}
	return -1
}
