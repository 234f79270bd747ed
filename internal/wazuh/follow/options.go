package follow

import (
	"time"

	"custom-vault/internal/platform/report"
)

// Source says which of the two files a line came from.
type Source string

// The two sources.
const (
	Alerts  Source = "alerts"
	Journal Source = "journal"
)

// Start says where to begin when there is no bookmark.
type Start int

const (
	// AtEnd begins after the last whole line that is there.
	AtEnd Start = iota
	// AtBegin begins with the oldest file that is there, compressed ones included.
	AtBegin
)

// Options are what a caller may choose. The zero value is a working default.
type Options struct {
	// Start and Since matter only without a bookmark. Since, when it is set, begins with the files of that time and
	// passes over lines whose time stamp is earlier; lines without one are delivered.
	Start Start
	Since time.Time

	// NotBefore, when it is set, passes over all lines whose time stamp is earlier, however late they are written.
	NotBefore time.Time

	// Keep says whether a line is worth delivering; nil keeps all. It is called for every line and must be fast; line
	// is valid only during the call.
	Keep func(line []byte) bool

	// Report takes what happens, such as a SourceStatus, from within Next and Open; nil for nobody.
	Report report.Func

	// OnStatus is told why the source cannot be read, and nil when it can again, from within Next and Open; may be nil.
	OnStatus func(source string, err error)

	// MaxLine is the longest line in bytes, without its newline. Default 4 MiB.
	MaxLine int
	// Poll is how often the files are looked at without having been woken by inotify. Default 1 s.
	Poll time.Duration
	// Progress is how long Next waits at most before it returns a bookmark that has moved over lines that Keep turned
	// down. Default 5 s.
	Progress time.Duration
	// Quiet is how long Next waits at most for something to come, before it returns an empty batch that says until when
	// there was nothing; 0 is for ever. The first call does not wait so long: its caller learns at once that nothing is
	// left from before.
	Quiet time.Duration
	// CaughtUp is when an earlier follower of the source had last read all that there was; by default it is now.
	CaughtUp time.Time
	// Settle is how long a file that has a successor must have been quiet before it is given up; what then remains of
	// it without a newline is a Gap. Lines are not delayed by it: the successor is read at once. Default 1 min.
	Settle time.Duration
	// Now is the clock; default time.Now.
	Now func() time.Time

	unwatched bool // no inotify, for tests that open thousands
	measuring bool // only Unread is asked: no inotify, and no archive is read up to the bookmark
}

func (o Options) withDefaults() Options {
	if o.MaxLine <= 0 {
		o.MaxLine = 4 << 20
	}
	if o.Poll <= 0 {
		o.Poll = time.Second
	}
	if o.Progress <= 0 {
		o.Progress = 5 * time.Second
	}
	if o.Settle <= 0 {
		o.Settle = time.Minute
	}
	if o.Now == nil {
		o.Now = time.Now
	}
	if o.CaughtUp.IsZero() {
		o.CaughtUp = o.Now()
	}
	if o.Report == nil {
		o.Report = report.Nobody
	}
	return o
}
