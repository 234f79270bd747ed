package grounds

import (
	_ "embed"
	"encoding/json"
	"time"

	"github.com/klauspost/compress/s2"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/declared"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/observe"
)

// dictionary is what formJSON was compressed with. It never changes.
//
//go:embed dictionary.txt
var dictionary []byte

var withDictionary = s2.MakeDict(dictionary, nil)

// readJSON reads formJSON.
func readJSON(packed []byte) (Grounds, error) {
	var w struct {
		Rules    string
		Alert    *alert.Alert
		Seen     observe.Observations
		Recent   [4]observe.Span // what the JSON form of Seen leaves out
		Usual    observe.Usual
		New      observe.Novelty
		Pattern  observe.Pattern
		Place    declared.Place
		Declared declared.Known
		Evidence *escalation.Evidence
		State    escalation.State
		Now      time.Time
		Waited   time.Duration
		Past     *past
		Again    *escalation.Decision
	}
	text, err := withDictionary.Decode(nil, packed)
	if err == nil {
		err = json.Unmarshal(text, &w)
	}
	seen := w.Seen
	seen.Last1m, seen.Last5m, seen.Last10m, seen.Last1h = w.Recent[0], w.Recent[1], w.Recent[2], w.Recent[3]
	seen.Usual, seen.New, seen.Pattern = w.Usual, w.New, w.Pattern
	return Grounds{Rules: w.Rules, Input: escalation.Input{
		Alert: w.Alert, Seen: seen, Place: w.Place, Declared: w.Declared, Evidence: w.Evidence,
		State: w.State, Now: w.Now, Waited: w.Waited, Past: w.Past.read(), Again: w.Again,
	}}, err
}
