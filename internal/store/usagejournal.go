package store

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"custom-vault/internal/domain/usage"
)

// A commit appends its usage events to a journal, as one row. FoldUsage later adds many such rows to the index and deletes them, in one
// transaction. So each event counts exactly once, and a row that is used all the time is seldom written.

const (
	usageEntryVersion = 1
	// foldRows is the size from which a fold takes no further entry. It bounds how long alerts wait for the writer.
	foldRows = 5000
	// journalAtOnce and foldEntries bound the entries of one query and of one fold.
	journalAtOnce = 16
	foldEntries   = 4096
)

// usageEntry is a row of the journal: events of the daemon, or a part of what a scan has learned.
type usageEntry struct {
	V      int           `json:"v"`
	Events []usage.Event `json:"events,omitempty"`
	Part   usage.Part    `json:"part,omitzero"`
}

// usage journals the events of the alerts that no earlier commit has taken.
func (w *transaction) usage(events []usage.Event) error {
	byCluster := make(map[string][]usage.Event)
	for i := range events {
		if e := &events[i]; !w.before[e.Key] {
			byCluster[e.Cluster] = append(byCluster[e.Cluster], *e)
		}
	}
	for cluster, fresh := range byCluster {
		if err := w.journalUsage(cluster, usageEntry{Events: fresh}); err != nil {
			return err
		}
	}
	return nil
}

func (w *transaction) journalUsage(cluster string, entry usageEntry) error {
	entry.V = usageEntryVersion
	encoded, err := json.Marshal(entry)
	if err == nil {
		err = w.exec(`INSERT INTO usage_journal (seq, cluster, entry) VALUES ($1,$2,$3)`, w.nextSeq(), cluster, encoded)
	}
	if err != nil {
		return fmt.Errorf("store usage: %w", err)
	}
	return nil
}

// ErrCounted says that the usage index has counted a period already.
var ErrCounted = errors.New("the usage index already has requests of that period")

// LearnUsage journals an index that was made from old logs, whole or not at all. It fails with ErrCounted if one of its spans overlaps
// UsageCounted. Events of these periods that the daemon commits later are not counted.
func (s *Store) LearnUsage(ctx context.Context, cluster string, spans []usage.Span, parts []usage.Part) error {
	s.folding.Lock()
	defer s.folding.Unlock()
	counted, err := s.Reader().UsageCounted(ctx, cluster)
	if err != nil {
		return err
	}
	if slices.ContainsFunc(spans, counted.Overlaps) {
		return ErrCounted
	}
	return s.write(ctx, func(w *transaction) error {
		for _, part := range parts {
			if err := w.journalUsage(cluster, usageEntry{Part: part}); err != nil {
				return err
			}
		}
		return w.usageSpans(cluster, spanLearned, spans)
	})
}

// FoldUsage adds the journal to the index, in short transactions, until it is empty. maxRows is as in usage.NewIndex.
func (s *Store) FoldUsage(ctx context.Context, maxRows int) error {
	for more := true; more; {
		var err error
		if more, err = s.foldSome(ctx, maxRows); err != nil {
			return fmt.Errorf("update the usage index: %w", err)
		}
	}
	return nil
}

// fold is the sum of the journal's oldest entries.
type fold struct {
	clusters map[string]*clusterFold
	entries  int
	lastSeq  int64
}

type clusterFold struct {
	index         *usage.Index
	live, learned usage.Spans // as they are stored
}

func (f *fold) isFull() bool {
	rows := 0
	for _, c := range f.clusters {
		rows += c.index.Len()
	}
	return rows >= foldRows || f.entries >= foldEntries
}

func (s *Store) foldSome(ctx context.Context, maxRows int) (more bool, err error) {
	s.folding.Lock()
	defer s.folding.Unlock()
	f, err := s.readJournal(ctx, maxRows)
	if err != nil || f.entries == 0 {
		return false, err
	}
	return f.isFull(), s.write(ctx, func(w *transaction) error {
		deleted, err := w.changed(`DELETE FROM usage_journal WHERE seq<=$1`, f.lastSeq)
		if err != nil {
			return err
		}
		if deleted != int64(f.entries) {
			return errors.New("another process has changed its journal")
		}
		for cluster, c := range f.clusters {
			if err := errors.Join(w.addUsage(cluster, c.index.All(), maxRows), w.extendLive(cluster, c)); err != nil {
				return err
			}
		}
		return nil
	})
}

type journalRow struct {
	seq     int64
	cluster string
	entry   []byte
}

func (s *Store) readJournal(ctx context.Context, maxRows int) (*fold, error) {
	f := &fold{clusters: make(map[string]*clusterFold)}
	fields := func(r *journalRow) []any { return []any{&r.seq, &r.cluster, &r.entry} }
	for {
		rows, err := list(ctx, s, "its journal", fields,
			`SELECT seq, cluster, entry FROM usage_journal WHERE seq>$1 ORDER BY seq LIMIT $2`, f.lastSeq, journalAtOnce)
		if err != nil {
			return nil, err
		}
		for _, row := range rows {
			if err := s.addToFold(ctx, f, row, maxRows); err != nil {
				return nil, err
			}
			if f.isFull() {
				return f, nil
			}
		}
		if len(rows) < journalAtOnce {
			return f, nil
		}
	}
}

func (s *Store) addToFold(ctx context.Context, f *fold, row journalRow, maxRows int) error {
	c := f.clusters[row.cluster]
	if c == nil {
		spans, err := s.Reader().usageSpans(ctx, row.cluster)
		if err != nil {
			return err
		}
		c = &clusterFold{index: usage.NewIndex(maxRows), live: spans[spanLive], learned: spans[spanLearned]}
		f.clusters[row.cluster] = c
	}
	var entry usageEntry
	if err := json.Unmarshal(row.entry, &entry); err != nil {
		return fmt.Errorf("entry %d of its journal: %w", row.seq, err)
	}
	for i := range entry.Events {
		if e := &entry.Events[i]; !c.learned.Contains(e.At) {
			c.index.Add(e)
		}
	}
	c.index.Merge(entry.Part)
	f.entries++
	f.lastSeq = row.seq
	return nil
}

// extendLive stores the spans that the fold has changed.
func (w *transaction) extendLive(cluster string, c *clusterFold) error {
	extended := slices.Clone(c.live)
	for _, span := range c.index.Spans() {
		extended = extended.With(span)
	}
	for _, span := range extended {
		if slices.Contains(c.live, span) {
			continue
		}
		err := w.exec(`DELETE FROM usage_spans WHERE cluster=$1 AND origin=$2 AND first BETWEEN $3 AND $4`,
			cluster, spanLive, millis(span.From), millis(span.Until))
		if err := errors.Join(err, w.usageSpans(cluster, spanLive, []usage.Span{span})); err != nil {
			return err
		}
	}
	return nil
}
