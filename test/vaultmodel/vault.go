// Package vaultmodel is a small, deterministic model of one Vault cluster. It says how a request is answered, and who can
// still read. It has no clock, no goroutine and no network.
//
// lab/vault/modelcheck plays the same random sequences on the model and on a real Vault. The model leaves out policies
// (every token may do everything), namespaces, the time that an election takes, and OpenBao's standbys that serve reads.
package vaultmodel

import "time"

// Answer is the class of Vault's answer.
type Answer uint8

// The answers, each with its HTTP status.
const (
	OK           Answer = iota // 200, 204
	Denied                     // 403: the caller's entity is disabled
	InvalidToken               // 403 "invalid token": the caller's token is revoked or has expired
	NotFound                   // no token has that accessor: 400 to a lookup, 200 with a warning to a revocation
	Refused                    // 400: a batch token makes no tokens
	Limited                    // 429
	Sealed                     // 503
	NoLeader                   // 307 or 500 from a standby that has nobody to forward to
	Standby                    // 500 to sys/seal
	Down                       // no connection
)

func (a Answer) String() string {
	return [...]string{"ok", "denied", "invalid token", "not found", "refused", "limited", "sealed", "no leader", "standby", "down"}[a]
}

// None stands for no token, no entity or no node.
const None = -1

// Caller says who sends a request, from where, and to which node.
type Caller struct {
	Token TokenID
	// Address is below Addresses. None is an address that Vault has never seen, so no quota is used up there.
	Address int
	Node    int
}

// Vault is one cluster on raft storage. Read its fields, and change them only through its methods; Now may be advanced.
type Vault struct {
	// Now is the time since the cluster was made.
	Now        time.Duration
	AutoUnseal bool
	Nodes      []NodeState
	// Leader is the active node, or None.
	Leader   int
	Tokens   []Token
	Entities []Entity
	Leases   []Lease
	quota    quota
}

// Reset makes v a new, unsealed cluster whose only token is Root. It reuses v's memory.
func (v *Vault) Reset(nodes, entities int, autoUnseal bool) {
	*v = Vault{
		AutoUnseal: autoUnseal,
		Nodes:      append(v.Nodes[:0], make([]NodeState, nodes)...),
		Entities:   append(v.Entities[:0], make([]Entity, entities)...),
		Tokens:     append(v.Tokens[:0], Token{Parent: None, Maker: None, Entity: None, Expires: forever}),
		Leases:     v.Leases[:0],
	}
}

// reach takes a request as far as Vault does before it looks at the token.
func (v *Vault) reach(c Caller) Answer {
	switch {
	case v.Nodes[c.Node] == NodeStopped:
		return Down
	case v.Nodes[c.Node] == NodeSealed:
		return Sealed
	case v.Leader == None:
		return NoLeader
	case !v.quota.take(c.Address, v.Now):
		return Limited
	}
	return OK
}

// Read reads a secret. Every other request with a token passes the same checks first.
func (v *Vault) Read(c Caller) Answer {
	if answer := v.reach(c); answer != OK {
		return answer
	}
	return v.authenticate(c.Token)
}

// CanRead reports whether the token can read a secret now, from an address that has quota left.
func (v *Vault) CanRead(id TokenID) bool { return v.Leader != None && v.Works(id) }
