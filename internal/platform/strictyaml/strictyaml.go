// Package strictyaml reads YAML that people write: a configuration, a file of rules. What there may be is declared by a
// Go type. An unknown or doubled key, a value of another type and what its reader finds wrong are all told at once,
// each with its line, column, an excerpt with a caret, and the nearest right name. It must never open a file.
package strictyaml

import (
	"errors"
	"reflect"
	"slices"
	"strings"

	"github.com/goccy/go-yaml"
	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/parser"
	"github.com/goccy/go-yaml/token"
)

// Document is a document that was read, for mistakes that only its reader can see.
type Document struct {
	text   []rune
	lines  []string
	places map[string]place // by path, such as $.clusters[0].name
	found  Mistakes
	unread map[string]bool // paths whose value could not be read
}

// place is where a value stands.
type place struct {
	line, column int
	value        string // of a text, as it was read
}

// Read reads a document into a struct, whose fields have their keys in the first of these tags that they have. What the
// document leaves out keeps its value. An empty document is a good one. Beside an error there is a document where it is
// YAML: its reader can look for more mistakes in what could be read.
func Read(text []byte, into any, tags ...string) (*Document, error) {
	return ReadExtra(text, into, nil, tags...)
}

// ReadExtra is Read for a type with a field of type Extra, which takes the extra keys.
func ReadExtra(text []byte, into any, extra []ExtraKey, tags ...string) (*Document, error) {
	text = []byte(strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(strings.TrimPrefix(string(text), "\ufeff")))
	d := &Document{text: []rune(string(text)), lines: strings.Split(string(text), "\n"), places: make(map[string]place), unread: make(map[string]bool)}
	if strings.ContainsRune(string(text), 0) {
		return nil, Mistakes{{Text: "this is no plain text: save it in UTF-8"}}
	}
	if err := CheckDepth(text); err != nil {
		return nil, err
	}
	file, err := parser.ParseBytes(text, 0, parser.AllowDuplicateMapKey())
	if err != nil {
		return nil, d.syntax(err)
	}
	documents := slices.DeleteFunc(file.Docs, empty)
	if len(documents) == 0 {
		return d, nil
	}
	if len(documents) > 1 {
		at := documents[1].GetToken()
		if documents[1].Start != nil {
			at = documents[1].Start
		}
		return nil, Mistakes{d.mistake(placeOf(at), "more than one YAML document in the file: keep only one")}
	}
	reader := reader{Document: d, tags: tags, extra: extra, root: reflect.TypeOf(into).Elem()}
	reader.value("$", documents[0].Body, reflect.ValueOf(into).Elem())
	return d, d.err()
}

func empty(document *ast.DocumentNode) bool {
	_, onlyComments := document.Body.(*ast.CommentGroupNode)
	return document.Body == nil || onlyComments
}

// syntax turns an error of the parser into a mistake with its place.
func (d *Document) syntax(err error) error {
	var located yaml.Error
	if !errors.As(err, &located) || located.GetToken() == nil {
		return Mistakes{{Text: strings.TrimSpace(yaml.FormatError(err, false, false))}}
	}
	at := placeOf(located.GetToken())
	for line := max(at.line-1, 1); line <= min(at.line+1, len(d.lines)); line++ { // the parser may stumble a line later
		if before, _, found := strings.Cut(d.lines[line-1], "\u00a0"); found {
			at = place{line: line, column: len([]rune(before)) + 1}
			return Mistakes{d.mistake(at, "this is a no-break space, as text from a web page has: write a blank")}
		}
	}
	if at.line >= 1 && at.line <= len(d.lines) && strings.HasPrefix(strings.TrimLeft(d.lines[at.line-1], " "), "\t") {
		return Mistakes{d.mistake(at, "the line begins with a tab: YAML takes blanks only")}
	}
	if strings.HasPrefix(located.GetMessage(), "mapping value is not allowed") {
		return Mistakes{d.mistake(at, "the text has a colon with a blank behind it: put the text into quotation marks")}
	}
	return Mistakes{d.mistake(at, located.GetMessage())}
}

func placeOf(at *token.Token) place {
	if at == nil || at.Position == nil {
		return place{}
	}
	return place{line: at.Position.Line, column: at.Position.Column}
}

// Unread reports whether the value of a path, or a part of it, could not be read: then nothing is known of it, and its
// mistake is told already.
func (d *Document) Unread(path string) bool {
	for unread := range d.unread {
		if within(unread, path) || within(path, unread) {
			return true
		}
	}
	return false
}

// within reports whether a path is another one, or leads to a part of it.
func within(path, of string) bool {
	rest, ok := strings.CutPrefix(path, of)
	return ok && (rest == "" || rest[0] == '.' || rest[0] == '[')
}

// Fail notes that the value of a path is wrong. Where there is no such value, the mistake is told of what should hold
// it. Nothing is said of a value that could not be read.
func (d *Document) Fail(path, text string) {
	for unread := range d.unread {
		if within(path, unread) {
			return
		}
	}
	where := path
	for ; where != "$"; where = where[:max(1, strings.LastIndexAny(where, ".["))] {
		if _, ok := d.places[where]; ok {
			break
		}
	}
	d.found = append(d.found, d.mistake(d.places[where], name(path)+text))
}

// FailInside notes that the text of a path is wrong at one of its characters.
func (d *Document) FailInside(path string, character int, text string) {
	at, ok := d.places[path]
	if !ok {
		d.Fail(path, text)
		return
	}
	at.line, at.column = d.inside(at, character)
	d.found = append(d.found, d.mistake(at, name(path)+text))
}

func name(path string) string {
	if path == "$" {
		return ""
	}
	return strings.TrimPrefix(path, "$.") + ": "
}

// inside finds a character of a text where it was written. YAML may have folded lines and taken quotes away, so only
// what is no blank is compared.
func (d *Document) inside(at place, character int) (line, column int) {
	line, column = 1, 1
	next := 0
	step := func() {
		if d.text[next] == '\n' {
			line, column = line+1, 0
		}
		next, column = next+1, column+1
	}
	for next < len(d.text) && (line < at.line || line == at.line && column < at.column) {
		step()
	}
	for i, r := range []rune(at.value) {
		if blank(r) {
			continue
		}
		for next < len(d.text) && d.text[next] != r {
			step()
		}
		if i >= character || next >= len(d.text) {
			break
		}
		step()
	}
	if next >= len(d.text) {
		return at.line, at.column
	}
	return line, column
}

func blank(r rune) bool { return r == ' ' || r == '\n' || r == '\t' || r == '\r' }

// Err is all that was found wrong; nil if nothing was.
func (d *Document) Err() error { return d.err() }

func (d *Document) err() error {
	if len(d.found) == 0 {
		return nil
	}
	slices.SortStableFunc(d.found, func(a, b Mistake) int {
		if a.Line != b.Line {
			return a.Line - b.Line
		}
		return a.Column - b.Column
	})
	return d.found
}
