package grounds

import (
	"bytes"
	"cmp"
	_ "embed"
	"encoding/json"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/klauspost/compress/s2"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/declared"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/observe"
)

// dictionary is what formJSON is compressed with. It never changes.
//
//go:embed dictionary.txt
var dictionary []byte

var withDictionary = s2.MakeDict(dictionary, nil)

// document is formJSON. A new field in it, or in a type below it, needs no new form; a renamed or retyped one does, and
// testdata/form-1 fails then.
type document struct {
	Rules string
	Alert *alert.Alert
	observe.Stored
	Place    declared.Place       `json:",omitzero"`
	Declared declared.Known       `json:",omitzero"`
	Evidence *escalation.Evidence `json:",omitzero"`
	State    escalation.State
	Now      time.Time
	Waited   time.Duration
	Past     *past                `json:",omitzero"`
	Again    *escalation.Decision `json:",omitzero"`
}

// Write encodes what a decision went by, and the hash of the rules. It only reads in.
func Write(in *escalation.Input, rules string) ([]byte, error) {
	keyless := *in.Alert
	keyless.Key = alert.Key{} // the row has it, and it does not compress
	doc := document{
		Rules: rules, Alert: &keyless, Stored: in.Seen.Store(), Place: in.Place, Declared: in.Declared, Evidence: in.Evidence,
		State: in.State, Now: in.Now, Waited: in.Waited, Again: in.Again,
	}
	if noted, ok := in.Past.(*Past); ok {
		doc.Past = noted.written()
	}
	text, err := pack(formJSON, withDictionary, &doc)
	if err != nil {
		return nil, fmt.Errorf("write down the grounds of a decision: %w", err)
	}
	return text, nil
}

func pack[T document | brief](form byte, with *s2.Dict, doc *T) ([]byte, error) {
	b := bufferPool.Get().(*buffers)
	defer bufferPool.Put(b)
	b.text.Reset()
	if err := json.NewEncoder(&b.text).Encode(doc); err != nil {
		return nil, err
	}
	b.packed = with.Encode(b.packed[:cap(b.packed)], b.text.Bytes())
	return slices.Concat([]byte{form}, b.packed), nil
}

// buffers spare Write 4 kB of garbage for each alert.
type buffers struct {
	text   bytes.Buffer
	packed []byte
}

var bufferPool = sync.Pool{New: func() any { return new(buffers) }}

func readJSON(packed []byte) (Grounds, error) {
	var w document
	text, err := withDictionary.Decode(nil, packed)
	if err == nil {
		err = json.Unmarshal(text, &w)
	}
	seen, unknown := w.Observations()
	return Grounds{Rules: w.Rules, Input: escalation.Input{
		Alert: w.Alert, Seen: seen, Place: w.Place, Declared: w.Declared, Evidence: w.Evidence,
		State: w.State, Now: w.Now, Waited: w.Waited, Past: w.Past.read(), Again: w.Again,
	}}, cmp.Or(err, unknown)
}
