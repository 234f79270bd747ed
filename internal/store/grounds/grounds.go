// Package grounds writes down what a decision went by, so that it can be explained and made again later: the alert,
// what was counted, what operators had declared, and how things stood with the guards. It is pure. Who acted is kept
// beside it. It must never decide anything.
package grounds

import (
	"errors"
	"fmt"
	"slices"
	"sync"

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

// The first byte of what is written names its form. The rest is compressed with S2.
const (
	formJSON   = 1 // of earlier releases; to write it took longer than to make the decision
	formFields = 2 // see fields.go
)

// scratch is the memory that Write needs, about 2 kB for each alert.
type scratch struct{ text, packed []byte }

var scratches = sync.Pool{New: func() any { return new(scratch) }}

// Write writes down what a decision went by, and the hash of the rules. It only reads in.
func Write(in *escalation.Input, rules string) ([]byte, error) {
	s := scratches.Get().(*scratch)
	defer scratches.Put(s)
	var found *past
	if noted, ok := in.Past.(*Past); ok {
		found = noted.written()
	}
	c := codec{text: s.text[:0]}
	if c.grounds(in, &rules, &found); c.err != nil {
		return nil, fmt.Errorf("write down the grounds of a decision: %w", c.err)
	}
	s.text, s.packed = c.text, s2.Encode(s.packed[:cap(s.packed)], c.text)
	return slices.Concat([]byte{formFields}, s.packed), nil
}

// maxText bounds what is read, in bytes: an alert has at most some hundred texts of 2 kB.
const maxText = 8 << 20

var errForm = errors.New("it is written in a way that this release does not know")

// Read reads what Write has written, in this release or an earlier one. The alert's key and who acted are kept beside
// it.
func Read(text []byte, key alert.Key, who identity.Identity) (Grounds, error) {
	g, err := unpack(text)
	if err == nil && g.Alert == nil {
		err = errDamaged
	}
	if err != nil {
		return Grounds{}, fmt.Errorf("read the grounds of a decision: %w", err)
	}
	g.Alert.Key, g.Identity = key, who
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
	case formFields:
		return readFields(packed)
	}
	return Grounds{}, errForm
}

func readFields(packed []byte) (g Grounds, err error) {
	c := codec{reading: true}
	if c.text, err = s2.Decode(nil, packed); err != nil {
		return Grounds{}, err
	}
	var found *past
	c.grounds(&g.Input, &g.Rules, &found)
	g.Past = found.read()
	return g, c.err
}
