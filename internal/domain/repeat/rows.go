package repeat

import (
	"encoding/json"
	"fmt"
)

// version is that of a row.
const version = 1

type stored struct {
	V int `json:"v"`
	Series
}

// Row is a series as the store keeps it.
type Row struct {
	Cluster string
	ID      string // within the cluster
	Series  []byte // nil: it has ended
}

// TakeChanged returns the series that have changed or ended since the last call. It belongs in one commit with the
// summaries of the call of Due before it.
func (f *Folder) TakeChanged() (rows []Row) {
	for key := range f.changed {
		row := Row{Cluster: key.Cluster, ID: fmt.Sprintf("%q %q %q", key.Actor, key.Rule, key.Deed)}
		if e := f.open[key]; e != nil {
			row.Series, _ = json.Marshal(stored{version, *e.Value.(*Series)}) // it has no value that JSON lacks
		}
		rows = append(rows, row)
	}
	f.DropChanged()
	return rows
}

// DropChanged is TakeChanged for a caller that stores nothing.
func (f *Folder) DropChanged() { clear(f.changed) }

// Restore takes up a stored series. Call it for the longest idle one first.
func (f *Folder) Restore(series []byte) error {
	var row stored
	if err := json.Unmarshal(series, &row); err != nil {
		return fmt.Errorf("read a count of repeats: %w", err)
	}
	if row.V != version {
		return fmt.Errorf("a count of repeats has version %d, and this program reads %d", row.V, version)
	}
	if f.open[row.Key] == nil {
		row.Wait = min(max(row.Wait, firstWait), renewAfter)
		f.expect(f.add(row.Series))
	}
	return nil
}
