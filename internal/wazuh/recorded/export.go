package recorded

import (
	"bytes"
	"slices"
	"time"

	"github.com/tidwall/gjson"

	"custom-vault/internal/domain/alert"
)

// maxWrapping is how deep in objects, lists and strings a record is looked for.
const maxWrapping = 12

// exporter finds audit records and alerts inside the JSON or CSV that a log store has exported. It knows no store's layout, and never
// looks inside a record or an alert, where clients choose keys and values.
type exporter struct{ scratch alert.LogLine }

// extract returns the records and alerts that a line wraps; none if it is one itself.
func (e *exporter) extract(line []byte) [][]byte {
	if _, plain := alert.TrailingTime(line); plain || !mayWrap(line) {
		return nil
	}
	line = bytes.TrimSpace(line)
	if document := bytes.TrimSuffix(line, []byte(",")); gjson.ValidBytes(document) {
		if value := gjson.ParseBytes(document); !value.IsObject() || !e.isItem(value) {
			return e.inValue(value, maxWrapping).all()
		}
		return nil
	}
	if e.scratch.Read(line) {
		return nil
	}
	var found findings
	for _, field := range quotedFields(line) {
		found.add(e.inText(field, maxWrapping))
	}
	return found.preferText()
}

// mayWrap is a cheap test. journalctl writes a message with unprintable bytes as a list of numbers.
func mayWrap(line []byte) bool {
	return bytes.Contains(line, []byte("request")) || bytes.Contains(line, []byte("rule")) || bytes.Contains(line, []byte("123,34,"))
}

// findings are records and alerts that were found as text, and as JSON objects.
type findings struct{ texts, objects [][]byte }

func (f *findings) add(more findings) {
	f.texts = append(f.texts, more.texts...)
	f.objects = append(f.objects, more.objects...)
}

func (f findings) all() [][]byte { return slices.Concat(f.texts, f.objects) }

// preferText is for the fields of one entry, where a store keeps the original line beside a parsed and renamed copy.
func (f findings) preferText() [][]byte {
	if len(f.texts) > 0 {
		return slices.CompactFunc(f.texts, bytes.Equal)
	}
	return f.objects
}

func (e *exporter) isItem(object gjson.Result) bool {
	if object.Get("rule").IsObject() {
		return object.Get("rule.level").Exists()
	}
	hasParts := object.Get("request").IsObject() || object.Get("auth").IsObject()
	return hasParts && e.scratch.Read([]byte(object.Raw))
}

func (e *exporter) inValue(value gjson.Result, depth int) (found findings) {
	switch {
	case depth == 0:
	case value.Type == gjson.String:
		return e.inText([]byte(value.Str), depth-1)
	case value.IsArray() && value.Get("0").Type == gjson.Number && value.Get("1").Type == gjson.Number:
		var text []byte
		for _, number := range value.Array() {
			text = append(text, byte(number.Uint()&0xff))
		}
		return e.inText(text, depth-1)
	case value.IsArray():
		for _, element := range value.Array() {
			found.add(e.inValue(element, depth-1))
		}
	case value.IsObject() && e.isItem(value):
		found.objects = [][]byte{[]byte(value.Get("@ugly").Raw)}
	case value.IsObject():
		return e.inEntry(value, depth)
	}
	return found
}

// inEntry looks through the fields of an object that is no record. A record without a time gets the entry's.
func (e *exporter) inEntry(entry gjson.Result, depth int) (found findings) {
	stamp := ""
	entry.ForEach(func(_, field gjson.Result) bool {
		if _, err := time.Parse(time.RFC3339Nano, field.Str); err == nil && stamp == "" {
			stamp = field.Str
		}
		found.add(e.inValue(field, depth-1))
		return true
	})
	items := found.preferText()
	for i, item := range items {
		if at, isRecord := recordTime(item, &e.scratch); isRecord && at.IsZero() && stamp != "" {
			items[i] = append([]byte(stamp+" "), item...)
		}
	}
	if len(found.texts) > 0 {
		return findings{texts: items}
	}
	return findings{objects: items}
}

func (e *exporter) inText(text []byte, depth int) findings {
	text = bytes.TrimSpace(text)
	if !mayWrap(text) {
		return findings{}
	}
	if gjson.ValidBytes(text) {
		return findings{texts: e.inValue(gjson.ParseBytes(text), depth).all()}
	}
	if e.scratch.Read(text) { // behind a header, or cut
		return findings{texts: [][]byte{text}}
	}
	return findings{}
}

// quotedFields returns the quoted fields of a row of CSV, whatever its separator. The last may go on in the next line.
func quotedFields(row []byte) (fields [][]byte) {
	var field []byte
	quoted := false
	for i := 0; i < len(row); i++ {
		switch {
		case row[i] != '"' && quoted:
			field = append(field, row[i])
		case row[i] != '"':
		case quoted && i+1 < len(row) && row[i+1] == '"':
			field = append(field, '"')
			i++
		case quoted:
			fields = append(fields, field)
			field, quoted = nil, false
		default:
			quoted = true
		}
	}
	return append(fields, field)
}

// splitDocument cuts the beginning of a JSON document that is too long for a line between two elements of a list. head is a whole
// document, and rest is the beginning of one. head is nil if there is no such place in the second half.
func splitDocument(text []byte) (head, rest []byte) {
	var open, openAtCut []byte
	cut, quoted := 0, false
	for i := 0; i < len(text) && len(open) <= maxDocumentDepth; i++ {
		switch c := text[i]; {
		case quoted && c == '\\':
			i++
		case c == '"':
			quoted = !quoted
		case quoted:
		case c == '{' || c == '[':
			open = append(open, c)
		case c == '}' || c == ']':
			open = open[:max(0, len(open)-1)]
		case c == ',' && i > len(text)/2 && bytes.HasSuffix(open, []byte("[")):
			if cut == 0 || len(open) <= len(openAtCut) {
				cut, openAtCut = i, append(openAtCut[:0], open...)
			}
		}
	}
	if cut == 0 {
		return nil, nil
	}
	head = bytes.Clone(text[:cut])
	for _, bracket := range slices.Backward(openAtCut) {
		head = append(head, bracket+('}'-'{')) // the same distance as from [ to ]
	}
	rest = bytes.ReplaceAll(openAtCut, []byte("{"), []byte(`{"":`))
	return head, append(rest, text[cut+1:]...)
}

const maxDocumentDepth = 256
