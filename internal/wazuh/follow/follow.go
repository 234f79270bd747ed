// Package follow reads the lines of the two files that bring alerts, the manager's alerts.json and the hook's journal,
// by bookmark: each whole line once, in the order of the files, across rotation, compression, restarts and crashes, and
// what is lost as a counted [Gap] in the same stream.
//
// It never interprets a line beyond its time stamp and whether it is whole, never writes, and never deletes anything
// but what [Follower.Prune] is told to.
package follow

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"time"

	"custom-vault/internal/platform/wait"
)

// maxHeld bounds the files that are watched for more at once. It is exceeded only by files that may not be given up:
// the newest and the one named alerts.json.
const maxHeld = 4

// Follower reads one source. It is for one goroutine; only Close may be called from another one, after Next has
// returned.
type Follower struct {
	layout layout
	opt    Options
	from   Bookmark
	watch  *watcher

	begun       bool
	held        []*tail    // files that may still grow, oldest first
	newest      key        // of the newest dated file that was begun; see Bookmark for the journal
	done        []Done     // of the journal, by name; shared with bookmarks, so never changed in place
	left        []Position // of alerts.json's last files that were given up
	since       time.Time
	answered    bool      // Next has returned a batch
	caughtUp    time.Time // when nothing was left that could be read; at first, when it was opened
	moved       bool      // the bookmark has moved since Next returned it
	lastProblem string
}

// OpenAlerts follows the manager's alerts.json at path, with the dated files below its folder that it was linked to
// before. It goes on at from or, when that is the zero bookmark, at opt.Start. A file or folder that is missing is
// waited for. The error is about from only.
func OpenAlerts(path string, from Bookmark, opt Options) (*Follower, error) {
	return open(&alertsLayout{file: path, root: filepath.Dir(path)}, from, opt)
}

// OpenEngine follows the file at path that the engine of Wazuh 5 writes, as [OpenAlerts] does. The file takes the place
// of alerts.json, so its source is Alerts.
func OpenEngine(path string, from Bookmark, opt Options) (*Follower, error) {
	return open(&alertsLayout{file: path, root: filepath.Dir(path), engine: true}, from, opt)
}

// OpenJournal follows the hook's hourly files in dir, as [OpenAlerts] does.
func OpenJournal(dir string, from Bookmark, opt Options) (*Follower, error) {
	return open(&journalLayout{dir: dir}, from, opt)
}

func open(l layout, from Bookmark, opt Options) (*Follower, error) {
	if !from.IsZero() && from.Source != l.source() {
		return nil, fmt.Errorf("follow %s: the bookmark is one of %q", l.source(), from.Source)
	}
	opt = opt.withDefaults()
	f := &Follower{
		layout: l, opt: opt, from: from,
		caughtUp: opt.CaughtUp, watch: &watcher{poll: opt.Poll, source: l.source(), report: opt.Report, wake: wait.NewSignal()},
	}
	if !opt.unwatched && !opt.measuring {
		f.watch.start()
	}
	f.watch.folder(l.folder())
	if err := f.begin(); err != nil {
		f.reportStatus(err)
	}
	return f, nil
}

// Close lets go of all files and ends the goroutine that waits for inotify.
func (f *Follower) Close() error {
	err := f.watch.close()
	for _, t := range f.held {
		err = errors.Join(err, t.close())
	}
	f.held = nil
	return err
}

// Position is where the follower stands: after everything that Next has returned and the lines that it passed over
// since. It is the zero bookmark as long as the source could not be looked at for the first time.
func (f *Follower) Position() Bookmark {
	if !f.begun {
		return f.from
	}
	b := Bookmark{Source: f.layout.source(), Done: f.done}
	if !f.since.IsZero() {
		b.Since = f.since.UnixMilli()
	}
	if f.newest != (key{}) {
		b.Newest = f.layout.name(f.newest)
	}
	if len(f.held) > 0 {
		b.Files = make([]Position, len(f.held))
		for i, t := range f.held {
			b.Files[i] = t.position()
		}
	}
	return b
}

// CaughtUp is when nothing was left that could be read; see Options.CaughtUp.
func (f *Follower) CaughtUp() time.Time { return f.caughtUp }

// Next returns what there is, up to lim, and waits until there is something or ctx ends. A batch without items says
// that the bookmark moved, or see Options.Quiet. Together with ctx's error it returns the position reached.
func (f *Follower) Next(ctx context.Context, lim Limits) (Batch, error) {
	if lim.Lines <= 0 {
		lim.Lines = 256
	}
	if lim.Bytes <= 0 {
		lim.Bytes = 8 << 20
	}
	var b Batch
	begun := f.opt.Now()
	for {
		err := ctx.Err()
		if err == nil {
			b.Since, b.Until = f.caughtUp, time.Time{}
			f.collect(ctx, lim, &b)
			full, spent := b.full(lim), f.opt.Now().Sub(begun)
			quiet := f.opt.Quiet > 0 && (spent >= f.opt.Quiet || !f.answered) && !b.Until.IsZero()
			if len(b.Items) > 0 || f.moved && (full || spent >= f.opt.Progress) || quiet {
				f.moved, f.answered = false, true
				b.After = f.Position()
				return b, nil
			}
			b.scanned = 0
			if !full && ctx.Err() == nil {
				err = f.watch.wait(ctx)
			}
		}
		if err != nil {
			b.After = f.Position()
			return b, err
		}
	}
}

func (f *Follower) drop(t *tail) {
	for i, h := range f.held {
		if h == t {
			f.held = append(f.held[:i:i], f.held[i+1:]...)
			f.moved = true
			if !slices.ContainsFunc(f.held, func(o *tail) bool { return o.path == t.path }) {
				f.watch.forget(t.path)
			}
			if err := t.close(); err != nil {
				f.reportStatus(err)
			}
			return
		}
	}
}

// hold adds t to the files that are read.
func (f *Follower) hold(t *tail) {
	if t.file != nil && t.zip == nil {
		f.watch.file(t.path)
	}
	f.held = append(f.held, t)
	f.moved = true
}

// setNewest says that a dated file was begun.
func (f *Follower) setNewest(k key) {
	if k.compare(f.newest) > 0 && f.layout.source() == Alerts {
		f.newest = k
		f.moved = true
	}
}

func (f *Follower) holding(id identity) *tail {
	for _, t := range f.held {
		if t.file != nil && t.id == id {
			return t
		}
	}
	return nil
}

// reportStatus reports trouble once, and once that it is over.
func (f *Follower) reportStatus(err error) {
	text := ""
	if err != nil {
		text = err.Error()
	}
	if text == f.lastProblem {
		return
	}
	f.lastProblem = text
	f.opt.Report(SourceStatus{f.layout.source(), err})
	if f.opt.OnStatus != nil {
		f.opt.OnStatus(string(f.layout.source()), err)
	}
}

// gone says that an error means "not there", now or any more.
func gone(err error) bool { return errors.Is(err, fs.ErrNotExist) }
