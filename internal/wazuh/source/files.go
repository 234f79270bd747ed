package source

import (
	"context"
	"fmt"
	"sync"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/platform/report"
	"custom-vault/internal/wazuh/follow"
)

// Names of the sources on a manager.
const (
	Alerts  = string(follow.Alerts)  // the manager's alerts.json
	Journal = string(follow.Journal) // what the hook writes
)

// GapReasons lists the values of Gap.Reason, for metrics that begin at zero.
func GapReasons() []follow.Reason { return follow.Reasons() }

// Files makes the sources that read the manager's files. It outlives a configuration, because it knows when each source
// was last caught up: what waits in a file over a reload has waited for the daemon, and is not stale. The zero value is
// ready to use.
type Files struct {
	caughtUp sync.Map // name → time.Time
}

// Config says where the files are. Both functions are called from Open and Next, and must be set.
type Config struct {
	AlertsFile, JournalDir string
	NoHook                 bool // nobody writes the journal
	Engine                 bool // AlertsFile is the file that the engine of Wazuh 5 writes
	// Committed returns a source's stored cursor. Hours of the journal before it are deleted.
	Committed func(ctx context.Context, source string) (Cursor, error)
	// OnStatus is told why a source cannot be read, and nil when it can again.
	OnStatus func(source string, err error)
	Report   report.Func
}

// Sources returns alerts.json, which is complete, and then the journal, which is quicker. Their cursors are the stored
// form of follow.Bookmark.
func (f *Files) Sources(cfg Config) []Source {
	var sources []Source
	for _, r := range f.Readers(cfg) {
		sources = append(sources, r)
	}
	return sources
}

// Readers returns the same for a caller that passes lines on.
func (f *Files) Readers(cfg Config) []Reader {
	if cfg.Engine {
		return []Reader{&engineFile{Files: f, cfg: cfg}}
	}
	alerts := &file{Files: f, cfg: cfg, name: Alerts, path: cfg.AlertsFile, open: follow.OpenAlerts, unread: follow.UnreadAlerts}
	if cfg.NoHook {
		return []Reader{alerts}
	}
	return []Reader{alerts, &file{Files: f, cfg: cfg, name: Journal, path: cfg.JournalDir, open: follow.OpenJournal, unread: follow.UnreadJournal}}
}

// file is a follow.Follower as a Source.
type file struct {
	*Files
	cfg        Config
	name, path string
	open       func(path string, from follow.Bookmark, opt follow.Options) (*follow.Follower, error)
	unread     func(path string, from follow.Bookmark) (int64, error)

	follower *follow.Follower
	last     Cursor // that Next has returned
	pruned   time.Time
}

func (f *file) Name() string { return f.name }

func (f *file) bookmark(cursor Cursor) (follow.Bookmark, error) {
	if cursor == "" || isEngineCursor(cursor) { // the site has gone back from Wazuh 5
		return follow.Bookmark{}, nil
	}
	bookmark, err := follow.ParseBookmark(string(cursor))
	if err != nil {
		return follow.Bookmark{}, fmt.Errorf("bookmark of %s in the store: %w", f.name, err)
	}
	return bookmark, nil
}

// IsCursor reports whether text is a cursor of the named file source.
func IsCursor(source, text string) bool {
	if isEngineCursor(Cursor(text)) {
		_, err := parseEngineCursor(Cursor(text))
		return err == nil && source == Alerts
	}
	bookmark, err := follow.ParseBookmark(text)
	return err == nil && string(bookmark.Source) == source
}

// Open leaves the past to alerts.json: the journal has nothing that alerts.json lacks.
func (f *file) Open(from Start) (Cursor, error) {
	bookmark, err := f.bookmark(from.Cursor)
	if err != nil {
		return "", err
	}
	options := f.followOptions(f.name, f.cfg)
	options.Keep = alert.MayConcern
	if f.name == Alerts {
		options.Since = from.Since
	} else {
		options.NotBefore = from.Reset
	}
	if f.follower, err = f.open(f.path, bookmark, options); err != nil {
		return "", err
	}
	f.last = ""
	if at := f.follower.Position(); !at.IsZero() {
		return Cursor(at.String()), nil
	}
	return "", nil
}

func (f *Files) followOptions(source string, cfg Config) follow.Options {
	options := follow.Options{MaxLine: alert.MaxLine, Quiet: time.Second, Report: cfg.Report, OnStatus: cfg.OnStatus}
	if at, ok := f.caughtUp.Load(source); ok {
		options.CaughtUp = at.(time.Time)
	}
	return options
}

func (f *file) Next(ctx context.Context) (Batch, error) {
	raw, err := f.Read(ctx)
	return raw.Parse(f.name), err
}

func (f *file) Read(ctx context.Context) (raw Raw, err error) {
	if f.name == Journal {
		f.prune(ctx)
	}
	got, err := f.follower.Next(ctx, batchLimits)
	if err != nil {
		return raw, err
	}
	for _, item := range got.Items {
		if item.Gap != nil {
			raw.Gaps = append(raw.Gaps, gapOf(f.name, item))
		} else {
			raw.Lines = append(raw.Lines, Line{File: item.File, Offset: item.Offset, Text: item.Text})
		}
	}
	raw.Since, raw.Until = got.Since, got.Until
	if cursor := Cursor(got.After.String()); cursor != f.last || len(got.Items) > 0 {
		raw.Cursor, f.last = cursor, cursor
	}
	return raw, nil
}

func gapOf(source string, item follow.Item) Gap {
	lost := event.Gap{Source: source, File: item.Gap.File, Reason: string(item.Gap.Reason), Bytes: item.Gap.Bytes}
	return Gap{Gap: lost, Offset: item.Gap.Offset, Behind: Cursor(item.After.String())}
}

func (f *file) Lag(behind Cursor) (int64, error) {
	bookmark, err := f.bookmark(behind)
	if err != nil {
		return 0, err
	}
	return f.unread(f.path, bookmark)
}

func (f *file) Close() error {
	f.caughtUp.Store(f.name, f.follower.CaughtUp())
	return f.follower.Close()
}

// pruneEvery is how often old hours of the journal are looked for.
const pruneEvery = 10 * time.Minute

// prune deletes the hours of the journal that were read and committed.
func (f *file) prune(ctx context.Context) {
	if time.Since(f.pruned) < pruneEvery {
		return
	}
	f.pruned = time.Now()
	cursor, err := f.cfg.Committed(ctx, f.name)
	if err != nil {
		return // the pipeline reports a store that fails
	}
	committed, err := f.bookmark(cursor)
	if err != nil || committed.IsZero() {
		return
	}
	removed, err := f.follower.Prune(committed)
	entry := report.Entry{Text: "follow: old hours of the journal deleted", Fields: report.Fields{"files": removed}, Err: err}
	if err != nil {
		entry.Level, entry.Text = report.Warning, "follow: some old files of the journal could not be deleted"
	}
	if err != nil || len(removed) > 0 {
		f.cfg.Report(entry)
	}
}
