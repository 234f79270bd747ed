// Package session assigns each request to a session: one login with its descendants, used from one origin.
//
//	login ─▶ token A ── used at home ──────────────────────────▶ session 1
//	            ├────── used from another network ─────────────▶ session 2
//	            ├─▶ child with A's policies, used where it was made: the session that made it
//	            └─▶ child that is handed over ─────────────────▶ session 3
//	next login of the same entity, or from the same address ───▶ session 4
//
// Tokens are linked only by Vault's records of who created which. An address can separate two sessions, but never joins
// them. The package is pure: it must never read a clock, a file or the network.
package session

import (
	"crypto/sha256"
	"encoding/binary"
	"time"

	"custom-vault/internal/domain/lineage"
)

// ID identifies a session. The zero ID means that a request belongs to none.
type ID uint64

// Session is what the tracker knows about the session of a request.
type Session struct {
	ID    ID
	Login ID // the session in which the token, or its ancestor, logged in; 0 if that login was not seen

	Derived  bool      // another token has created the request's token
	Reminted bool      // the token was issued soon after custom-vault revoked a token of this session
	Returned bool      // and it comes from a login: the login credential has outlived the response, and is the only one in use
	Reset    time.Time // when an operator last ended the actor's sessions; zero if never
}

// Revocation says that custom-vault has revoked a token, or has tried to.
type Revocation struct {
	Cluster   string
	Subject   string   // the token's owner
	Accessors []string // of the token, and of those that were made with it; raw, or as the audit log has them
	From      string   // address that it was used from; empty if unknown
	At        time.Time
	Failed    bool // Vault may still accept the token
}

// remintWindow is how soon after a revocation a new token shows that the revocation has not stopped its holder.
const remintWindow = 10 * time.Minute

// ShortlyPrecedes reports whether the revocation succeeded, and a token that was issued at the given time can be its successor.
func (r Revocation) ShortlyPrecedes(issued time.Time) bool {
	return !r.Failed && issued.After(r.At) && issued.Sub(r.At) <= remintWindow
}

// originOf returns the subnet of an address, also inside a declared network, which can hold a whole company. The gateways of one
// NAT mostly share a subnet. All requests whose address a load balancer hides have the same, empty origin.
func originOf(address string) string { return lineage.Networks{}.Of(address) }

// key is a truncated SHA-256. The tracker keeps keys, because a string would keep the whole alert that it was cut from.
type key uint64

func keyOf(parts ...string) key {
	var buffer [256]byte
	text := buffer[:0]
	for _, part := range parts {
		text = append(text, part...)
		text = append(text, 0)
	}
	sum := sha256.Sum256(text)
	return key(binary.LittleEndian.Uint64(sum[:]))
}
