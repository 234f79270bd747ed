package recorded

import (
	"strings"
	"testing"
	"time"
)

func TestRecyclingOverwritesNoLineThatStillWaits(t *testing.T) {
	t.Parallel()
	var want, got strings.Builder
	for second := range 500 { // a minute of them waits for late ones
		want.WriteString(at(second))
	}
	lines, err := Open(t.Context(), []string{write(t, "alerts.json", []byte(want.String()))}, time.Minute)
	if err != nil {
		t.Fatal(err)
	}
	defer lines.Close()
	buffers := make(map[*byte]bool)
	for {
		some, err := lines.Next(7)
		if err != nil {
			t.Fatal(err)
		}
		if len(some) == 0 {
			break
		}
		for _, line := range some {
			got.Write(line.Text)
			buffers[&line.Text[0]] = true
		}
		lines.Recycle(some)
	}
	if got.String() != want.String() {
		t.Errorf("the lines are:\n%s", &got)
	}
	if len(buffers) > 250 {
		t.Errorf("500 lines took %d buffers", len(buffers))
	}
}
