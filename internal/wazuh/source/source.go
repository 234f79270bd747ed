// Package source is where alerts come from. A Source yields parsed alerts in order, each with its key, and a cursor
// from which it can resume. Three sources are files (see Files), and one is the inbox of several managers.
//
// Delivery is at least once. The caller stores a batch's cursor in the same transaction as what the batch led to, and
// dedupes by alert.Key, across sources too.
package source

import (
	"context"
	"errors"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/platform/report"
	"custom-vault/internal/platform/wait"
)

// Cursor is a position in a source. Only that source interprets it, and must read what earlier releases have stored.
// The empty cursor is no position.
type Cursor string

// Source is a stream of alerts. Open, Next and Close are called in this order, one call at a time.
type Source interface {
	// Name is the key of the stored cursor, and a label in metrics. It never changes.
	Name() string
	// Open positions the source, and returns where it stands; the cursor is empty if it cannot tell yet.
	Open(from Start) (Cursor, error)
	// Next waits for the next batch. An idle source returns an empty batch with Until about once a second. A source
	// retries what may pass by itself: an error ends the daemon.
	Next(ctx context.Context) (Batch, error)
	// Lag returns how many bytes lie behind a cursor. It is safe for concurrent use, also while the source is closed.
	Lag(behind Cursor) (int64, error)
	// Close releases what Open has taken. Open may follow again.
	Close() error
}

// Reader is a source that can also yield its lines as they are.
type Reader interface {
	Source
	// Read is Next without parsing.
	Read(ctx context.Context) (Raw, error)
}

// Raw is a Batch whose lines are not parsed yet.
type Raw struct {
	Cursor       Cursor
	Lines        []Line
	Gaps         []Gap
	Since, Until time.Time
}

// Parse makes the batch of a source.
func (r Raw) Parse(source string) Batch {
	b := Parse(source, r.Lines...)
	b.Cursor, b.Gaps, b.Since, b.Until = r.Cursor, r.Gaps, r.Since, r.Until
	return b
}

// Start says where a source begins.
type Start struct {
	Cursor Cursor    // the last one that was committed
	Since  time.Time // without a cursor: the time of the oldest alert that is wanted; zero: only new ones
	Reset  time.Time // when the store was found lost or restored, and cursors with it; zero: it was not
}

// Limits of one batch: enough to make a transaction worth its sync, and little enough to be quick. A source may exceed
// MaxBytes by one line.
const (
	MaxLines = 512
	MaxBytes = 4 << 20
)

// Batch is what a source has read.
type Batch struct {
	Source string // its name
	Cursor Cursor // behind the batch; empty if the source has not moved, and then there is nothing to commit

	Alerts    []*alert.Alert // the caller owns them
	Buffers   []alert.Buffer // what agents report of their buffers
	Unrelated int            // lines in none of our groups, Buffers included
	Rejected  []Rejected
	Gaps      []Gap

	Lines, Bytes int // that were read for all of this

	// Since is a time at which nothing was left to read: the alerts came later, or were there at the start. The guard
	// against stale alerts goes by it. Zero is unknown.
	Since time.Time
	// Until is set if nothing is left behind the batch: all that the source had until then was delivered.
	Until time.Time
}

// Line is the text of an alert as the manager writes it, and where it was found.
type Line struct {
	File   string // relative to the source's folder; empty if it has none
	Offset int64
	Text   []byte
}

// Parse makes a batch of lines, on all processors.
func Parse(source string, lines ...Line) Batch {
	alerts, errs := make([]*alert.Alert, len(lines)), make([]error, len(lines))
	wait.All(len(lines), func(i int) { alerts[i], errs[i] = alert.Parse(lines[i].Text) })
	b := Batch{Source: source, Lines: len(lines), Alerts: alerts[:0]}
	for i, line := range lines {
		b.Bytes += len(line.Text)
		switch err := errs[i]; {
		case err == nil:
			b.Alerts = append(b.Alerts, alerts[i])
		case errors.Is(err, alert.ErrNotVault):
			b.Unrelated++
			if buffer, ok := errors.AsType[alert.Buffer](err); ok {
				b.Buffers = append(b.Buffers, buffer)
			}
		default:
			b.Rejected = append(b.Rejected, Rejected{source, line.File, line.Offset, len(line.Text), alert.RefusalOf(err), err})
		}
	}
	return b
}

// Rejected is a line that cannot be read as an alert.
type Rejected struct {
	Source string
	File   string
	Offset int64
	Bytes  int
	Reason alert.Refusal
	Err    error
}

// Entry implements report.Logged.
func (r Rejected) Entry() report.Entry {
	return report.Entry{
		Level: report.Warning, Text: "accept: a line cannot be read as an alert; it stays in its file", Err: r.Err,
		Fields: report.Fields{"source": r.Source, "reason": r.Reason, "file": r.File, "offset": r.Offset, "bytes": r.Bytes},
	}
}

// Gap is a place where alerts are known to be lost.
type Gap struct {
	event.Gap
	Offset int64  // where it begins in its file
	Behind Cursor // right behind it; a gap that is read again has the same one, which dedupes its event
}

// Entry implements report.Logged.
func (g Gap) Entry() report.Entry {
	return report.Failure("follow: alerts were lost", nil, report.Fields{
		"source": g.Source, "file": g.File, "offset": g.Offset, "reason": g.Reason, "bytes": g.Bytes,
	})
}
