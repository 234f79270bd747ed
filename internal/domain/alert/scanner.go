package alert

import (
	"bytes"
	"encoding/binary"
	"math"
	"math/bits"
)

// The functions of this file walk over JSON text (RFC 8259) and check it. Each takes the place where something begins,
// and returns the place behind it, or invalid. Bytes from 0x80 are taken as they come: analysisd passes on what a log
// line held.

// invalid lies behind the end of every text, so each further step gives invalid again.
const invalid = math.MaxInt32 - 16

// byteAt is 0 behind the end: no token begins with 0.
func byteAt(text []byte, at int) byte {
	if uint(at) < uint(len(text)) {
		return text[at]
	}
	return 0
}

func skipBlanks(text []byte, at int) int {
	for at < len(text) && text[at] <= ' ' && (text[at] == ' ' || text[at] == '\t' || text[at] == '\n' || text[at] == '\r') {
		at++
	}
	return at
}

// intact is the beginning of a value up to the last member that has a comma or a bracket behind it, and is in no list.
type intact struct {
	end  int
	open int // objects that are not closed there
}

// skipValue walks over one value with all that is in it.
//
// It bounds no depth and needs no bound, since it keeps its place in memory and not on the stack. An alert is as deep
// as a key of its event has dots (string_op.c: W_JSON_AddField), and whoever makes a token chooses the keys of its
// metadata, which are in the records of all that the token does: a bound would hide that.
func skipValue(text []byte, at int) (end int, good intact) {
	open, lists := make([]byte, 0, 16), 0 // the closing brackets of what at stands in, and how many are of lists
	for {
		switch at = skipBlanks(text, at); byteAt(text, at) {
		case '"':
			at = skipString(text, at)
		case '{':
			if open, at = append(open, '}'), skipBlanks(text, at+1); byteAt(text, at) != '}' {
				at = skipName(text, at)
				continue
			}
		case '[':
			if open, at, lists = append(open, ']'), skipBlanks(text, at+1), lists+1; byteAt(text, at) != ']' {
				continue
			}
		default:
			at = skipLiteral(text, at)
		}
		for next := byte(0); next != ','; at++ { // closing brackets, until a further value follows
			if len(open) == 0 {
				return at, good
			}
			at = skipBlanks(text, at)
			if next = byteAt(text, at); next != ',' && next != open[len(open)-1] {
				return invalid, good
			}
			if lists == 0 {
				good = intact{at, len(open)}
			}
			if next != ',' {
				open = open[:len(open)-1]
			}
			if next == ']' {
				lists--
			}
		}
		if open[len(open)-1] == '}' {
			at = skipName(text, skipBlanks(text, at))
		}
	}
}

// skipName walks over a member's name and its colon.
func skipName(text []byte, at int) int { return skipColon(text, skipString(text, at)) }

func skipColon(text []byte, at int) int {
	if at = skipBlanks(text, at); byteAt(text, at) != ':' {
		return invalid
	}
	return at + 1
}

func skipString(text []byte, at int) int {
	if byteAt(text, at) != '"' {
		return invalid
	}
	for at++; ; {
		if at+8 <= len(text) { // most of an alert is strings
			plain := plainBytes(binary.LittleEndian.Uint64(text[at:]))
			if plain == 8 {
				at += 8
				continue
			}
			at += plain
		}
		switch c := byteAt(text, at); {
		case c == '"':
			return at + 1
		case c == '\\' && escapes[byteAt(text, at+1)] != 0:
			at += 2
		case c == '\\' && isUnicodeEscape(text[at:]):
			at += len(`\u0000`)
		case c == '\\' || c < ' ':
			return invalid
		default:
			at++
		}
	}
}

// plainBytes counts the bytes of a word before the first quote, backslash or control character (Hacker's Delight, 6-1:
// a subtraction sets the high bit of the first byte that is too low).
func plainBytes(word uint64) int {
	const ones, highs = 0x0101010101010101, 0x8080808080808080
	return bits.TrailingZeros64((((word^'"'*ones)-ones)|((word^'\\'*ones)-ones)|(word-' '*ones))&^word&highs) / 8
}

// escapes are the characters that a backslash and one letter stand for.
var escapes = [256]byte{'"': '"', '\\': '\\', '/': '/', 'b': '\b', 'f': '\f', 'n': '\n', 'r': '\r', 't': '\t'}

func isUnicodeEscape(text []byte) bool {
	return len(text) >= len(`\u0000`) && text[1] == 'u' && isHex(text[2]) && isHex(text[3]) && isHex(text[4]) && isHex(text[5])
}

func isHex(c byte) bool { return '0' <= c && c <= '9' || 'a' <= c && c <= 'f' || 'A' <= c && c <= 'F' }

// skipLiteral walks over true, false, null or a number.
func skipLiteral(text []byte, at int) int {
	switch byteAt(text, at) {
	case 't':
		return skipWord(text, at, "true")
	case 'f':
		return skipWord(text, at, "false")
	case 'n':
		return skipWord(text, at, "null")
	case '-':
		at++
	}
	if byteAt(text, at) == '0' {
		at++
	} else {
		at = skipDigits(text, at)
	}
	if byteAt(text, at) == '.' {
		at = skipDigits(text, at+1)
	}
	if c := byteAt(text, at); c != 'e' && c != 'E' {
		return at
	}
	if c := byteAt(text, at+1); c == '+' || c == '-' {
		at++
	}
	return skipDigits(text, at+1)
}

func skipWord(text []byte, at int, word string) int {
	if !bytes.HasPrefix(text[at:], []byte(word)) {
		return invalid
	}
	return at + len(word)
}

// skipDigits walks over one digit or more.
func skipDigits(text []byte, from int) int {
	at := from
	for at < len(text) && '0' <= text[at] && text[at] <= '9' {
		at++
	}
	if at == from {
		return invalid
	}
	return at
}
