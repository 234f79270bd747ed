package wait

import (
	"slices"
	"testing"
)

func TestAllDoesEachOnce(t *testing.T) {
	t.Parallel()
	for _, n := range []int{0, 1, 2, 1000} {
		calls := make([]int, n)
		All(n, func(i int) { calls[i]++ })
		if !slices.Equal(calls, slices.Repeat([]int{1}, n)) {
			t.Errorf("calls for %d: %v", n, calls)
		}
	}
}
