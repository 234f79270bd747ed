package baseline

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"time"
)

// rowVersion is that of a stored profile. A new field needs no new version.
const rowVersion = 1

// Row is a profile as it is stored.
type Row struct {
	Cluster string          `json:"cluster"`
	Subject string          `json:"subject"`
	Profile json.RawMessage `json:"profile"`
}

// Memory is how long a row is of use after its last change.
const Memory = memoryDays * 24 * time.Hour

// TakeChanged gives up to limit rows that have changed since they were last taken, and reports whether more have.
func (b *Baselines) TakeChanged(limit int) (rows []Row, more bool) {
	for e := range b.changed {
		if len(rows) == limit {
			return rows, true
		}
		delete(b.changed, e)
		rows = append(rows, e.row())
	}
	return rows, false
}

// Rows gives all profiles, by cluster and subject.
func (b *Baselines) Rows() (rows []Row) {
	for _, e := range sorted(slices.Collect(maps.Values(b.entries))) {
		rows = append(rows, e.row())
	}
	return rows
}

func sorted(entries []*entry) []*entry {
	return slices.SortedFunc(slices.Values(entries), func(x, y *entry) int {
		return cmp.Or(cmp.Compare(x.cluster, y.cluster), cmp.Compare(x.subject, y.subject))
	})
}

func (e *entry) row() Row {
	text, _ := json.Marshal(e) // numbers and texts
	return Row{e.cluster, e.subject, text}
}

func (r Row) read() (e entry, err error) {
	if err := json.Unmarshal(r.Profile, &e); err != nil {
		return e, fmt.Errorf("read the baseline of %q: %w", clip(r.Subject), err)
	}
	if e.V != rowVersion {
		return e, fmt.Errorf("the baseline of %q has version %d, and this release knows %d", clip(r.Subject), e.V, rowVersion)
	}
	slices.SortFunc(e.Marks, func(x, y mark) int { return cmp.Compare(x.Key, y.Key) })
	return e, nil
}

// Restore takes up a row of the store.
func (b *Baselines) Restore(row Row) error {
	read, err := row.read()
	if err == nil {
		delete(b.changed, b.replace(row.Cluster, row.Subject, read))
	}
	return err
}

// Adopt takes the rows of a scan for a cluster wherever they have more days than what is known, and returns those. With an error it
// takes none.
func (b *Baselines) Adopt(cluster string, rows []Row, now time.Time) (taken []Row, err error) {
	read := make([]entry, len(rows))
	for i, row := range rows {
		if read[i], err = row.read(); err != nil {
			return nil, err
		}
		if read[i].Last > dayOf(now)+1 {
			return nil, fmt.Errorf("the log ends at %s, which is in the future", read[i].Last.time().Format(time.DateOnly))
		}
	}
	for i, row := range rows {
		if known := b.entries[entryKey{cluster, row.Subject}]; known == nil || known.Days < read[i].Days {
			taken = append(taken, b.replace(cluster, row.Subject, read[i]).row())
		}
	}
	return taken, nil
}

func (b *Baselines) replace(cluster, subject string, with entry) *entry {
	e := b.touch(cluster, subject)
	with.cluster, with.subject, with.idle, with.weight = e.cluster, e.subject, e.idle, e.weight
	with.lastRequest = e.lastRequest
	*e = with
	b.account(e)
	return e
}
