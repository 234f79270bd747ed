package inbox

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"custom-vault/internal/daemon/watch"
	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/platform/report"
	"custom-vault/internal/platform/wait"
	"custom-vault/internal/store/postgres"
	"custom-vault/internal/wazuh/source"
)

// Bounds of the collector.
const (
	// maxHeld is how many bytes of one manager's lines the inbox holds, before compression. Further ones wait in Wazuh's files.
	maxHeld = 4 << 30
	// gatherFor is the pause after a parcel that emptied the file, so that a busy manager does not commit for each line.
	gatherFor = 20 * time.Millisecond
	// rememberedLines is how many are known to have been handed over, at least. The pipeline drops the copies beyond.
	rememberedLines = 1 << 16
)

// Files says what a collector reads, and where it begins.
type Files struct {
	Alerts, Journal string
	NoHook, Engine  bool // as in source.Config
	// First is where to begin when the database has no cursor. Its Cursor is one of alerts.json.
	First source.Start
}

// Collector hands the lines of this manager's files to the inbox. Run is for one goroutine at a time; the rest is safe for concurrent
// use.
type Collector struct {
	db      Database
	manager string // its id
	name    string
	report  report.Func

	files    source.Files
	status   watch.Sources
	arrivals *watch.Arrivals

	handing sync.Mutex // held during a handover
	head    int64
	handed  recentLines

	mu       sync.Mutex
	readers  []source.Reader
	cursors  map[string]source.Cursor // as stored
	caughtUp map[string]time.Time
	read     time.Time // when alerts.json last yielded more than one batch's worth
}

// NewCollector makes that of a manager.
func NewCollector(db Database, manager, name string, to report.Func) *Collector {
	return &Collector{
		db: db, manager: manager, name: name, report: to, arrivals: watch.NewArrivals(func(string) {}), caughtUp: make(map[string]time.Time),
	}
}

// Run opens the files at the stored cursors, calls opened, and hands over until ctx ends or something fails. After an error nobody
// knows what was stored, so the caller runs it again.
func (c *Collector) Run(ctx context.Context, files Files, opened func()) (err error) {
	if err := c.load(ctx); err != nil {
		return err
	}
	c.status.Reset()
	readers := c.files.Readers(source.Config{
		AlertsFile: files.Alerts, JournalDir: files.Journal, NoHook: files.NoHook, Engine: files.Engine,
		OnStatus: c.status.Set, Report: c.report,
		Committed: func(_ context.Context, name string) (source.Cursor, error) { return c.Cursor(name), nil },
	})
	c.mu.Lock()
	c.readers, c.read = readers, time.Now()
	c.mu.Unlock()
	for _, r := range readers {
		start := source.Start{Cursor: c.Cursor(r.Name())}
		if start.Cursor == "" {
			if start = files.First; r.Name() == source.Journal {
				start.Cursor = ""
			}
		}
		at, failed := r.Open(start)
		if failed != nil {
			c.status.Set(r.Name(), failed)
			return failed
		}
		defer func() { err = errors.Join(err, r.Close()) }()
		if _, err := c.handOver(ctx, r.Name(), source.Raw{Cursor: at}); err != nil {
			return err
		}
	}
	opened()
	reading, ctx := errgroup.WithContext(ctx)
	for _, r := range readers {
		reading.Go(func() error { return c.follow(ctx, r) })
	}
	return reading.Wait()
}

