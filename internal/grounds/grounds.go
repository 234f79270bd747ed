// Package grounds writes down what a decision went by, so that it can be explained and made again later: the alert,
// what was counted, what operators had declared, and how things stood with the guards. It is pure, and may import
// compression and the packages that escalation.Input is made of. Who acted is kept beside it. It must never decide
// anything.
package grounds

import (
	"bytes"
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"sync"
	"time"

	fastjson "github.com/goccy/go-json"
	"github.com/klauspost/compress/s2"

	"custom-vault/internal/alert"
	"custom-vault/internal/declared"
	"custom-vault/internal/escalation"
	"custom-vault/internal/identity"
	"custom-vault/internal/observe"
)

// Grounds is what a decision went by, and the hash of the rules that were asked.
type Grounds struct {
	escalation.Input
	Rules string
}

// written is the JSON form. Names of fields stay as they are, since they stand in stores.
type written struct {
	Rules    string
	Alert    *alert.Alert
	Seen     observe.Observations
	Recent   [4]observe.Span // what the JSON form of Seen leaves out
	Usual    observe.Usual
	New      observe.Novelty
	Pattern  observe.Pattern
	Place    declared.Place
	Declared declared.Known
	Evidence *escalation.Evidence `json:",omitempty"`
	State    escalation.State
	Now      time.Time
	Waited   time.Duration
	Past     *past                `json:",omitempty"`
	Again    *escalation.Decision `json:",omitempty"`
}

// dictionary is text like what is written, which need not be told then. What stores have kept can be read with this one
// only, so it never changes: a better one needs a form of its own.
//
//go:embed dictionary.txt
var dictionary []byte

var packing = s2.MakeDict(dictionary, nil)

// form begins what is written, so that another form can follow.
const form = 1

// scratch is the memory that Write needs, about 10 kB for each alert.
type scratch struct {
	written written
	alert   alert.Alert
	text    bytes.Buffer
	packed  []byte
}

var scratches = sync.Pool{New: func() any { return new(scratch) }}

// Write writes grounds down.
func Write(g Grounds) ([]byte, error) {
	s := scratches.Get().(*scratch)
	defer scratches.Put(s)
	s.alert = *g.Alert
	s.alert.Key = alert.Key{} // whoever keeps this keeps it by the key
	s.written = written{
		Rules: g.Rules, Alert: &s.alert, Seen: g.Seen, Recent: [4]observe.Span{g.Seen.Last1m, g.Seen.Last5m, g.Seen.Last10m, g.Seen.Last1h},
		Usual: g.Seen.Usual, New: g.Seen.New, Pattern: g.Seen.Pattern, Place: g.Place, Declared: g.Declared, Evidence: g.Evidence,
		State: g.State, Now: g.Now, Waited: g.Waited, Again: g.Again,
	}
	if noted, ok := g.Past.(*Past); ok {
		s.written.Past = noted.written()
	}
	s.text.Reset()
	// With encoding/json, to write a decision down takes longer than to make it.
	if err := fastjson.NewEncoder(&s.text).Encode(&s.written); err != nil {
		return nil, fmt.Errorf("write down the grounds of a decision: %w", err)
	}
	s.packed = packing.Encode(s.packed[:cap(s.packed)], s.text.Bytes())
	return append([]byte{form}, s.packed...), nil
}

// maxText bounds what is read, in bytes: an alert has at most some hundred texts of 2 kB.
const maxText = 8 << 20

var errForm = errors.New("it is written in a way that this release does not know")

// Read reads what Write has written. The alert's key and who acted are kept beside it.
func Read(text []byte, key alert.Key, who identity.Identity) (Grounds, error) {
	var w written
	if err := unpack(text, &w); err != nil {
		return Grounds{}, fmt.Errorf("read the grounds of a decision: %w", err)
	}
	w.Alert.Key = key
	seen := w.Seen
	seen.Last1m, seen.Last5m, seen.Last10m, seen.Last1h = w.Recent[0], w.Recent[1], w.Recent[2], w.Recent[3]
	seen.Usual, seen.New, seen.Pattern = w.Usual, w.New, w.Pattern
	return Grounds{Rules: w.Rules, Input: escalation.Input{
		Alert: w.Alert, Identity: who, Seen: seen, Place: w.Place, Declared: w.Declared, Evidence: w.Evidence,
		State: w.State, Now: w.Now, Waited: w.Waited, Past: w.Past.read(), Again: w.Again,
	}}, nil
}

func unpack(text []byte, into *written) error {
	if len(text) == 0 || text[0] != form {
		return errForm
	}
	if size, err := s2.DecodedLen(text[1:]); err != nil || size > maxText {
		return errors.Join(errForm, err)
	}
	plain, err := packing.Decode(nil, text[1:])
	if err != nil {
		return err
	}
	if err := json.Unmarshal(plain, into); err != nil {
		return err
	}
	if into.Alert == nil {
		return errForm
	}
	return nil
}
