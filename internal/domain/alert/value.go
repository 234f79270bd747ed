package alert

import (
	"bytes"
	"iter"

	"github.com/tidwall/gjson"
)

// value is valid JSON as it is written in the line; empty where there is none. It is bytes, so every text that is taken
// from it is a copy: an alert that waits somewhere must not keep its whole line, which may be megabytes.
type value []byte

func (v value) exists() bool   { return len(v) > 0 }
func (v value) isObject() bool { return v.exists() && v[0] == '{' }
func (v value) isArray() bool  { return v.exists() && v[0] == '[' }
func (v value) isString() bool { return v.exists() && v[0] == '"' }

// scalar lets gjson convert between numbers, texts and booleans: analysisd writes each of them as a text.
func (v value) scalar() gjson.Result { return gjson.Parse(string(v)) }

func (v value) integer() int64 {
	if !v.exists() {
		return 0
	}
	return v.scalar().Int()
}

func (v value) boolean() bool { return v.exists() && v.scalar().Bool() }

// plain is a string without its quotes and escapes, the text of another scalar, or an array or object as it is written.
func (v value) plain() []byte {
	switch {
	case v.isString():
		return unescaped(v)
	case v.exists():
		return []byte(v.scalar().String())
	}
	return nil
}

// get returns a member of an object, of equal names the first one. For many members, an object is faster.
func (v value) get(name string) value {
	for key, member := range v.members() {
		if string(key) == name {
			return member
		}
	}
	return nil
}

// members are those of an object, with their names; what is no object has none.
func (v value) members() iter.Seq2[[]byte, value] {
	return func(yield func([]byte, value) bool) {
		for at, more := 0, v.isObject(); more; more = byteAt(v, at) == ',' {
			var next member
			if next, at = memberAt(v, at+1); at == invalid || !yield(next.name, next.value) {
				return
			}
		}
	}
}

// items are those of an array. Any other value is a list of one.
func (v value) items() iter.Seq[value] {
	return func(yield func(value) bool) {
		at := -1
		if v.isArray() {
			at = 0
		}
		for more := v.exists(); more; more = byteAt(v, at) == ',' {
			var next value
			if next, at = valueAt(v, at+1); at == invalid || !yield(next) {
				return
			}
		}
	}
}

// valueAt reads a value between blanks.
func valueAt(text []byte, at int) (v value, end int) {
	if at = skipBlanks(text, at); byteAt(text, at) == '"' {
		end = skipString(text, at)
	} else {
		end, _ = skipValue(text, at)
	}
	if end == invalid {
		return nil, invalid
	}
	return text[at:end], skipBlanks(text, end)
}

// unescaped is the text of a valid JSON string. An audit record in full_log has hundreds of escaped quotes, and rarely
// an escape with a number.
func unescaped(quoted value) []byte {
	rest := quoted[1 : len(quoted)-1]
	if bytes.IndexByte(rest, '\\') < 0 {
		return rest
	}
	text, kept := make([]byte, len(rest)), 0
	for at := 0; at < len(rest); at, kept = at+1, kept+1 {
		c := rest[at]
		if c == '\\' {
			at++
			if c = escapes[rest[at]]; c == 0 {
				return []byte(quoted.scalar().Str)
			}
		}
		text[kept] = c
	}
	return text[:kept]
}
