package terminal

import (
	"testing"

	"custom-vault/test/golden"
)

func TestTheBarKeepsItsWidth(t *testing.T) {
	t.Parallel()
	golden.Check(t, "", bar(0, 0), bar(5<<20, 10<<20), bar(11<<20, 10<<20))
}
