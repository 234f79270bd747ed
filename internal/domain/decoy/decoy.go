// Package decoy makes credentials that open nothing, and recognises them in audit records. Each is planted in one place, so
// that its use says which place was robbed. The package is pure.
package decoy

import (
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"slices"
	"time"

	"custom-vault/internal/domain/alert"
)

// Kind says what is planted. The values are stored, and appear in JSON.
type Kind string

// The kinds.
const (
	Token   Kind = "token"
	AppRole Kind = "approle"
	Secret  Kind = "secret" // a token that is planted in a KV secret, whose path is the place
)

// Kinds lists all kinds.
func Kinds() []Kind { return []Kind{Token, AppRole, Secret} }

// Limits.
const (
	MaxDecoys = 200 // each costs requests to Vault when an audit device gets a new key
	MaxPlace  = 200 // bytes
)

// Credential is the text that is planted. It is no secret to Vault, but an attacker who knows it can avoid it.
type Credential struct {
	Token    string `json:"token,omitempty"`
	RoleID   string `json:"role_id,omitempty"`
	SecretID string `json:"secret_id,omitempty"`
}

// Decoy is one planted credential. Its JSON form is stored: fields are only ever added.
type Decoy struct {
	ID      string    `json:"id"`
	Cluster string    `json:"cluster"`
	Kind    Kind      `json:"kind"`
	Place   string    `json:"place"`
	Created time.Time `json:"created"`
	By      string    `json:"by"`
	Credential

	Hashes map[string]DeviceHashes `json:"hashes"` // by audit device
	Tests  []Test                  `json:"tests,omitempty"`
	Passed time.Time               `json:"passed,omitzero"` // when the record of a test last arrived
}

// DeviceHashes are the hashes of Texts, in their order.
type DeviceHashes struct {
	Current []string `json:"current"`
	// Previous are those from before the device was last enabled. Records with them may still be on their way.
	Previous []string `json:"previous,omitempty"`
}

// Seed is the randomness of one decoy.
type Seed struct {
	ID    [4]byte
	Outer [32]byte
	Inner [24]byte
}

// New makes a decoy that has no hashes yet.
func New(kind Kind, seed Seed) Decoy {
	d := Decoy{ID: "decoy-" + hex.EncodeToString(seed.ID[:]), Kind: kind}
	if kind == AppRole {
		d.RoleID = formatUUID(seed.Outer[:16])
		d.SecretID = formatUUID(seed.Outer[16:])
		return d
	}
	d.Token = formatToken(seed)
	return d
}

func formatUUID(b []byte) string {
	return fmt.Sprintf("%x-%x-%x-%x-%x", b[:4], b[4:6], b[6:8], b[8:10], b[10:])
}

// formatToken has the layout of a real service token: a protobuf message with a version, a MAC and a short token.
func formatToken(seed Seed) string {
	const letters = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789"
	inner := []byte(alert.ServiceTokenPrefix)
	for _, b := range seed.Inner {
		inner = append(inner, letters[int(b)%len(letters)])
	}
	message := slices.Concat([]byte{0x08, 0x01, 0x12, 0x20}, seed.Outer[:], []byte{0x1a, 0x1e, 0x0a, 0x1c}, inner)
	return alert.ServiceTokenPrefix + base64.RawURLEncoding.EncodeToString(message)
}

// Texts are what a request that uses the decoy presents. A secret id is useless without its role id, so the role id is enough.
func (d *Decoy) Texts() []string {
	if d.Kind == AppRole {
		return []string{d.RoleID}
	}
	return []string{d.Token, alert.InnerToken(d.Token)}
}

// Has reports whether a text is a part of the decoy.
func (d *Decoy) Has(text string) bool {
	return text != "" && (text == d.SecretID || slices.Contains(d.Texts(), text))
}

// WithHashes returns the decoy with the hashes that a device gives now.
func (d Decoy) WithHashes(device string, hashes []string) Decoy {
	old := d.Hashes[device]
	if slices.Equal(old.Current, hashes) {
		return d
	}
	all := map[string]DeviceHashes{device: {Current: hashes, Previous: old.Current}}
	for name, other := range d.Hashes {
		if name != device {
			all[name] = other
		}
	}
	d.Hashes = all
	return d
}
