package scan

import (
	"cmp"

	"custom-vault/internal/domain/usage"
	"custom-vault/internal/pipeline"
)

// MaxIndexRows bounds the usage index of a scan, which takes about 300 bytes for a row.
const MaxIndexRows = 2_000_000

// indexer builds the usage index of a scan.
type indexer struct {
	tracker *usage.Tracker
	all     *usage.Index
	sharing *sharing
	isFull  bool // later requests are missing

	counted usage.Spans
	fresh   *usage.Index // of the requests outside counted; nil without --learn
}

func newIndexer(opts Options) *indexer {
	rows := cmp.Or(opts.Config.Store.UsageRows, usage.DefaultMaxRows)
	x := &indexer{tracker: usage.NewTracker(), all: usage.NewIndex(rows), sharing: newSharing(), counted: opts.Counted}
	if len(opts.Counted) > 0 {
		x.fresh = usage.NewIndex(rows)
	}
	return x
}

func (x *indexer) add(d *pipeline.Decided) {
	if x.isFull || !usage.Counts(d.Alert.Record) {
		return
	}
	e, ok := x.tracker.Follow(d.Cluster, d.Alert, d.Actor(d.Input.Declared))
	if !ok {
		return
	}
	x.all.Add(&e)
	x.sharing.add(&e)
	if x.fresh != nil && !x.counted.Contains(e.At) {
		x.fresh.Add(&e)
	}
	x.isFull = x.all.Len() >= MaxIndexRows
}

// Usage is the usage index of a scan.
type Usage struct {
	*usage.Table
	// Incomplete says that the index reached MaxIndexRows. Its coverage ends there.
	Incomplete bool
	// Fresh has the requests outside Options.Counted, and FreshSpans their periods.
	Fresh      usage.Part
	FreshSpans usage.Spans
}

func (x *indexer) result(lost []usage.Span) Usage {
	u := Usage{Table: x.all.Table(lost), Incomplete: x.isFull}
	if x.fresh != nil {
		u.Fresh = x.fresh.All()
		u.FreshSpans = x.fresh.Spans().Without(x.counted)
	}
	return u
}
