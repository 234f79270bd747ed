package terminal

import (
	"context"
	"fmt"
	"io"
	"strings"
	"time"
)

// showEvery is how often a person sees how far it is.
const showEvery = 200 * time.Millisecond

// ShowProgress shows somebody at a terminal a bar of how many bytes are read, until it is stopped. Then the line is
// gone.
func ShowProgress(w io.Writer, howFar func() (read, size int64)) (stop func()) {
	if !isTerminal(w) {
		return func() {}
	}
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		ticks := time.NewTicker(showEvery)
		defer ticks.Stop()
		for {
			select {
			case <-ctx.Done():
				fmt.Fprint(w, "\r\x1b[K")
				return
			case <-ticks.C:
				fmt.Fprint(w, "\r"+bar(howFar()))
			}
		}
	}()
	return func() {
		cancel()
		<-ended
	}
}

// barWidth is in characters.
const barWidth = 30

func bar(read, size int64) string {
	percent := min(100*read/max(size, 1), 100)
	return fmt.Sprintf("[%-*s] %3d %% of %d MB", barWidth, strings.Repeat("=", int(percent)*barWidth/100), percent, size>>20)
}
