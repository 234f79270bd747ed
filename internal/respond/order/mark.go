package order

import (
	"crypto/ed25519"
	"fmt"
	"slices"
	"strings"
	"time"
)

// Mark is the last order that a host has accepted. The host rejects orders from before it.
type Mark struct {
	Fence, Step int64
	Expires     int64  // of that order, in Unix seconds; 0 in a mark of 0.2.0 or earlier
	Signer      string // fingerprint of the key; empty in such a mark
}

// Mark returns the mark that this order leaves, without its signer.
func (o Order) Mark() Mark { return Mark{Fence: o.Fence, Step: o.Step, Expires: o.Expires.Unix()} }

// Binding returns the mark if it still holds other orders back, and otherwise the zero mark. One order must not block a host for
// good: a mark ends with its signer's key, and a fence in the future ends with its order, when all earlier orders have expired, too.
func (m Mark) Binding(keys []ed25519.PublicKey, now time.Time) Mark {
	isSigner := func(key ed25519.PublicKey) bool { return Fingerprint(key) == m.Signer }
	if m.Signer != "" && !slices.ContainsFunc(keys, isSigner) {
		return Mark{}
	}
	if m.Fence > now.UnixMilli() && m.Expires <= now.Unix() {
		return Mark{}
	}
	return m
}

// The two lines of a stored mark. Releases up to 0.2.0 write and read only the first.
const (
	markPosition = "%d %d\n"
	markOrigin   = "v2 %d %q\n"
)

// Text returns the stored form.
func (m Mark) Text() string {
	return fmt.Sprintf(markPosition+markOrigin, m.Fence, m.Step, m.Expires, m.Signer)
}

// ParseMark reads the stored form.
func ParseMark(text string) (Mark, error) {
	var m Mark
	if _, err := fmt.Sscanf(text, markPosition, &m.Fence, &m.Step); err != nil {
		return Mark{}, err
	}
	_, origin, _ := strings.Cut(text, "\n")
	if origin == "" {
		return m, nil
	}
	if _, err := fmt.Sscanf(origin, markOrigin, &m.Expires, &m.Signer); err != nil {
		return Mark{}, fmt.Errorf("line 2: %w", err)
	}
	return m, nil
}
