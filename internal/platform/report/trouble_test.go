package report

import (
	"slices"
	"testing"
	"time"
)

func TestATroubleIsReportedWhenItBeginsAndWhenItIsOver(t *testing.T) {
	t.Parallel()
	now := time.Unix(1_800_000_000, 0)
	var said []string
	trouble := NewTrouble(func(what any) { said = append(said, what.(Entry).Text) }, func() time.Time { return now }, "lookup", "well again")
	for _, c := range []struct {
		reason string
		want   []string
	}{
		{"", nil},
		{"sealed", []string{"lookup: sealed"}},
		{"sealed", nil},
		{"unreachable", []string{"lookup: unreachable"}},
		{"sealed", nil}, // they take turns
		{"unreachable", nil},
		{"", []string{"lookup: well again"}},
		{"", nil},
		{"sealed", nil}, // it comes and goes
		{"", []string{"lookup: well again"}},
	} {
		said = nil
		trouble.Set(c.reason)
		if !slices.Equal(said, c.want) || trouble.Reason() != c.reason {
			t.Errorf("%q: reported %q, want %q; it is %q", c.reason, said, c.want, trouble.Reason())
		}
		now = now.Add(time.Minute)
	}
	now = now.Add(sameAgain)
	said = nil
	if trouble.Set("sealed"); !slices.Equal(said, []string{"lookup: sealed"}) {
		t.Errorf("later: reported %q", said)
	}
}
