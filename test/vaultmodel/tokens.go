package vaultmodel

import (
	"math"
	"strings"
	"time"
)

// TokenID is an index into Vault.Tokens.
type TokenID int

// Root is the root token. It has no entity, and never expires.
const Root TokenID = 0

const (
	forever = time.Duration(math.MaxInt64)
	wrapTTL = time.Hour
)

// Token is a token that Vault has issued, alive or not.
type Token struct {
	// Parent takes this token along when it ends. It is None for a login and for an orphan.
	Parent TokenID
	// Maker asked for this token. Only the audit log knows the maker of an orphan. It is None for a login.
	Maker TokenID
	// Credential was used to log in for this token, or is None.
	Credential int
	Entity     int
	// Wraps is the token that this wrapping token hands out, or None.
	Wraps TokenID
	// A Batch token has no accessor, so it cannot be looked up or revoked.
	Batch      bool
	ReadOnly   bool
	RootPolicy bool
	Long       bool
	Revoked    bool
	// Uses is how many requests are left. 0 means no limit.
	Uses int
	// Path and Request are those of the request that made the token.
	Path            string
	Request         int
	Issued, Expires time.Duration
	// Name is the display name that the maker chose.
	Name string
}

// TokenSpec says which token to issue.
type TokenSpec struct {
	Orphan, Batch bool
	// ReadOnly asks for fewer policies than the maker has.
	ReadOnly bool
	// RootPolicy asks for the policy root. Only the root token may.
	RootPolicy bool
	// Wrapped has the token handed out inside a wrapping token, which gets the next TokenID.
	Wrapped bool
	// Long adds so much metadata that Wazuh cuts the records about the token.
	Long bool
	Uses int
	TTL  time.Duration
	Name string
}

// Lease is a dynamic secret. It works outside Vault, so neither a seal nor a disabled entity stops it.
type Lease struct {
	Token   TokenID
	Expires time.Duration
}

// Alive reports whether the token and its ancestors are neither revoked nor expired.
func (v *Vault) Alive(id TokenID) bool {
	for ; id != None; id = v.Tokens[id].Parent {
		if t := &v.Tokens[id]; t.Revoked || v.Now >= t.Expires {
			return false
		}
	}
	return true
}

// Works reports whether an unsealed Vault would accept the token.
func (v *Vault) Works(id TokenID) bool { return v.authenticate(id) == OK }

func (v *Vault) authenticate(id TokenID) Answer {
	if !v.Alive(id) {
		return InvalidToken
	}
	if entity := v.Tokens[id].Entity; entity != None && v.Entities[entity].Disabled {
		return Denied
	}
	return OK
}

func (t *Token) allows(operation Operation, path string) bool {
	switch {
	case t.Wraps != None:
		return path == unwrapPath
	case t.ReadOnly:
		return path == revokeSelfPath || (operation == OpRead && strings.HasPrefix(path, "secret/"))
	}
	return true
}

// use counts a request against a token's limit.
func (v *Vault) use(id TokenID) {
	t := &v.Tokens[id]
	if t.Uses == 1 {
		t.Revoked = true
	}
	t.Uses = max(0, t.Uses-1)
}

// issue adds a token, and its wrapping token if the request asks for one.
func (v *Vault) issue(e *Exchange, t Token, spec TokenSpec) {
	t.Batch, t.ReadOnly, t.Long = spec.Batch, spec.ReadOnly, spec.Long
	t.RootPolicy = spec.RootPolicy
	t.Uses, t.Name, t.Wraps = spec.Uses, spec.Name, None
	t.Path, t.Request = e.Path, e.Number
	t.Issued, t.Expires = v.Now, v.Now+spec.TTL
	e.Issued, e.Spec = TokenID(len(v.Tokens)), spec
	v.Tokens = append(v.Tokens, t)
	if spec.Wrapped {
		v.Tokens = append(v.Tokens, Token{
			Parent: None, Maker: t.Maker, Credential: t.Credential, Entity: None, Wraps: e.Issued, Uses: 1,
			Path: e.Path, Request: e.Number, Issued: v.Now, Expires: v.Now + wrapTTL,
		})
	}
}

