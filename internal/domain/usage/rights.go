package usage

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/domain/policy"
)

// Bounds on the evaluation of policies.
const (
	MaxPolicies  = 1000
	MaxEvaluated = 200 // secrets of a folder
	MaxHolders   = 500 // of one policy
)

// PolicyTexts gives the policies of the root namespace: at least those with the names, and all others if it can list them.
type PolicyTexts func(ctx context.Context, names []string) Policies

// Policies are the policies that could be read. A name that is in neither field does not exist.
type Policies struct {
	Parsed map[string]policy.Policy
	Unread []string // which may exist
	Listed bool     // all policies were listed, not only the named ones
}

// Rights says who could use the secrets of a report.
type Rights struct {
	// Evaluated are the request paths for which policy texts were evaluated. It is empty if there were no texts.
	Evaluated []string `json:"evaluated"`
	// AllPolicies says that policies which no token has shown were evaluated, too.
	AllPolicies bool     `json:"all_policies"`
	Unread      []string `json:"unread_policies"`
	Policies    []Grant  `json:"policies"`
}

// GrantBasis says how it is known that a policy gives access.
type GrantBasis string

// The bases.
const (
	ByText     GrantBasis = "text"     // its present text allows the path
	ByTemplate GrantBasis = "template" // it allows the path to an entity with the right name or metadata
	ByLog      GrantBasis = "log"      // its text is not known, and the log shows that it has allowed a request
)

// Grant is a policy that gives access.
type Grant struct {
	Policy       string     `json:"policy"`
	Basis        GrantBasis `json:"basis"`
	Capabilities []string   `json:"capabilities"`
	Holders      []Holder   `json:"holders"`                // the latest first
	MoreHolders  bool       `json:"more_holders,omitempty"` // than MaxHolders
}

// Holder is an identity whose token had a policy.
type Holder struct {
	Subject string    `json:"subject"`
	Name    string    `json:"name"`
	Last    time.Time `json:"last"`
	// Overridden says that another policy of its last token takes all of this access away.
	Overridden bool `json:"overridden,omitempty"`
}

func findRights(ctx context.Context, from Source, cluster string, requests []string, rows []Row, texts PolicyTexts) (Rights, error) {
	names, inNamespaces, err := heldPolicies(ctx, from, cluster)
	if err != nil {
		return Rights{}, err
	}
	rights := Rights{Evaluated: []string{}, Unread: []string{}, Policies: []Grant{}}
	grants := make(map[string]Grant)
	var known Policies
	if texts != nil && len(requests) > 0 {
		known = texts(ctx, slices.DeleteFunc(slices.Clone(names), func(name string) bool { return name == policy.Root }))
		rights.AllPolicies = known.Listed
		rights.Unread = slices.Concat(rights.Unread, known.Unread, inNamespaces)
	}
	if len(known.Parsed) > 0 {
		rights.Evaluated = firstOf(requests, MaxEvaluated)
	}
	for _, name := range grantingPolicies(rows) {
		if len(known.Parsed) == 0 || slices.Contains(known.Unread, name) {
			grants[name] = Grant{Policy: name, Basis: ByLog, Capabilities: []string{}}
		}
	}
	for name, parsed := range known.Parsed {
		if grant, ok := evaluate(name, parsed, rights.Evaluated); ok {
			grants[name] = grant
		}
	}
	if slices.Contains(names, policy.Root) {
		grants[policy.Root] = Grant{Policy: policy.Root, Basis: ByText, Capabilities: []string{policy.Root}}
	}
	for _, name := range slices.Sorted(maps.Keys(grants)) {
		grant := grants[name]
		holders, err := from.UsageHolders(ctx, cluster, name, MaxHolders+1)
		if err != nil {
			return Rights{}, err
		}
		grant.setHolders(holders, known, rights.Evaluated)
		rights.Policies = append(rights.Policies, grant)
	}
	return rights, nil
}

// heldPolicies returns the policies that tokens have shown, in the root namespace and in others. It reads one row of each.
func heldPolicies(ctx context.Context, from Source, cluster string) (inRoot, inNamespaces []string, err error) {
	paths := WithPrefix("")
	for range MaxPolicies {
		rows, err := from.UsageRows(ctx, cluster, KindPolicy, paths, 1)
		if err != nil || len(rows) == 0 {
			return inRoot, inNamespaces, err
		}
		if row := rows[0]; row.Request == "" {
			inRoot = append(inRoot, row.Path)
		} else {
			inNamespaces = append(inNamespaces, row.Path)
		}
		paths = paths.After(rows[0].Path)
	}
	return inRoot, inNamespaces, nil
}

func grantingPolicies(rows []Row) []string {
	var names []string
	for i := range rows {
		names = append(names, rows[i].Policies...)
	}
	slices.Sort(names)
	return firstOf(slices.Compact(names), MaxPolicies)
}

// evaluate finds what a policy by itself allows on any of the paths.
func evaluate(name string, parsed policy.Policy, requests []string) (Grant, bool) {
	var certain, possible []string
	for _, request := range requests {
		certain = append(certain, policy.Capabilities(request, parsed)...)
		possible = append(possible, parsed.Templated(request)...)
	}
	grant := Grant{Policy: name, Basis: ByText, Capabilities: slices.Concat(certain, possible)}
	if !slices.ContainsFunc(certain, touchesValue) {
		grant.Basis = ByTemplate
	}
	slices.Sort(grant.Capabilities)
	grant.Capabilities = slices.Compact(grant.Capabilities)
	return grant, slices.ContainsFunc(grant.Capabilities, touchesValue)
}

func touchesValue(capability string) bool {
	return slices.Contains([]string{"read", "create", "update", "patch", "delete"}, capability)
}

func (g *Grant) setHolders(rows []Row, known Policies, requests []string) {
	g.MoreHolders = len(rows) > MaxHolders
	g.Holders = []Holder{}
	overridden := make(map[string]bool) // by set of policies
	for _, row := range firstOf(rows, MaxHolders) {
		set := strings.Join(row.Policies, "\x00")
		if _, done := overridden[set]; !done {
			overridden[set] = g.Basis == ByText && g.Policy != policy.Root && deniesAll(row.Policies, known, requests)
		}
		g.Holders = append(g.Holders, Holder{Subject: row.Subject, Name: row.Name, Last: row.Last, Overridden: overridden[set]})
	}
	slices.SortFunc(g.Holders, func(a, b Holder) int { return cmp.Or(b.Last.Compare(a.Last), strings.Compare(a.Subject, b.Subject)) })
}

// deniesAll reports whether a token with some policies surely has no access at any of the paths.
func deniesAll(names []string, known Policies, requests []string) bool {
	var together []policy.Policy
	for _, name := range names {
		if slices.Contains(known.Unread, name) {
			return false
		}
		together = append(together, known.Parsed[name])
	}
	return !slices.ContainsFunc(requests, func(request string) bool {
		templated := slices.ContainsFunc(together, func(p policy.Policy) bool { return len(p.Templated(request)) > 0 })
		return templated || slices.ContainsFunc(policy.Capabilities(request, together...), touchesValue)
	})
}
