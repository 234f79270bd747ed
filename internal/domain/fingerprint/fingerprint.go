// Package fingerprint remembers which values a secret has had, without knowing any of them. An audit device logs equal texts with
// equal hashes. A fingerprint is such a hash, keyed again and shortened, so that it cannot be matched with the audit log or with
// an answer of sys/audit-hash. The package is pure. No answer to a user may hold a fingerprint.
package fingerprint

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/binary"
	"regexp"
	"strings"
	"time"

	"custom-vault/internal/domain/alert"
)

// Fingerprint has 64 bits: among a million values, a lookup meets a wrong one less than once in 10^13.
type Fingerprint int64

// Key makes fingerprints. It is kept outside the database.
type Key struct {
	Secret  [32]byte
	Created time.Time
}

// Of returns the fingerprint of a text as an audit device has logged it.
func (k *Key) Of(logged string) Fingerprint {
	mac := hmac.New(sha256.New, k.Secret[:])
	mac.Write([]byte(logged))
	return Fingerprint(binary.BigEndian.Uint64(mac.Sum(nil))) //nolint:gosec // the sign means nothing
}

// Device names an audit device together with the key. Fingerprints can be compared only within one Device.
func (k *Key) Device(name string) Fingerprint { return k.Of("device " + name) }

// Value is one leaf of a secret. Its JSON form is stored.
type Value struct {
	Field string      `json:"f"`
	Print Fingerprint `json:"p"`           // 0 for null
	Clear bool        `json:"c,omitempty"` // a number or a boolean: Vault does not hash it, so no lookup finds it
}

// Values returns the fingerprints of what a record shows.
func (k *Key) Values(logged []alert.Value) []Value {
	values := make([]Value, len(logged))
	for i, v := range logged {
		values[i] = Value{Field: v.Field, Clear: !alert.Hashed(v.Logged)}
		if v.Logged != "" {
			values[i].Print = k.Of(v.Logged)
		}
	}
	return values
}

var (
	credentialField = regexp.MustCompile(`pass|pwd|secret|token|key|credential`)
	// These describe a credential, as in access_key_id, token_url and password_changed_at.
	descriptiveField = regexp.MustCompile(`public|(key|token|credential)[_-]?id$|(url|uri|name|type|path|file|date|time|ttl|[_-]at)$`)
)

// isCredential goes by the name of the field. A user name or a host is expected to stay in a rotation, and to be in many secrets.
func (v Value) isCredential() bool {
	name := strings.ToLower(v.Field[strings.LastIndexByte(v.Field, '.')+1:])
	return !v.Clear && credentialField.MatchString(name) && !descriptiveField.MatchString(name)
}

// Token says whose a token is.
type Token struct {
	Cluster    string
	Print      Fingerprint
	Credential string // its id in the credential graph
	Subject    string
	Name       string
	Seen       time.Time // exact to a day
}

// Rekeying is the moment at which an audit device was enabled. Hashes from before and after it cannot be compared.
type Rekeying struct {
	Cluster string
	At      time.Time
}
