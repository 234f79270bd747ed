package usage

import "unicode"

// Range is the texts from From up to, but without, To, in the order of their bytes.
type Range struct{ From, To string }

// Exactly is the range of one text. No stored text holds a NUL.
func Exactly(text string) Range { return Range{text, text + "\x01"} }

// WithPrefix is the range of the texts that begin with a prefix.
func WithPrefix(prefix string) Range { return Range{prefix, prefix + string(unicode.MaxRune)} }
