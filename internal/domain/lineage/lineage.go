// Package lineage is the credential graph: which credential produced which, as Vault's own records prove it.
//
//	password, secret id, other login ─▶ token ─▶ child, orphan, batch or wrapping token
//	                                      └────▶ lease, certificate, identity token, secret id, password, role, setting
//
// Read turns an audit record into edges and uses. Trace finds the compromised part of the graph. An edge never comes from an
// address or a name. Addresses only tell apart what the owner and the attacker have made with the same stolen credential.
//
// The package never touches the world: it reads the graph through a Source.
package lineage

import (
	"context"
	"slices"
	"strings"
	"time"
)

// Kind is what sort of credential a node is. The values are stored.
type Kind string

// The kinds of credentials.
const (
	Token         Kind = "token" // a service token; its id is its accessor, as the audit log has it
	Batch         Kind = "batch"
	Wrapping      Kind = "wrapping"
	Lease         Kind = "lease" // its id is the lease id
	SecretID      Kind = "secret-id"
	Password      Kind = "password"
	Login         Kind = "login" // any other way to log in as one entity: a JWT, a certificate, a cloud identity
	Role          Kind = "role"  // of an auth method
	Certificate   Kind = "certificate"
	IdentityToken Kind = "identity-token"
	Setting       Kind = "setting" // one write to a policy, an entity, a group or an auth method, which may have granted access
	Write         Kind = "write"   // one write of a password or a role; see writes.go
	Unknown       Kind = "unknown" // whatever a request has made whose record was cut
	Lost          Kind = "lost"    // whatever was made in a gap of the log; it is never stored
)

// LogsIn reports whether a credential of this kind is presented at a login.
func (k Kind) LogsIn() bool { return k == SecretID || k == Password || k == Login }

// IsToken reports whether a credential of this kind is a token that can make requests.
func (k Kind) IsToken() bool { return k == Token || k == Batch }

// id names a node that has no accessor or lease id.
func (k Kind) id(key string) string { return string(k) + ":" + key }

// kindOf gives the kind of a credential that has made another one.
func kindOf(id string) Kind {
	prefix, _, _ := strings.Cut(id, ":")
	kind := Kind(prefix)
	if kind != Token && kind.makesOthers() {
		return kind
	}
	return Token
}

// Bond says whether a credential ends with the token that made it. The values are stored.
type Bond string

// The bonds.
const (
	BondUnknown Bond = "" // a token role or a hashed parameter decides
	BondChild   Bond = "child"
	BondOrphan  Bond = "orphan"
)

// Edge says that one credential was made with another.
type Edge struct {
	Cluster      string
	Parent       string // empty: a JWT that came with the request
	ParentEntity string
	Child        string
	Kind         Kind   // of the child
	Address      string // that the request came from; empty: it is hidden
	At           time.Time
	Expires      time.Time // of a child that cannot be renewed; zero: never, or not known
	Detail
}

// FromLogin reports whether a login has issued the child.
func (e Edge) FromLogin() bool { return kindOf(e.Parent).LogsIn() }

// Unwraps reports whether the child was taken out of a wrapping token.
func (e Edge) Unwraps() bool { return kindOf(e.Parent) == Wrapping }

// DetailVersion is the version of the stored form of Detail.
const DetailVersion = 1

// Detail is what else the record says about the child. Its JSON is stored: fields are only ever added.
type Detail struct {
	Bond      Bond     `json:"bond,omitempty"`
	Entity    string   `json:"entity,omitempty"`
	Policies  []string `json:"policies,omitempty"` // sorted, without default; for an unknown node those of its maker
	Narrowed  bool     `json:"narrowed,omitempty"` // the token lacks a policy of its maker
	ByRoot    bool     `json:"by_root,omitempty"`  // its maker has the policy root
	Wrapped   bool     `json:"wrapped,omitempty"`
	Created   bool     `json:"created,omitempty"`  // the user or role did not exist before
	Accessor  string   `json:"accessor,omitempty"` // of a secret id or a wrapping token; the serial number of a certificate
	Namespace string   `json:"namespace,omitempty"`
	// Path is that of the user, of the role of a secret id or a login, of the mount of a certificate, or else of the request.
	Path    string `json:"path,omitempty"`
	Request string `json:"request,omitempty"` // id of the request, for a child without an accessor

	// Of the two edges of a Write: the token, and the password or role.
	Writer  string `json:"writer,omitempty"`
	Written string `json:"written,omitempty"`
}

// Use says that a credential was presented from an address.
type Use struct {
	Cluster    string
	Credential string
	Address    string
	At         time.Time // in a Source: of the first use
}

// Query selects the edges that start at any of some credentials, or at a token of an entity.
type Query struct {
	Cluster string
	Parents []string
	Entity  string    // empty: none
	Since   time.Time // zero: always
	Limit   int       // the newest are kept
}

// Source has the graph. Each method returns the oldest first.
type Source interface {
	EdgesFrom(ctx context.Context, q Query) ([]Edge, error)
	EdgesTo(ctx context.Context, cluster string, children []string) ([]Edge, error)
	UsesOf(ctx context.Context, cluster string, credentials []string) ([]Use, error)
}

// PolicySet sorts policies and drops default, which Vault adds by itself, so that two tokens can be compared.
func PolicySet(policies []string) []string {
	var set []string
	for _, policy := range policies {
		if policy != "default" {
			set = append(set, policy)
		}
	}
	slices.Sort(set)
	return slices.Compact(set)
}

// Includes reports whether a set has every policy of another.
func Includes(set, other []string) bool {
	return !slices.ContainsFunc(other, func(policy string) bool { return !slices.Contains(set, policy) })
}
