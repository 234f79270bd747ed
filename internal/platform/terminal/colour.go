// Package terminal is what a person at a terminal gets besides text: colours, and how far something is. It must never
// be needed to understand what is said: without a terminal the text is the same.
package terminal

import (
	"io"
	"os"

	"golang.org/x/sys/unix"
)

// Colours says whether colours are shown.
type Colours bool

// The colours.
const (
	Bold   = "1"
	Red    = "31"
	Green  = "32"
	Yellow = "33"
)

// ColoursOf shows colours on a terminal, unless the person wants none (no-color.org).
func ColoursOf(w io.Writer) Colours {
	return Colours(os.Getenv("NO_COLOR") == "" && os.Getenv("TERM") != "dumb" && isTerminal(w))
}

func isTerminal(stream any) bool {
	file, ok := stream.(*os.File)
	if !ok {
		return false
	}
	_, err := unix.IoctlGetTermios(int(file.Fd()), unix.TCGETS)
	return err == nil
}

// Paint gives text a colour.
func (c Colours) Paint(colour, text string) string {
	if !c {
		return text
	}
	return "\x1b[" + colour + "m" + text + "\x1b[0m"
}
