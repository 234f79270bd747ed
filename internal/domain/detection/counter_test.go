package detection

import (
	"fmt"
	"testing"
	"time"
)

// The counter keeps one series for each rule that is counted, and only follows rules that count at the end of the tree.
func TestTheRulesThatCountFitTheCounter(t *testing.T) {
	t.Parallel()
	counted := newCounter().counted
	for _, r := range table {
		for _, parent := range table {
			if parent.counts != nil && len(r.parents) > 0 && r.parents[0] == parent.id {
				t.Errorf("rule %d is a child of rule %d, which counts", r.id, parent.id)
			}
		}
		if f := r.counts; f != nil {
			kept := counted[f.rule]
			if f.same != kept.same || f.different != kept.different || f.times-1 > seriesLength {
				t.Errorf("rule %d counts %+v, and the counter keeps %+v", r.id, f, kept)
			}
		}
	}
}

func requestBy(accessor string, at time.Time) *Event {
	text := fmt.Sprintf(`{"auth":{"accessor":%q},"request":{"operation":"read","path":"secret/a"},"type":"request"}`, accessor)
	return &Event{ID: accessor + at.String(), At: at, Text: []byte(text)}
}

func TestTheCounterIsBoundedAndForgets(t *testing.T) {
	t.Parallel()
	c, now := NewClassifier(), time.Unix(1_800_000_000, 0)
	for i := range maxSeries + 10 {
		c.Classify(requestBy(fmt.Sprint(i), now))
	}
	if len(c.counter.series) != maxSeries {
		t.Errorf("%d series", len(c.counter.series))
	}
	for _, step := range []time.Duration{2 * time.Minute, -time.Hour} {
		now = now.Add(step)
		c.Classify(requestBy(step.String(), now))
		if since, _ := c.Counts(); len(c.counter.series) != 1 || !since.Equal(now) {
			t.Errorf("after %s: %d series, since %s", step, len(c.counter.series), since)
		}
	}
}