// Create issues a child of the caller, which inherits its entity, or an orphan, which has none.
func (v *Vault) Create(c Caller, spec TokenSpec) (TokenID, Answer) {
	path, id := "auth/token/create", TokenID(None)
	if spec.Orphan {
		path = "auth/token/create-orphan"
	}
	answer := v.serve(c, OpUpdate, path, func(e *Exchange) Answer {
		maker := v.Tokens[c.Token]
		if maker.Batch || maker.Uses > 0 {
			return Refused
		}
		t := Token{Parent: c.Token, Maker: c.Token, Credential: None, Entity: maker.Entity}
		if spec.Orphan {
			t.Parent, t.Entity = None, None
		}
		v.issue(e, t, spec)
		id = e.Issued
		return OK
	})
	return id, answer
}

// Unwrap uses the caller, a wrapping token, and gives the token inside it. That one may be dead. The model does not have
// the record that Vault writes about a wrapping token that is dead itself.
func (v *Vault) Unwrap(c Caller) (TokenID, Answer) {
	id := TokenID(None)
	answer := v.serve(c, OpUpdate, unwrapPath, func(e *Exchange) Answer {
		id = v.Tokens[c.Token].Wraps
		if id == None {
			return Refused
		}
		e.Issued = id
		return OK
	})
	return id, answer
}

func (v *Vault) hasAccessor(id TokenID) bool { return id != None && !v.Tokens[id].Batch && v.Alive(id) }

// Lookup is lookup-accessor. It finds a token whose entity is disabled.
func (v *Vault) Lookup(c Caller, id TokenID) Answer {
	return v.serve(c, OpUpdate, "auth/token/lookup-accessor", func(e *Exchange) Answer {
		e.Target = id
		if !v.hasAccessor(id) {
			return NotFound
		}
		return OK
	})
}

// Accessors lists the tokens that have an accessor and are alive.
func (v *Vault) Accessors(c Caller) (ids []TokenID, answer Answer) {
	answer = v.Ask(c, OpList, "auth/token/accessors/")
	for id := range TokenID(len(v.Tokens)) {
		if answer == OK && v.hasAccessor(id) {
			ids = append(ids, id)
		}
	}
	return ids, answer
}

// Revoke is revoke-accessor. The token's descendants and their leases end with it; the orphans that it made do not.
func (v *Vault) Revoke(c Caller, id TokenID) Answer {
	return v.serve(c, OpUpdate, "auth/token/revoke-accessor", func(e *Exchange) Answer {
		e.Target = id
		if !v.hasAccessor(id) {
			return NotFound
		}
		v.Tokens[id].Revoked = true
		return OK
	})
}

// RevokeSelf ends the caller's token, as Revoke does.
func (v *Vault) RevokeSelf(c Caller) Answer {
	return v.serve(c, OpUpdate, revokeSelfPath, func(*Exchange) Answer {
		if v.Tokens[c.Token].Batch {
			return Refused
		}
		v.Tokens[c.Token].Revoked = true
		return OK
	})
}

// TakeLease reads a dynamic secret, and appends its lease to Leases.
func (v *Vault) TakeLease(c Caller, ttl time.Duration) Answer {
	return v.serve(c, OpRead, leasePath, func(e *Exchange) Answer {
		e.Lease = len(v.Leases)
		v.Leases = append(v.Leases, Lease{Token: c.Token, Expires: v.Now + ttl})
		return OK
	})
}

// LeaseWorks reports whether the secret of Leases[i] is still valid.
func (v *Vault) LeaseWorks(i int) bool {
	return v.Now < v.Leases[i].Expires && v.Alive(v.Leases[i].Token)
}
