package ledger

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"golang.org/x/mod/sumdb/tlog"

	"custom-vault/internal/platform/display"
)

// Anchor is a head that somebody else has held since it went out.
type Anchor struct {
	Signed
	At    time.Time `json:"at"`    // when it had arrived
	Place string    `json:"place"` // where it was found
}

// Fault is what is wrong with a ledger.
type Fault string

// The faults.
const (
	Changed   Fault = "changed"   // entries are not as they were written
	Missing   Fault = "missing"   // entries in the middle are gone
	Cut       Fault = "cut"       // the last entries are gone
	Rewritten Fault = "rewritten" // the ledger was made anew from some entry on
)

// Problem is a fault and where it is.
type Problem struct {
	Fault Fault     `json:"fault"`
	First int64     `json:"first"` // entry; -1: none
	Last  int64     `json:"last"`
	Since time.Time `json:"since,omitzero"` // it was not so before, as far as that is known
	Text  string    `json:"text"`
}

// Act is something that was begun, and of which the ledger does not say how it ended.
type Act struct {
	ID    string    `json:"id"`
	Kind  Kind      `json:"kind"`  // of its last entry
	Since time.Time `json:"since"` // of its last entry
	Seq   int64     `json:"entry"`
	Text  string    `json:"text"` // of its last entry
	// Doubt: nobody works on it any more, or its time is over. It may have had its effect. A question to people has
	// none.
	Doubt bool      `json:"in_doubt"`
	due   time.Time // see Entry
}

// question says whether people have still to answer: nothing was sent.
func (a Act) question() bool { return a.Kind == Asked || a.Kind == Answered }

// Report is what a check has found.
type Report struct {
	Entries  int64     `json:"entries"`
	First    time.Time `json:"first,omitzero"`
	Last     time.Time `json:"last,omitzero"`
	Root     string    `json:"root,omitempty"` // over all entries; empty where some are missing
	Keys     []string  `json:"keys"`           // that signed its heads, the oldest first; then others that the caller knows
	Problems []Problem `json:"problems"`
	More     int       `json:"more_problems,omitempty"` // than are listed
	Open     []Act     `json:"open"`
	// Held is how many heads of this ledger others have held, Newest the newest that fits, and Unknown how many heads
	// were signed by keys that the ledger does not name.
	Held    int     `json:"heads_held"`
	Newest  *Anchor `json:"newest_head,omitempty"`
	Unknown int     `json:"heads_of_others"`
}

// maxProblems is how many problems are listed.
const maxProblems = 100

// Check reads a ledger from its first entry to its last, and holds it against the heads that others have.
type Check struct {
	report  Report
	keys    []string // that the caller knows
	levels  levels
	anchors []Anchor
	sizes   []int64 // of anchors, which are still ahead
	roots   map[int64]tlog.Hash
	open    map[string]Act
	began   []Act // entries that begin the ledger or go on with another key
}

// NewCheck begins a check. keys are public keys that the caller knows to be this ledger's, beside those that it names.
func NewCheck(anchors []Anchor, keys ...string) *Check {
	sizes := make(map[int64]bool)
	for _, a := range anchors {
		sizes[a.Size] = true
	}
	return &Check{
		report: Report{Keys: []string{}, Problems: []Problem{}, Open: []Act{}}, keys: keys, anchors: anchors, sizes: slices.Sorted(maps.Keys(sizes)), roots: make(map[int64]tlog.Hash), open: make(map[string]Act),
	}
}

// Add takes the next entry.
func (c *Check) Add(row Row) {
	if gone := c.levels.size; row.Seq > gone {
		c.found(Missing, gone, row.Seq-1, c.report.Last, "missing: they were deleted")
		c.levels.skip(row.Seq)
	}
	e, err := row.Decode()
	hashes := make([]tlog.Hash, len(row.Hashes)/tlog.HashSize)
	for i := range hashes {
		copy(hashes[i][:], row.Hashes[i*tlog.HashSize:])
	}
	same := len(hashes) > 0 && hashes[0] == tlog.RecordHash([]byte(row.Entry))
	below := c.levels.add(hashes, same)
	switch {
	case !same || err != nil:
		c.found(Changed, row.Seq, row.Seq, cmp.Or(c.report.Last, e.At), "altered: the text or the hash was changed")
	case string(e.Kind) != row.Kind || e.ID != row.ID || e.Incident != row.Incident:
		c.found(Changed, row.Seq, row.Seq, e.At, "filed under the wrong kind, id or incident: these columns were changed")
	case below > 0:
		c.found(Changed, row.Seq+1-below, row.Seq, c.report.Last, "altered: one of them was changed, swapped or "+
			"replaced, with its hash")
	}
	if err == nil {
		c.take(row.Seq, e)
	}
	for len(c.sizes) > 0 && c.sizes[0] <= c.levels.size {
		if root, ok := c.levels.root(); ok && c.sizes[0] == c.levels.size {
			c.roots[c.sizes[0]] = root
		}
		c.sizes = c.sizes[1:]
	}
}

