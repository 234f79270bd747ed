// Package view turns results into text and HTML for people, and into exit codes for scripts. A type here has the JSON
// form of the result that it shows. It must never ask the daemon, read a store, or decide anything. What others have
// written reaches a terminal or a page only through package display.
package view

import (
	"fmt"
	"io"
	"strings"
	"time"

	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/terminal"
)

// Result is what a command prints. One that is an exit.Coder also gives the command its exit code.
type Result interface {
	Write(w io.Writer, now time.Time) error
}

const maxText = 160 // bytes of a name or a path

// page is what a person reads: lines of at most 80 columns.
type page struct {
	strings.Builder
	colours terminal.Colours
}

// say writes a text behind its name. Further lines of the same matter have no name.
func (p *page) say(name, text string) {
	for i, line := range display.Wrap(text, columns-indent) {
		if i > 0 {
			name = ""
		}
		fmt.Fprintf(p, "%s%s\n", p.colours.Paint(terminal.Bold, fmt.Sprintf("%-*s", indent, name)), line)
	}
}

// list writes a text below others, with the lines that follow further in.
func (p *page) list(in int, mark, text string) {
	for i, line := range display.Wrap(text, columns-in-len(mark)) {
		if i > 0 {
			mark = strings.Repeat(" ", len(mark))
		}
		fmt.Fprintf(p, "%*s%s%s\n", in, "", mark, line)
	}
}

// command writes a command so that it can be copied whole: where it is too long, the shell reads on in the next line.
func (p *page) command(in int, text string) {
	text = display.Visible(text)
	if len(text)+in <= columns {
		fmt.Fprintf(p, "%*s%s\n", in, "", text)
		return
	}
	line := ""
	for _, word := range strings.Fields(text) {
		if line != "" && in+len(line)+1+len(word)+len(` \`) > columns {
			fmt.Fprintf(p, "%*s%s \\\n", in, "", line)
			line = " "
		}
		line = strings.TrimPrefix(line+" "+word, " ")
	}
	fmt.Fprintf(p, "%*s%s\n", in, "", line)
}

// fact is one matter of those that are needed first.
type fact struct {
	Name  string
	Text  string
	List  []string
	After []string
}

// line writes one line, whatever its arguments hold.
func (p *page) line(format string, args ...any) {
	p.WriteString(display.Visible(fmt.Sprintf(format, args...)))
	p.WriteByte('\n')
}
