package display

import (
	"strings"
	"unicode"
)

// Wrap breaks a line between its words into lines that take at most so many columns of a terminal. A word that is
// longer is broken, too.
func Wrap(s string, columns int) []string {
	var lines []string
	line, used := "", 0
	for _, word := range strings.Fields(Visible(s)) {
		if used > 0 && used+1+width(word) <= columns {
			line, used = line+" "+word, used+1+width(word)
			continue
		}
		if used > 0 {
			lines = append(lines, line)
		}
		for width(word) > columns {
			head := fitting(word, columns)
			lines, word = append(lines, head), word[len(head):]
		}
		line, used = word, width(word)
	}
	return append(lines, line)
}

// fitting is the beginning of a word that takes at most so many columns: a character at the least.
func fitting(word string, columns int) string {
	for i, r := range word {
		if columns -= widthOf(r); columns < 0 && i > 0 {
			return word[:i]
		}
	}
	return word
}

func width(s string) (columns int) {
	for _, r := range s {
		columns += widthOf(r)
	}
	return columns
}

// wide are characters that take two columns: those of East Asia, and pictures.
var wide = &unicode.RangeTable{
	R16: []unicode.Range16{{Lo: 0x1100, Hi: 0x115f, Stride: 1}, {Lo: 0x2e80, Hi: 0xa4cf, Stride: 1}, {Lo: 0xac00, Hi: 0xd7a3, Stride: 1}, {Lo: 0xf900, Hi: 0xfaff, Stride: 1}, {Lo: 0xfe30, Hi: 0xfe6f, Stride: 1}, {Lo: 0xff00, Hi: 0xff60, Stride: 1}},
	R32: []unicode.Range32{{Lo: 0x1f300, Hi: 0x1faff, Stride: 1}, {Lo: 0x20000, Hi: 0x3fffd, Stride: 1}},
}

func widthOf(r rune) int {
	if r >= 0x1100 && unicode.Is(wide, r) {
		return 2
	}
	return 1
}