// Strays takes how many rows have a number that no entry can have.
func (c *Check) Strays(rows int64) {
	if rows > 0 {
		c.report.Problems = append(c.report.Problems, Problem{Fault: Changed, First: -1, Last: -1,
			Text: display.Count(rows, "row") + " in the table cannot be from custom-vault: entries were added or renumbered"})
	}
}

// take notes what an entry tells.
func (c *Check) take(seq int64, e Entry) {
	if c.report.First.IsZero() {
		c.report.First = e.At
	}
	c.report.Last = e.At
	if e.Key != "" && !slices.Contains(c.report.Keys, e.Key) {
		c.report.Keys = append(c.report.Keys, e.Key)
		c.began = append(c.began, Act{Since: e.At, Seq: seq, Text: e.Text})
	}
	switch {
	case e.Act == "", e.Kind == Reopened: // 0.1.0 has named the act there, which had ended
	case e.Ends:
		delete(c.open, e.Act)
	default:
		c.open[e.Act] = Act{ID: e.Act, Kind: e.Kind, Since: e.At, Seq: seq, Text: e.Text, due: cmp.Or(e.Due, e.At.Add(time.Minute))}
	}
}

// found adds a problem. The text goes on after "the entries are".
func (c *Check) found(fault Fault, first, last int64, since time.Time, text string) {
	good := int64(1) // entries up to here are as others have held them; the first one explains nothing
	if c.report.Newest != nil {
		good = max(good, c.report.Newest.Size)
	}
	for _, b := range c.began { // the ledger may know why itself
		if (fault == Cut || fault == Rewritten) && b.Seq >= good {
			text += fmt.Sprintf(". Entry %d of %s says: %s", b.Seq, stamp(b.Since), b.Text)
		}
	}
	if len(c.report.Problems) >= maxProblems && fault != Cut && fault != Rewritten {
		c.report.More++
		return
	}
	which := fmt.Sprintf("Entry %d is", first)
	if last > first {
		which = fmt.Sprintf("Entries %d to %d are", first, last)
	}
	c.report.Problems = append(c.report.Problems, Problem{Fault: fault, First: first, Last: last, Since: since, Text: which + " " + text})
}

// End ends the check. working says whether a daemon is at work on this ledger.
func (c *Check) End(now time.Time, working bool) Report {
	c.report.Entries = c.levels.size
	if root, ok := c.levels.root(); ok {
		c.report.Root = root.String()
	}
	for _, act := range c.open {
		act.Doubt = !act.question() && (!working || now.After(act.due))
		c.report.Open = append(c.report.Open, act)
	}
	slices.SortFunc(c.report.Open, func(a, b Act) int { return cmp.Compare(a.Seq, b.Seq) })
	for _, key := range c.keys {
		if !slices.Contains(c.report.Keys, key) {
			c.report.Keys = append(c.report.Keys, key)
		}
	}
	c.compare()
	return c.report
}

// compare holds the ledger against its heads.
func (c *Check) compare() {
	var held []Anchor
	for _, a := range c.anchors {
		if a.Verified(c.report.Keys) {
			held = append(held, a)
		} else {
			c.report.Unknown++
		}
	}
	c.report.Held = len(held)
	slices.SortFunc(held, func(a, b Anchor) int { return cmp.Or(cmp.Compare(a.Size, b.Size), a.At.Compare(b.At)) })
	var wrong *Anchor
	for i, a := range held {
		root, known := c.roots[a.Size]
		switch {
		case a.Size > c.levels.size:
			last := held[len(held)-1]
			c.found(Cut, c.levels.size, last.Size-1, last.At, "missing at the end: the ledger had them at "+stamp(last.At)+" ("+last.Place+")")
			return
		case !known || wrong != nil: // entries before it are missing, or it is told already
		case root == a.Root:
			c.report.Newest = &held[i]
		default:
			wrong = &held[i]
			first, since := int64(0), time.Time{}
			if good := c.report.Newest; good != nil {
				first, since = good.Size, good.At
			}
			c.found(Rewritten, first, a.Size-1, since,
				"not those that the ledger had at "+stamp(a.At)+" ("+a.Place+"): the ledger was rewritten from there on")
		}
	}
}

func stamp(t time.Time) string { return t.UTC().Format(time.RFC3339) }
