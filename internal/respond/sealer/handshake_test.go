package sealer

import (
	"io"
	"os"
	"testing"
)

func TestOnlyAnAbortOfExecdStopsAnOrder(t *testing.T) {
	t.Parallel()
	for answer, want := range map[string]bool{
		`{"command": "abort"}`: true, `{"command":"continue","parameters":{"command":"abort"}}`: false, "abort": false, "": false,
	} {
		stdin, execd, err := os.Pipe()
		if err != nil {
			t.Fatal(err)
		}
		_, _ = execd.WriteString(answer)
		_ = execd.Close()
		if got := CheckKeys(stdin, io.Discard); got != want {
			t.Errorf("%q: abort is %t", answer, got)
		}
		_ = stdin.Close()
	}
}
