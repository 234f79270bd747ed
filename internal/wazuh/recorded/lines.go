// Package recorded reads lines of alerts.json out of files of the past, in the order of their time: of one file or of
// many, compressed or not. It also takes the files of Wazuh 5's engine. It must never change a file.
package recorded

import (
	"bytes"
	"cmp"
	"container/heap"
	"context"
	"slices"
	"sync/atomic"
	"time"
)

// maxHeld is how many bytes of lines wait for earlier ones that may come late. Where there are more, the earliest go
// on.
const maxHeld = 256 << 20

// Line is a line that may be an alert of ours.
type Line struct {
	Text []byte
	At   time.Time // by the manager's clock; of a record, by Vault's
	// Record: it is a record of an audit log, and no alert.
	Record bool

	round  int   // the clock was set back so often before
	place  int64 // in the manager's log, by the alert's id
	file   string
	number int // in its file
}

// Fault tells that something is wrong with the line.
func (l *Line) Fault(err error) Fault { return Fault{File: l.file, Line: l.number, Err: err} }

// compare gives lines an order that does not depend on where they stand.
func (l *Line) compare(other *Line) int {
	order := cmp.Or(cmp.Compare(l.round, other.round), l.At.Compare(other.At), cmp.Compare(l.place, other.place))
	if order != 0 {
		return order
	}
	return bytes.Compare(l.Text, other.Text)
}

// Lines gives the lines of files in the order of their time, wherever they stand within a bounded lateness. It is for
// one goroutine, but for Progress.
type Lines struct {
	files    []*file
	lateness time.Duration
	waiting  queue
	held     int // bytes
	round    int
	newest   time.Time // of this round
	read     atomic.Int64
	size     int64
	spares   spares

	Early  int     // lines that could not wait for others
	Faults []Fault // what could not be read so far
}

// Open finds out in which order files follow one another. They are read when their time comes. It fails where one of
// them is not there. A path of - is stdin.
func Open(ctx context.Context, paths []string, lateness time.Duration) (*Lines, error) {
	return open(ctx, paths, lateness, false)
}

// OpenLogs is Open for audit logs, too.
func OpenLogs(ctx context.Context, paths []string, lateness time.Duration) (*Lines, error) {
	return open(ctx, paths, lateness, true)
}

func open(ctx context.Context, paths []string, lateness time.Duration, records bool) (*Lines, error) {
	lines := &Lines{lateness: lateness}
	for _, path := range paths {
		if path == "-" {
			path = "/dev/stdin"
		}
		f := &file{ctx: ctx, path: path, read: &lines.read, spares: &lines.spares, records: records, alone: len(paths) == 1}
		size, faults, err := f.measure()
		if err != nil {
			lines.Close()
			return nil, err
		}
		lines.size, lines.Faults = lines.size+size, append(lines.Faults, faults...)
		lines.files = append(lines.files, f)
	}
	return lines, nil
}

// Next gives at most so many lines; none: there are no more.
func (l *Lines) Next(most int) ([]Line, error) {
	next := make([]Line, 0, min(most, 512))
	for len(next) < most {
		if len(l.waiting) > 0 && l.ripe() {
			line := heap.Pop(&l.waiting).(*Line)
			l.held -= len(line.Text)
			next = append(next, *line)
			continue
		}
		f := l.first()
		if f == nil && len(l.waiting) == 0 {
			return next, nil
		}
		if f == nil {
			l.lateness = -1 // nothing can come late any more
			continue
		}
		if err := l.take(f); err != nil {
			return next, err
		}
	}
	return next, nil
}

// ripe says whether nothing can come that belongs before the first line that waits.
func (l *Lines) ripe() bool {
	first := l.waiting[0]
	if l.lateness < 0 || first.round < l.round || l.newest.Sub(first.At) > l.lateness {
		return true
	}
	if l.held > maxHeld {
		l.Early++
		return true
	}
	return false
}

// first is the file whose next line is the earliest; nil: all are read.
func (l *Lines) first() *file {
	l.files = slices.DeleteFunc(l.files, func(f *file) bool { return f.ended })
	if len(l.files) == 0 {
		return nil
	}
	return slices.MinFunc(l.files, func(a, b *file) int { return a.at.Compare(b.at) })
}

// take lets the next line of a file wait, and reads on.
func (l *Lines) take(f *file) error {
	if f.line != nil {
		f.taken++
		line := &Line{Text: f.line, At: f.at, Record: f.isRecord, place: f.taken, file: f.path, number: f.number}
		if !line.Record && !f.source.translator.SawEvents() { // the ids of Wazuh 5 have no order
			line.place = placeOf(f.line)
		}
		if l.newest.Sub(line.At) > l.lateness && !l.newest.IsZero() {
			l.round, l.newest = l.round+1, line.At
		}
		if line.At.After(l.newest) {
			l.newest = line.At
		}
		line.round = l.round
		l.held += len(line.Text)
		heap.Push(&l.waiting, line)
	}
	faults, err := f.next()
	l.Faults = append(l.Faults, faults...)
	return err
}

// placeOf is the second half of an alert's id, "<epoch>.<offset>": alerts of the same millisecond follow one another by
// it.
func placeOf(line []byte) int64 {
	id, _ := parseID(idOf(line))
	return id.offset
}

// Progress is how many bytes were read, and how many there are. It may be asked at any time.
func (l *Lines) Progress() (read, size int64) { return min(l.read.Load(), l.size), l.size }

// Close closes what is still open.
func (l *Lines) Close() {
	for _, f := range l.files {
		f.close()
	}
}

// queue is a heap of lines.
type queue []*Line

func (q queue) Len() int           { return len(q) }
func (q queue) Less(i, j int) bool { return q[i].compare(q[j]) < 0 }
func (q queue) Swap(i, j int)      { q[i], q[j] = q[j], q[i] }

// Push implements heap.Interface.
func (q *queue) Push(line any) { *q = append(*q, line.(*Line)) }

// Pop implements heap.Interface.
func (q *queue) Pop() any {
	last := len(*q) - 1
	line := (*q)[last]
	(*q)[last] = nil
	*q = (*q)[:last]
	return line
}
