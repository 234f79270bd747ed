package vaultmodel

import (
	"math"
	"time"
)

// TokenID is an index into Vault.Tokens. For a service token it also stands for the accessor.
type TokenID int

// Root is the root token. It has no entity, and never expires.
const Root TokenID = 0

const forever = time.Duration(math.MaxInt64)

// Token is a token that Vault has issued, alive or not.
type Token struct {
	// Parent takes this token along when it ends. It is None for a login and for an orphan.
	Parent TokenID
	// Maker asked for this token. Only the audit log knows the maker of an orphan. It is None for a login.
	Maker  TokenID
	Entity int
	// A Batch token has no accessor, so it cannot be looked up or revoked.
	Batch   bool
	Revoked bool
	Expires time.Duration
}

// TokenSpec says which token to issue.
type TokenSpec struct {
	Orphan, Batch bool
	TTL           time.Duration
}

// Entity is who stands behind logins.
type Entity struct {
	Disabled bool
	// Updated is last_update_time. Every write moves it, also one that changes nothing. A login does not.
	Updated time.Duration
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

func (v *Vault) issue(t Token, spec TokenSpec) (TokenID, Answer) {
	t.Batch, t.Expires = spec.Batch, v.Now+spec.TTL
	v.Tokens = append(v.Tokens, t)
	return TokenID(len(v.Tokens) - 1), OK
}

// Login issues a token of the entity. It ignores c.Token and spec.Orphan.
func (v *Vault) Login(c Caller, entity int, spec TokenSpec) (TokenID, Answer) {
	if answer := v.reach(c); answer != OK {
		return None, answer
	}
	if v.Entities[entity].Disabled {
		return None, Denied
	}
	return v.issue(Token{Parent: None, Maker: None, Entity: entity}, spec)
}

// Create issues a child of the caller, which inherits its entity, or an orphan, which has none.
func (v *Vault) Create(c Caller, spec TokenSpec) (TokenID, Answer) {
	if answer := v.Read(c); answer != OK {
		return None, answer
	}
	switch maker := v.Tokens[c.Token]; {
	case maker.Batch:
		return None, Refused
	case spec.Orphan:
		return v.issue(Token{Parent: None, Maker: c.Token, Entity: None}, spec)
	default:
		return v.issue(Token{Parent: c.Token, Maker: c.Token, Entity: maker.Entity}, spec)
	}
}

// Lookup is lookup-accessor. It finds a token whose entity is disabled.
func (v *Vault) Lookup(c Caller, id TokenID) Answer {
	if answer := v.Read(c); answer != OK {
		return answer
	}
	if v.Tokens[id].Batch || !v.Alive(id) {
		return NotFound
	}
	return OK
}

// Revoke is revoke-accessor. The token's descendants and their leases end with it; the orphans that it made do not.
func (v *Vault) Revoke(c Caller, id TokenID) Answer {
	answer := v.Lookup(c, id)
	if answer == OK {
		v.Tokens[id].Revoked = true
	}
	return answer
}

// SetDisabled writes the entity's field "disabled".
func (v *Vault) SetDisabled(c Caller, entity int, disabled bool) Answer {
	answer := v.Edit(c, entity)
	if answer == OK {
		v.Entities[entity].Disabled = disabled
	}
	return answer
}

// Edit writes another field of the entity, such as its metadata.
func (v *Vault) Edit(c Caller, entity int) Answer {
	answer := v.Read(c)
	if e := &v.Entities[entity]; answer == OK {
		e.Updated = max(v.Now, e.Updated+1)
	}
	return answer
}

// TakeLease reads a dynamic secret, and appends its lease to Leases.
func (v *Vault) TakeLease(c Caller, ttl time.Duration) Answer {
	answer := v.Read(c)
	if answer == OK {
		v.Leases = append(v.Leases, Lease{Token: c.Token, Expires: v.Now + ttl})
	}
	return answer
}

// LeaseWorks reports whether the secret of Leases[i] is still valid.
func (v *Vault) LeaseWorks(i int) bool {
	return v.Now < v.Leases[i].Expires && v.Alive(v.Leases[i].Token)
}
