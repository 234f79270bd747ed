package notify

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"custom-vault/internal/platform/display"
)

// piece is a part of a text: words, or a command that an operator may paste.
type piece struct {
	text    string
	command bool
}

// pieces reads an event's released field do, in which commands stand between backticks. Untrusted text stands between
// quotation marks, and never counts as a command.
func pieces(text string) []piece {
	var found []piece
	add := func(text string, command bool) {
		if text != "" {
			found = append(found, piece{text, command})
		}
	}
	begin, quoted := 0, false
	for i := 0; i < len(text); i++ {
		switch {
		case quoted && text[i] == '\\':
			i++
		case text[i] == '"':
			quoted = !quoted
		case text[i] == '`' && !quoted:
			end := strings.IndexByte(text[i+1:], '`')
			if end < 0 {
				continue
			}
			add(text[begin:i], false)
			add(text[i+1:i+1+end], true)
			i += 1 + end
			begin = i + 1
		}
	}
	add(text[min(begin, len(text)):], false)
	return found
}

// gap is a character without a width. It keeps programs from taking a name for a person to call, or for a link.
const gap = "\u200b"

// inert is text that calls nobody and becomes no link, whatever a stranger has written into it. It looks the same.
func inert(text string) string {
	var out strings.Builder
	for i, r := range text {
		switch before, _ := utf8.DecodeLastRuneInString(text[:i]); {
		case r == '`':
			r = '\'' // or it would begin a command
		case before == '@', before == '<', before == ']' && r == '(', before == '{' && r == '{',
			before == '&' && r != ' ',                                      // Markdown makes an @ of &commat;
			before == ':' && (r == '/' || r == '+' || unicode.IsLetter(r)), // mailto:x, and not 14:39
			before == '.' && unicode.IsLetter(r):                           // example.com, and not 10.0.0.7
			out.WriteString(gap)
		}
		out.WriteRune(r)
	}
	return out.String()
}

// mark stands where something was cut off.
const mark = "…"

// form writes words and commands as a service wants them.
type form struct {
	words, command func(string) string
}

// write writes pieces, at most so many bytes. What does not fit is left out behind a mark; no command is cut.
func (f form) write(most int, all ...piece) string {
	var out strings.Builder
	most -= len(mark)
	for _, p := range all {
		text := f.command(p.text)
		if !p.command {
			text = f.words(p.text)
		}
		if out.Len()+len(text) <= most {
			out.WriteString(text)
			continue
		}
		for part := p.text; !p.command && part != ""; {
			part = display.Prefix(part, len(part)*3/4)
			if text = f.words(part); out.Len()+len(text) <= most {
				out.WriteString(text)
				break
			}
		}
		return out.String() + mark
	}
	return out.String()
}

// plain is the form of a service that shows text as it is.
var plain = form{words: inert, command: func(text string) string { return text }}

// words are pieces without a command.
func words(text string) piece { return piece{text: text} }
