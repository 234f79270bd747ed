package terminal

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
)

// ErrNobody says that nobody sits at a terminal who could answer.
var ErrNobody = errors.New("there is no terminal to ask at")

// Ask asks a person, and returns the line that is typed. The question goes to the terminal also where the output goes
// elsewhere. It ends with ctx, too.
func Ask(ctx context.Context, in io.Reader, question string) (string, error) {
	if !isTerminal(in) {
		return "", ErrNobody
	}
	screen, _ := in.(*os.File) // for a process that has left the terminal's session
	if own, err := os.OpenFile("/dev/tty", os.O_WRONLY, 0); err == nil {
		defer own.Close()
		screen = own
	}
	if _, err := fmt.Fprint(screen, question+" "); err != nil {
		return "", ErrNobody
	}
	type typed struct {
		line string
		err  error
	}
	answer := make(chan typed, 1)
	go func() { // it waits for the person, at the latest until the process ends
		line, err := bufio.NewReader(in).ReadString('\n') // a terminal gives one line at a time
		answer <- typed{strings.TrimSpace(line), err}
	}()
	select {
	case <-ctx.Done():
		fmt.Fprintln(screen)
		return "", ctx.Err()
	case a := <-answer:
		return a.line, a.err
	}
}
