// Package tier sorts tests into `make test` and `make test-all`.
package tier

import (
	"os"
	"testing"
)

// Slow skips a test that is slow by nature, unless the variable SLOW_TESTS is set, as `make test-all` does.
func Slow(t testing.TB) {
	t.Helper()
	if os.Getenv("SLOW_TESTS") == "" {
		t.Skip("slow: `make test-all` runs it")
	}
}
