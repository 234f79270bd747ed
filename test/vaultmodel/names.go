package vaultmodel

import (
	"crypto/sha256"
	"encoding/hex"
	"strconv"
	"strings"
	"time"
)

// Epoch is the time at which Vault.Now is 0.
var Epoch = time.Date(2026, 1, 5, 9, 0, 0, 0, time.UTC)

// An id is a letter, a number, and padding that gives it the length and the form that it has in Vault.
const (
	accessorPadding = "xxxxxxxxxxxxxxxxxxx"
	uuidPadding     = "000-0000-4000-8000-000000000000"
	digits          = 4
	leasePath       = "database/creds/app"
)

func numbered(letter string, n int, padding string) string {
	const base = 10_000
	return letter + strconv.Itoa(base + n%base)[1:] + padding
}

// Accessor is the accessor of a service token.
func Accessor(id TokenID) string { return numbered("t", int(id), accessorPadding) }

// EntityID is the id of an entity.
func EntityID(entity int) string { return numbered("e", entity, uuidPadding) }

// LeaseID is the id of a lease.
func LeaseID(lease int) string { return leasePath + "/" + numbered("l", lease, accessorPadding) }

// SecretIDAccessor is the accessor of a secret id.
func SecretIDAccessor(credential int) string { return numbered("c", credential, uuidPadding) }

// RequestID is the id of a request in the audit log.
func RequestID(request int) string {
	const base = 1_000_000_000_000
	return "a0000000-0000-4000-8000-" + strconv.Itoa(base + request)[1:]
}

// NumberOf reads the index in an Accessor, an EntityID, a LeaseID or a SecretIDAccessor. It gives None for anything else.
func NumberOf(id string) int {
	id = strings.TrimPrefix(id, leasePath+"/")
	if len(id) <= 1+digits {
		return None
	}
	n, err := strconv.Atoi(id[1 : 1+digits])
	if padding := id[1+digits:]; err != nil || (padding != accessorPadding && padding != uuidPadding) {
		return None
	}
	return n
}

// Shorten removes the padding from all ids in a text.
var Shorten = strings.NewReplacer(accessorPadding, "", "a0000000-0000-4000-8000-0000000", "r", uuidPadding, "").Replace

// Hash is a value as the audit device writes it.
func Hash(value string) string {
	sum := sha256.Sum256([]byte(value))
	return "hmac-sha256:" + hex.EncodeToString(sum[:])
}

// Policies are those of a token.
func (v *Vault) Policies(id TokenID) []string {
	switch t := &v.Tokens[id]; {
	case id == Root, t.RootPolicy:
		return []string{"root"}
	case t.Wraps != None:
		return []string{"response-wrapping"}
	case t.ReadOnly:
		return []string{"default", "reading"}
	}
	return []string{"default", "reading", "working"}
}

// DisplayName is that of a token.
func (v *Vault) DisplayName(id TokenID) string {
	switch t := &v.Tokens[id]; {
	case id == Root:
		return "root"
	case t.Wraps != None:
		return ""
	case t.Name != "":
		return "token-" + t.Name
	case t.Maker != None:
		return "token"
	case v.Entities[t.Entity].Role:
		return "approle"
	default:
		return "userpass-" + v.Entities[t.Entity].Name
	}
}

// Metadata is the one pair that a token has, if it has any.
func (v *Vault) Metadata(id TokenID) (key, value string) {
	switch t := &v.Tokens[id]; {
	case t.Long:
		return LongKey, "v"
	case t.Maker != None || t.Entity == None:
		return "", ""
	case v.Entities[t.Entity].Role:
		return "role_name", v.Entities[t.Entity].Name
	default:
		return "username", v.Entities[t.Entity].Name
	}
}
