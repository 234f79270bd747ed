package usage

import (
	"strings"
	"unicode"
)

// Range is the texts from From up to, but without, To, in the order of their bytes.
type Range struct{ From, To string }

// Exactly is the range of one text. No stored text holds a NUL.
func Exactly(text string) Range { return Range{text, text + "\x01"} }

// WithPrefix is the range of the texts that begin with a prefix.
func WithPrefix(prefix string) Range { return Range{prefix, prefix + string(unicode.MaxRune)} }

// After returns the part of the range that follows a text. An empty text leaves it whole.
func (r Range) After(text string) Range {
	if text != "" {
		r.From = max(r.From, Exactly(text).To)
	}
	return r
}

// Folder returns a typed folder as a prefix of paths: with a slash at its end, and none at its beginning. Empty stays empty.
func Folder(typed string) string {
	if folder := strings.Trim(typed, "/"); folder != "" {
		return folder + "/"
	}
	return ""
}
