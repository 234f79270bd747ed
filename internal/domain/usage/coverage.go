package usage

import (
	"cmp"
	"slices"
	"time"
)

// MaxSilence is the longest time without a request that does not count as a gap in the log.
const MaxSilence = time.Hour

// Span is a period, with both ends.
type Span struct {
	From  time.Time `json:"from"`
	Until time.Time `json:"until"`
}

// Spans are periods in order, which do not overlap.
type Spans []Span

// search returns the index of the first span that ends at a time or later.
func (s Spans) search(at time.Time) int {
	i, _ := slices.BinarySearchFunc(s, at, func(span Span, at time.Time) int { return span.Until.Compare(at) })
	return i
}

// Contains reports whether a time lies in one of the spans.
func (s Spans) Contains(at time.Time) bool { return s.Overlaps(Span{at, at}) }

// Overlaps reports whether a period has a moment in common with one of the spans.
func (s Spans) Overlaps(other Span) bool {
	i := s.search(other.From)
	return i < len(s) && !s[i].From.After(other.Until)
}

// With adds a period, and joins it with the spans that are at most MaxSilence away. It may change s.
func (s Spans) With(added Span) Spans { return s.join(added, MaxSilence) }

// Union returns the moments that are in any of the periods, which may be in any order.
func Union(periods ...Span) Spans {
	var all Spans
	for _, span := range periods {
		all = all.join(span, 0)
	}
	return all
}

func (s Spans) join(added Span, within time.Duration) Spans {
	first := s.search(added.From.Add(-within))
	end := first
	for ; end < len(s) && s[end].From.Sub(added.Until) <= within; end++ {
		added.From = earlier(added.From, s[end].From)
		added.Until = later(added.Until, s[end].Until)
	}
	return slices.Replace(s, first, end, added)
}

func earlier(a, b time.Time) time.Time {
	if b.Before(a) {
		return b
	}
	return a
}

func later(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}

// GapReason says why a period is a gap.
type GapReason string

// The reasons.
const (
	GapSilent GapReason = "no_records"   // Vault was idle, or its log is missing
	GapLost   GapReason = "records_lost" // an agent lost some of the period's records
)

// Gap is a period for which the index may lack requests.
type Gap struct {
	Span
	Reason GapReason `json:"reason"`
}

// MaxGaps is how many gaps an answer names.
const MaxGaps = 20

// Coverage says what an answer is based on. The times are zero if the index is empty.
type Coverage struct {
	Since    time.Time `json:"since,omitzero"`
	Until    time.Time `json:"until,omitzero"`
	Gaps     []Gap     `json:"gaps"` // the longest first
	GapCount int       `json:"gap_count"`
	// Capped is the number of identities that reached the limit of rows, and so lost their oldest ones.
	Capped int `json:"capped_identities"`
}

// NewCoverage describes an index that has counted some periods, in which records of other periods were lost.
func NewCoverage(counted, lost []Span, capped int) Coverage {
	c := Coverage{Gaps: []Gap{}, Capped: capped}
	var spans Spans
	for _, span := range counted {
		spans = spans.With(span)
	}
	if len(spans) == 0 {
		return c
	}
	c.Since = spans[0].From
	c.Until = spans[len(spans)-1].Until
	for i := 1; i < len(spans); i++ {
		c.Gaps = append(c.Gaps, Gap{Span{spans[i-1].Until, spans[i].From}, GapSilent})
	}
	for _, span := range Union(lost...) {
		c.Gaps = append(c.Gaps, Gap{span, GapLost})
	}
	slices.SortStableFunc(c.Gaps, func(a, b Gap) int { return cmp.Compare(b.Until.Sub(b.From), a.Until.Sub(a.From)) })
	c.GapCount = len(c.Gaps)
	c.Gaps = c.Gaps[:min(len(c.Gaps), MaxGaps)]
	return c
}

// NotBefore returns the coverage of an index that has forgotten what was last used before a time.
func (c Coverage) NotBefore(oldest time.Time) Coverage {
	if c.Since.Before(oldest) && c.Until.After(oldest) {
		c.Since = oldest.UTC().Truncate(time.Second)
	}
	return c
}

// Without returns the parts of the spans that are outside others.
func (s Spans) Without(others Spans) Spans {
	var rest Spans
	for _, span := range s {
		for _, other := range others[others.search(span.From):] {
			if other.From.After(span.Until) {
				break
			}
			if other.From.After(span.From) {
				rest = append(rest, Span{span.From, other.From.Add(-time.Millisecond)})
			}
			span.From = other.Until.Add(time.Millisecond)
		}
		if !span.From.After(span.Until) {
			rest = append(rest, span)
		}
	}
	return rest
}
