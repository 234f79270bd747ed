package strictyaml

import (
	"fmt"
	"regexp"
	"strings"
	"time"

	"github.com/goccy/go-yaml/lexer"
	"github.com/goccy/go-yaml/token"
)

// MaxDepth is how deep lists and mappings may be nested. The parser's memory grows with the square of the depth.
const MaxDepth = 64

// CheckDepth refuses a document that is nested deeper than MaxDepth, without parsing it.
func CheckDepth(text []byte) error {
	flow := 0      // open brackets and braces
	var open []int // the columns of the open blocks
	chain := 0     // indicators since the last value: each opens a level
	column := 0    // of the token before
	for _, t := range lexer.Tokenize(string(text)) {
		at := placeOf(t)
		switch t.Type {
		case token.SequenceStartType, token.MappingStartType:
			flow++
		case token.SequenceEndType, token.MappingEndType:
			flow, chain = max(flow-1, 0), 0
		case token.SequenceEntryType, token.MappingKeyType, token.MappingValueType:
			if flow > 0 {
				chain++
				break
			}
			if t.Type != token.MappingValueType { // a colon's block begins at its key
				column = at.column
			}
			for len(open) > 0 && open[len(open)-1] >= column {
				open = open[:len(open)-1]
			}
			open, chain = append(open, column), 0
		case token.TagType, token.AnchorType:
			chain++
		case token.CollectEntryType:
			chain = 0
		default:
		}
		if column = at.column; flow+len(open) > MaxDepth || chain > 2*MaxDepth {
			return Mistakes{{Line: at.line, Column: at.column, Text: fmt.Sprintf("lists and mappings are nested more than %d deep", MaxDepth)}}
		}
	}
	return nil
}

// typographic is one word in the quotation marks that word processors and chat programs put for " and '. YAML takes
// them for a part of the word. A sentence may well have them.
var typographic = regexp.MustCompile(`^[“”„‘’‚«»]\S*[“”‘’«»]$`)

// goCall is how Go's libraries begin an error: netip.ParsePrefix("x"): or ParseAddr("x"):.
var goCall = regexp.MustCompile(`\b(?:[a-z]+\.)?(?:Parse[A-Za-z]*|Atoi)(?:\("(?:[^"\\]|\\.)*"\))?: `)

// yaml11 are the words that YAML 1.1 takes for booleans besides true and false. Ansible and PyYAML write them, and turn
// a key such as yes into true.
var yaml11 = map[string]bool{"yes": true, "on": true, "no": false, "off": false}

// timestampOf reads RFC 3339, also with a blank for the T, as YAML writes it, and without seconds. A time without a
// zone is refused: nobody knows whose it is.
func timestampOf(text string) (time.Time, bool) {
	text = strings.ReplaceAll(strings.Replace(strings.ToUpper(text), " ", "T", 1), " ", "")
	for _, layout := range []string{time.RFC3339, "2006-01-02T15:04Z07:00", "2006-01-02T15:04:05Z0700"} {
		if moment, err := time.Parse(layout, text); err == nil {
			return moment, true
		}
	}
	return time.Time{}, false
}
