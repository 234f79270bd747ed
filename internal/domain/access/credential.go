package access

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"time"
)

// CredentialKind is a way to get into the console.
type CredentialKind string

// The kinds of credentials.
const (
	Passkey    CredentialKind = "passkey"
	Invitation CredentialKind = "invitation" // registers one passkey
	Token      CredentialKind = "token"      // for the JSON API
)

// CredentialVersion is that of the stored form.
const CredentialVersion = 1

// Credential is what the store keeps of one. Nothing in it lets its reader log in.
type Credential struct {
	V       int            `json:"v"`
	ID      string         `json:"id"` // see CredentialID
	Kind    CredentialKind `json:"kind"`
	Account Account        `json:"account"`
	By      string         `json:"by"` // who has issued it, or its invitation
	Created time.Time      `json:"created"`
	Used    time.Time      `json:"used,omitzero"`    // last, of a passkey
	Expires time.Time      `json:"expires,omitzero"` // zero: never

	May []Right         `json:"may,omitempty"` // of a token
	Key json.RawMessage `json:"key,omitempty"` // of a passkey: its WebAuthn credential record
}

// CredentialID names a credential by its secret, or a passkey by its WebAuthn id.
func CredentialID(kind CredentialKind, secret []byte) string {
	sum := sha256.Sum256(append([]byte(kind+"\x00"), secret...))
	return hex.EncodeToString(sum[:])
}

// Short is the beginning of the id, by which people name the credential.
func (c Credential) Short() string { return c.ID[:min(len(c.ID), 12)] }

// Expired reports whether its time is over.
func (c Credential) Expired(now time.Time) bool { return !c.Expires.IsZero() && !now.Before(c.Expires) }

// TokenRights are those that a token can have. An approval takes a person.
func TokenRights() []Right {
	return []Right{Look, Read, Halt, Resume, Silence, Close, Seal, Revoke, Drill, Secrets}
}

// Principal is whoever sends a token.
func (c Credential) Principal() Principal {
	name := "token " + c.Account.ID
	return Principal{Name: name, Method: ByToken, ID: name, Rights: c.May}
}