func (c *Collector) load(ctx context.Context) error {
	streams, err := c.db.Streams(ctx)
	if err != nil {
		return err
	}
	at := slices.IndexFunc(streams, func(s postgres.Stream) bool { return s.Manager == c.manager })
	if at < 0 {
		return postgres.ErrNotJoined
	}
	cursors := make(map[string]source.Cursor)
	if err := json.Unmarshal([]byte(streams[at].Cursors), &cursors); err != nil {
		return fmt.Errorf("read how far this manager's files were handed over: %w", err)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.head, c.cursors, c.handed = streams[at].Head.Seq, cursors, recentLines{}
	return nil
}

func (c *Collector) follow(ctx context.Context, r source.Reader) error {
	for {
		for r.Name() == source.Journal && c.alertsBehind() {
			if !wait.For(ctx, gatherFor) {
				return ctx.Err()
			}
		}
		raw, err := r.Read(ctx)
		if err != nil {
			return err
		}
		held, err := c.handOver(ctx, r.Name(), raw)
		for err == nil && held > maxHeld {
			wait.For(ctx, idleEvery)
			held, err = c.handOver(ctx, r.Name(), source.Raw{})
		}
		if err != nil {
			return err
		}
		if !raw.Until.IsZero() {
			wait.For(ctx, gatherFor)
		}
	}
}

// alertsBehind reports whether alerts.json is being caught up on. The journal waits meanwhile, or the stream would jump in time.
func (c *Collector) alertsBehind() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.read.After(c.caughtUp[source.Alerts]) && time.Since(c.read) < patience
}

// handOver stores what a reader has yielded. held is as in postgres.Shared.HandOver.
func (c *Collector) handOver(ctx context.Context, name string, raw source.Raw) (held int64, err error) {
	c.handing.Lock()
	defer c.handing.Unlock()
	c.mu.Lock()
	cursors := maps.Clone(c.cursors)
	c.mu.Unlock()
	cursors[name] = cmp.Or(raw.Cursor, cursors[name])
	raw.Lines = slices.DeleteFunc(raw.Lines, func(line source.Line) bool { return c.isCopy(name, line.Text) })
	for i := range raw.Lines { // the leader names the file of a line that it refuses, or that is lost
		raw.Lines[i].File = c.name + ":" + raw.Lines[i].File
	}
	for i := range raw.Gaps {
		raw.Gaps[i].File = c.name + ":" + raw.Gaps[i].File
	}
	text, err := json.Marshal(cursors)
	h := postgres.Handover{After: c.head, Cursors: string(text), Bytes: sizeOf(raw.Lines)}
	if name == source.Alerts {
		h.CaughtUp = raw.Until
	}
	if err == nil && len(raw.Lines)+len(raw.Gaps) > 0 {
		h.Parcel, err = pack(raw)
	}
	if err == nil {
		held, err = c.db.HandOver(ctx, h)
	}
	if err != nil {
		c.head = -1 // the other reader must not store a cursor behind lines that it takes for handed over
		return 0, err
	}
	if h.Parcel != nil {
		c.head++
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.cursors = cursors; !raw.Until.IsZero() {
		c.caughtUp[name] = time.Now()
	} else if name == source.Alerts {
		c.read = time.Now()
	}
	return held, nil
}

// isCopy reports whether the other file has had a line, and remembers it.
func (c *Collector) isCopy(name string, line []byte) bool {
	key := alert.KeyOf(line)
	if !bytes.Contains(line, []byte(`"custom_vault"`)) { // the hook is not given our own events
		c.arrivals.NoteKey(name, key, time.Now())
	}
	return !c.handed.add([16]byte(key[:]))
}

// recentLines is a set that forgets its older half when it is full.
type recentLines struct{ young, old map[[16]byte]struct{} }

func (r *recentLines) add(key [16]byte) (added bool) {
	_, young := r.young[key]
	if _, old := r.old[key]; young || old {
		return false
	}
	if r.young == nil || len(r.young) >= rememberedLines {
		r.young, r.old = make(map[[16]byte]struct{}), r.young
	}
	r.young[key] = struct{}{}
	return true
}

// Cursor is how far a file is handed over; empty where that is not known.
func (c *Collector) Cursor(name string) source.Cursor {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.cursors[name]
}

// Report adds the faults of the files, and returns how many bytes of alerts.json are not handed over.
func (c *Collector) Report(r *catalog.Report) (unread int64) {
	c.mu.Lock()
	readers, caughtUp := c.readers, maps.Clone(c.caughtUp)
	c.mu.Unlock()
	for _, reader := range readers {
		name := reader.Name()
		lag, _ := reader.Lag(c.Cursor(name)) // the reader reports a file that cannot be read
		if c.status.Report(r, name, lag, caughtUp[name]); name == source.Alerts {
			unread = lag
		}
	}
	if len(readers) > 1 {
		c.arrivals.Report(r)
	}
	return unread
}
