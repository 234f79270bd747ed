package terminal

import "testing"

func TestTheBarKeepsItsWidth(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		read, size int64
		want       string
	}{
		{0, 0, "[                              ]   0 % of 0 MB"},
		{5 << 20, 10 << 20, "[===============               ]  50 % of 10 MB"},
		{11 << 20, 10 << 20, "[==============================] 100 % of 10 MB"},
	} {
		if got := bar(c.read, c.size); got != c.want {
			t.Errorf("%q, want %q", got, c.want)
		}
	}
}
