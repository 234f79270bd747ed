// Package grounds writes down what a decision went by, so that it can be explained and made again later: the alert,
// what was counted, what operators had declared, and how things stood with the guards. It is pure. Who acted is kept
// beside it. It must never decide anything.
package grounds

import (
	"errors"
	"fmt"

	"github.com/klauspost/compress/s2"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/identity"
)

// Grounds is what a decision went by, and the hash of the rules that were asked.
type Grounds struct {
	escalation.Input
	Rules string
}

// The first byte of what is stored is its version. The rest is compressed with S2.
const (
	formJSON   = 1 // see json.go
	formBinary = 2 // only read; see binary.go
	formBrief  = 3 // see brief.go
)

// maxText bounds what is read, in bytes: an alert has at most some hundred texts of 2 kB.
const maxText = 8 << 20

var (
	errForm    = errors.New("it is written in a way that this release does not know")
	errDamaged = errors.New("it is damaged")
)

// Read reads what Write or WriteBrief has written, in this release or an earlier one. The alert's key is kept beside
// it, and so is who acted, unless it is a brief.
func Read(text []byte, key alert.Key, who identity.Identity) (Grounds, error) {
	g, err := unpack(text)
	if err == nil && g.Alert == nil {
		err = errDamaged
	}
	if err != nil {
		return Grounds{}, fmt.Errorf("read the grounds of a decision: %w", err)
	}
	if g.Alert.Key = key; text[0] != formBrief {
		g.Identity = who
	}
	return g, nil
}

func unpack(text []byte) (Grounds, error) {
	if len(text) == 0 {
		return Grounds{}, errForm
	}
	form, packed := text[0], text[1:]
	if size, err := s2.DecodedLen(packed); err != nil || size > maxText {
		return Grounds{}, errors.Join(errForm, err)
	}
	switch form {
	case formJSON:
		return readJSON(packed)
	case formBinary:
		return readBinary(packed)
	case formBrief:
		return readBrief(packed)
	}
	return Grounds{}, errForm
}
