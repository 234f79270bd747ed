// Package vaultmodel is a small, deterministic model of one Vault cluster. It says how a request is answered, what the
// audit log gets, and who can still read. It has no clock, no goroutine and no network.
//
// lab/vault/modelcheck plays the same random sequences on the model and on a real Vault. A token may either do everything or only
// read. The model leaves out other policies, namespaces, the lockout after failed logins,
// the time that an election takes, and OpenBao's standbys that serve reads.
package vaultmodel

import "time"

// Answer is the class of Vault's answer.
type Answer uint8

// The answers, each with its HTTP status.
const (
	OK           Answer = iota // 200, 204
	Denied                     // 403: the caller's entity is disabled, or its policies lack the right
	InvalidToken               // 403 "invalid token": the caller's token is revoked or has expired
	NotFound                   // no token has that accessor: 400 to a lookup, 200 with a warning to a revocation
	Refused                    // 400: a wrong login, or a token that makes no tokens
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
	// From is the address that the audit log shows.
	From string
}

// Vault is one cluster on raft storage. Read its fields, and change them only through its methods; Now may be advanced.
type Vault struct {
	// Now is the time since the cluster was made.
	Now        time.Duration
	AutoUnseal bool
	Nodes      []NodeState
	// Leader is the active node, or None.
	Leader      int
	Tokens      []Token
	Entities    []Entity
	Leases      []Lease
	Credentials []Credential
	// Audit gets each request that Vault writes to its audit log. It may be nil, and must not call Vault.
	Audit func(Exchange)

	requests int
	quota    quota
}

// Reset makes v a new, unsealed cluster whose only token is Root. It reuses v's memory.
func (v *Vault) Reset(nodes, entities int, autoUnseal bool) {
	root := Token{Parent: None, Maker: None, Entity: None, Credential: None, Wraps: None, Expires: forever, Path: "auth/token/root"}
	*v = Vault{
		AutoUnseal:  autoUnseal,
		Nodes:       append(v.Nodes[:0], make([]NodeState, nodes)...),
		Entities:    append(v.Entities[:0], make([]Entity, entities)...),
		Tokens:      append(v.Tokens[:0], root),
		Leases:      v.Leases[:0],
		Credentials: v.Credentials[:0],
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

// serve answers a request with a token. It calls do only if the token is accepted, and then writes the audit log.
func (v *Vault) serve(c Caller, operation Operation, path string, do func(*Exchange) Answer) Answer {
	if answer := v.reach(c); answer != OK {
		return answer
	}
	e := v.newExchange(c, operation, path)
	e.Answer = v.authenticate(c.Token)
	if e.Answer == OK {
		e.Accepted = true
		e.Answer = Denied
		if v.Tokens[c.Token].allows(operation, path) {
			e.Answer = do(&e)
		}
		v.use(c.Token)
	}
	v.audit(e)
	return e.Answer
}

// Ask sends a request that changes nothing.
func (v *Vault) Ask(c Caller, operation Operation, path string) Answer {
	return v.serve(c, operation, path, func(*Exchange) Answer { return OK })
}

// Read reads an ordinary secret.
func (v *Vault) Read(c Caller) Answer { return v.Ask(c, OpRead, "secret/data/app") }

// CanRead reports whether the token can read a secret now, from an address that has quota left.
func (v *Vault) CanRead(id TokenID) bool {
	return v.Leader != None && v.Works(id) && v.Tokens[id].Wraps == None
}
