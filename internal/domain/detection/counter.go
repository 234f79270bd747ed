package detection

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"slices"
	"time"
)

// frequency makes a rule match only after earlier lines from the same agent and location have ended in another rule.
type frequency struct {
	rule      int    // in which the earlier lines have ended
	times     int    // how many lines, with the one that matches
	seconds   int64  // the age of the oldest, at most
	same      string // a field that is equal in all; empty: none
	different string // a field in which the last one differs from the others; empty: none
}

// usesUp reports whether a match makes the rule begin again at zero. As in analysisd, one that needs two lines does not.
func (f *frequency) usesUp() bool { return f.times > 2 }

// Bounds of the counter.
const (
	maxSeries    = 20_000 // lines of further series are not counted
	seriesLength = 11     // no rule needs more earlier lines
	// disorderSeconds is how much older than its predecessor a line may be, and still find all that it counts with.
	disorderSeconds = 10
)

// Mark identifies the line at which a rule that counts has begun again.
type Mark uint64

// digest stands for a text of any length. The zero digest is a field that is missing.
type digest [sha256.Size]byte

func digestOf(line fields, name string) digest {
	text, ok := line.Field(name)
	if name == "" || !ok {
		return digest{}
	}
	return sha256.Sum256(text)
}

// series is the lines that count together, the oldest first.
type series struct {
	seconds int64 // how long they are kept
	lines   []countedLine
}

type countedLine struct {
	mark      Mark
	at        int64 // Unix seconds
	different digest
	brief     string // of an audit record
	used      bool   // neither it nor any line before it counts any more
}

// counter remembers the lines that rules count. Its only clock is the time of the newest line.
type counter struct {
	counted map[int]*frequency // by the rule whose lines are counted: the longest of the frequencies that count them
	series  map[digest]*series
	now     int64
}

func newCounter() *counter {
	c := &counter{counted: make(map[int]*frequency), series: make(map[digest]*series)}
	for _, r := range table {
		if r.counts == nil {
			continue
		}
		if known := c.counted[r.counts.rule]; known == nil || known.seconds < r.counts.seconds {
			c.counted[r.counts.rule] = r.counts
		}
	}
	return c
}

// seriesKey names the series of an event. ok is false if the line lacks the field that has to be the same.
func seriesKey(f *frequency, e *Event, line fields) (key digest, ok bool) {
	same, found := line.Field(f.same)
	if f.same == "" {
		same, found = nil, true
	}
	return sha256.Sum256(fmt.Appendf(nil, "%d %q %q %s", f.rule, e.Agent, e.Location, same)), found
}

// earlier returns the lines that make a rule match, the newest first, or nil if there are too few.
func (c *counter) earlier(f *frequency, e *Event, line fields) []countedLine {
	key, ok := seriesKey(f, e, line)
	s := c.series[key]
	if !ok || s == nil {
		return nil
	}
	own := digestOf(line, f.different)
	var found []countedLine
	for _, old := range slices.Backward(s.lines) {
		if old.used || e.At.Unix()-old.at > f.seconds {
			break
		}
		if own != (digest{}) && own == old.different {
			continue
		}
		found = append(found, old)
		if len(found) == f.times-1 {
			return found
		}
	}
	return nil
}

// remember adds a line that has ended in a rule, if that rule's lines are counted.
func (c *counter) remember(rule int, e *Event, line fields, brief func() string) {
	f := c.counted[rule]
	if f == nil {
		return
	}
	key, ok := seriesKey(f, e, line)
	if !ok {
		return
	}
	s := c.series[key]
	if s == nil {
		if len(c.series) >= maxSeries {
			return
		}
		s = &series{seconds: f.seconds}
		c.series[key] = s
	}
	if len(s.lines) == seriesLength {
		s.lines = slices.Delete(s.lines, 0, 1)
	}
	id := sha256.Sum256([]byte(e.ID))
	s.lines = append(s.lines, countedLine{
		mark: Mark(binary.BigEndian.Uint64(id[:])), at: e.At.Unix(), different: digestOf(line, f.different), brief: brief(),
	})
}

// useUp makes the series of a rule that has matched begin again.
func (c *counter) useUp(f *frequency, e *Event, line fields) {
	key, _ := seriesKey(f, e, line)
	lines := c.series[key].lines
	lines[len(lines)-1].used = true
}

// advance sets the clock, and once a second forgets the lines that are too old. It also forgets those that a clock which was
// set back has left in the future.
func (c *counter) advance(to time.Time) {
	now := to.Unix()
	if now <= c.now && now >= c.now-disorderSeconds {
		return
	}
	c.now = now
	for key, s := range c.series {
		s.lines = slices.DeleteFunc(s.lines, func(l countedLine) bool {
			return l.at < now-s.seconds-disorderSeconds || l.at > now+disorderSeconds
		})
		if len(s.lines) == 0 {
			delete(c.series, key)
		}
	}
}

// Counts returns what a new Classifier needs to count on from here: it has to classify the lines again from the time since on,
// and then Restore the marks. since is zero if no line is remembered.
func (c *Classifier) Counts() (since time.Time, marks []Mark) {
	for _, s := range c.counter.series {
		for _, l := range slices.Backward(s.lines) {
			if at := time.Unix(l.at, 0); since.IsZero() || at.Before(since) {
				since = at
			}
			if l.used {
				marks = append(marks, l.mark)
				break
			}
		}
	}
	slices.Sort(marks)
	return since, marks
}

// Restore takes the marks of Counts. They replace those that came of classifying only the last lines again.
func (c *Classifier) Restore(marks []Mark) {
	for _, s := range c.counter.series {
		for i := range s.lines {
			_, s.lines[i].used = slices.BinarySearch(marks, s.lines[i].mark)
		}
	}
}
