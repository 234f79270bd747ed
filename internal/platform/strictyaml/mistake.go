package strictyaml

import (
	"errors"
	"fmt"
	"strings"
)

// Mistake is one thing that is wrong.
type Mistake struct {
	File    string
	Line    int // 0: it has no place
	Column  int
	Text    string
	Excerpt string // the lines around it, with a caret below the place
}

func (m Mistake) String() string {
	var out strings.Builder
	if m.File != "" {
		out.WriteString(m.File + ":")
	}
	if m.Line > 0 {
		fmt.Fprintf(&out, "%d:%d:", m.Line, m.Column)
	}
	if out.Len() > 0 {
		out.WriteByte(' ')
	}
	out.WriteString(m.Text)
	if m.Excerpt != "" {
		out.WriteString("\n" + m.Excerpt)
	}
	return out.String()
}

// Mistakes are all that is wrong with a document, in its order.
type Mistakes []Mistake

func (m Mistakes) Error() string {
	all := make([]string, len(m))
	for i, mistake := range m {
		all[i] = mistake.String()
	}
	return strings.Join(all, "\n\n")
}

// In names the file in which the mistakes were made.
func In(file string, err error) error {
	var mistakes Mistakes
	if !errors.As(err, &mistakes) {
		return err
	}
	named := make(Mistakes, len(mistakes))
	for i, mistake := range mistakes {
		mistake.File = file
		named[i] = mistake
	}
	return named
}

func (d *Document) mistake(at place, text string) Mistake {
	return Mistake{Line: at.line, Column: at.column, Text: text, Excerpt: d.excerpt(at)}
}

// around is how many lines stand before and after the one with the mistake.
const around = 2

func (d *Document) excerpt(at place) string {
	if at.line < 1 || at.line > len(d.lines) {
		return ""
	}
	var out strings.Builder
	for line := max(1, at.line-around); line <= min(len(d.lines), at.line+around); line++ {
		text := strings.ReplaceAll(strings.TrimRight(d.lines[line-1], "\r"), "\t", " ")
		if line == len(d.lines) && text == "" && line != at.line {
			break // behind the last newline
		}
		mark := " "
		if line == at.line {
			mark = ">"
		}
		fmt.Fprintf(&out, "%s %2d | %s\n", mark, line, text)
		if line == at.line {
			margin := len(fmt.Sprintf("> %2d | ", line))
			out.WriteString(strings.Repeat(" ", margin+max(0, at.column-1)) + "^\n")
		}
	}
	return strings.TrimRight(out.String(), "\n")
}
