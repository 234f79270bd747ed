package alert

import (
	"encoding/binary"
	"math/bits"
)

// scanner walks over JSON text (RFC 8259) and checks it. Bytes from 0x80 are taken as they come: analysisd passes on
// what a log line held.
//
// It bounds no depth and needs no bound, since it keeps its place in memory and not on the stack. An alert is as deep
// as a key of its event has dots (string_op.c: W_JSON_AddField), and whoever makes a token chooses the keys of its
// metadata, which are in the records of all that the token does: a bound would hide that.
type scanner struct {
	text string
	at   int
	open []byte // the closing brackets of what at stands in, the outermost first
}

// whole walks over one value with all that is in it, and returns its text.
func (s *scanner) whole() (text string, ok bool) {
	s.peek()
	from := s.at
	for {
		more, ok := s.value()
		if ok && !more {
			more, ok = s.behind()
		}
		if !ok || !more {
			return s.text[from:s.at], ok
		}
	}
}

// peek is the next byte that is no space, or 0 at the end: no token begins with 0.
func (s *scanner) peek() byte {
	for ; s.at < len(s.text); s.at++ {
		switch c := s.text[s.at]; c {
		case ' ', '\t', '\n', '\r':
		default:
			return c
		}
	}
	return 0
}

// value walks over a scalar or into an object or array. more says that a value follows: the first one inside.
func (s *scanner) value() (more, ok bool) {
	switch s.peek() {
	case '{':
		return s.into('}')
	case '[':
		return s.into(']')
	case '"':
		return false, s.quoted()
	case 't':
		return false, s.word("true")
	case 'f':
		return false, s.word("false")
	case 'n':
		return false, s.word("null")
	}
	return false, s.number()
}

func (s *scanner) into(closing byte) (more, ok bool) {
	s.at++
	s.open = append(s.open, closing)
	if s.peek() == closing {
		return false, true // behind will close it
	}
	return true, closing == ']' || s.key()
}

// behind walks over what stands behind a value: closing brackets, then a comma, and a key in an object. more says that
// a value follows.
func (s *scanner) behind() (more, ok bool) {
	for len(s.open) > 0 {
		closing := s.open[len(s.open)-1]
		switch s.peek() {
		case closing:
			s.at++
			s.open = s.open[:len(s.open)-1]
		case ',':
			s.at++
			return true, closing == ']' || s.key()
		default:
			return false, false
		}
	}
	return false, true
}

// key walks over a member's name and its colon.
func (s *scanner) key() bool {
	if s.peek() != '"' || !s.quoted() || s.peek() != ':' {
		return false
	}
	s.at++
	return true
}

func (s *scanner) word(word string) bool {
	if len(s.text)-s.at < len(word) || s.text[s.at:s.at+len(word)] != word {
		return false
	}
	s.at += len(word)
	return true
}

// quoted walks over a string, whose opening quote is at hand.
func (s *scanner) quoted() bool {
	text, at := s.text, s.at
	for {
		at = plainUntil(text, at+1)
		if at+1 < len(text) && text[at:at+2] == `\"` { // full_log has hundreds of these
			at++
			continue
		}
		if s.at = at; s.skip('"') {
			return true
		}
		if at == len(text) || text[at] != '\\' || !s.escape() {
			return false
		}
		at = s.at
	}
}

// plainUntil finds the next quote, backslash or control character, else the end. Most of an alert is strings, so it
// tests eight bytes at once (Hacker's Delight, 6-1: a subtraction sets the high bit of the first byte that is too low).
func plainUntil(text string, at int) int {
	const ones, highs = 0x0101010101010101, 0x8080808080808080
	for ; at+8 <= len(text); at += 8 {
		word := binary.LittleEndian.Uint64([]byte(text[at : at+8]))
		if found := (((word ^ '"'*ones) - ones) | ((word ^ '\\'*ones) - ones) | (word - ' '*ones)) &^ word & highs; found != 0 {
			return at + bits.TrailingZeros64(found)/8
		}
	}
	for at < len(text) && text[at] >= ' ' && text[at] != '"' && text[at] != '\\' {
		at++
	}
	return at
}

// escape walks over an escape, up to its last byte.
func (s *scanner) escape() bool {
	if s.at++; s.at == len(s.text) {
		return false
	}
	switch s.text[s.at] {
	case '"', '\\', '/', 'b', 'f', 'n', 'r', 't':
		return true
	case 'u':
		for range 4 {
			if s.at++; s.at == len(s.text) || !isHex(s.text[s.at]) {
				return false
			}
		}
		return true
	}
	return false
}

func isHex(c byte) bool { return '0' <= c && c <= '9' || 'a' <= c && c <= 'f' || 'A' <= c && c <= 'F' }

func (s *scanner) number() bool {
	s.skip('-')
	if !s.skip('0') && !s.digits() {
		return false
	}
	if s.skip('.') && !s.digits() {
		return false
	}
	if s.skip('e') || s.skip('E') {
		if !s.skip('+') {
			s.skip('-')
		}
		return s.digits()
	}
	return true
}

// skip steps over c where it is at hand.
func (s *scanner) skip(c byte) bool {
	if s.at == len(s.text) || s.text[s.at] != c {
		return false
	}
	s.at++
	return true
}

// digits walks over one digit or more.
func (s *scanner) digits() bool {
	from := s.at
	for s.at < len(s.text) && '0' <= s.text[s.at] && s.text[s.at] <= '9' {
		s.at++
	}
	return s.at > from
}
