package conn

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"sync"

	"custom-vault/internal/platform/report"
	"custom-vault/internal/platform/smallfile"
)

// maxRemembered bounds what is remembered of our own tokens for a cluster; the oldest are forgotten first. AppRole
// makes one at each login.
const maxRemembered = 256

// maxFile bounds the file, in bytes: a cluster takes 64 kB at most.
const maxFile = 16 << 20

// Memory remembers how our own tokens show in audit records, and which Vault has refused, over restarts. Vault tells it
// at a login only: a daemon that starts while Vault cannot be reached would take the lookups of its predecessor for a
// stranger's, and could seal because of itself. Accessors are no secrets.
type Memory struct {
	file   string // empty: nothing is kept
	report report.Func

	mu    sync.Mutex
	known savedMarks
}

// Marks are what audit records show of the token and of those before it.
func (s State) Marks() Marks {
	marks := Marks{Accessors: s.Accessors}
	if s.EntityID != "" {
		marks.EntityIDs = []string{s.EntityID}
	}
	return marks
}

// savedMarks is what is kept. What stands outside of Clusters was written by releases that did not tell clusters apart:
// it is every cluster's.
type savedMarks struct {
	Marks
	Clusters map[string]Marks     `json:"clusters,omitempty"`
	Verdicts map[string][]verdict `json:"verdicts,omitempty"`
}

// Marks are what an audit record shows of a token.
type Marks struct {
	Accessors []string `json:"accessors"`
	EntityIDs []string `json:"entity_ids"`
}

// LoadMemory reads what earlier daemons left in dir. With readOnly it is never written. report takes it when something
// new cannot be written.
func LoadMemory(dir string, readOnly bool, report report.Func) (*Memory, error) {
	path := filepath.Join(dir, "own-tokens.json")
	m := &Memory{report: report}
	if !readOnly {
		m.file = path
	}
	text, err := smallfile.Read(path, smallfile.Want{What: "file about the daemon's tokens", Most: maxFile, Guard: smallfile.State})
	switch {
	case errors.Is(err, fs.ErrNotExist), readOnly && errors.Is(err, fs.ErrPermission):
		return m, nil
	case err != nil:
		return nil, fmt.Errorf("read what the daemon knows about its own tokens: %w", err)
	}
	if err := json.Unmarshal(text, &m.known); err != nil {
		return nil, fmt.Errorf("%s: %w: remove the file while Vault can be reached", path, err)
	}
	return m, nil
}

// With adds to what is known of our tokens for a cluster, keeps what is new, and gives all of it.
func (m *Memory) With(cluster string, now Marks) Marks {
	m.mu.Lock()
	defer m.mu.Unlock()
	known := m.known.Clusters[cluster]
	accessors, newAccessor := added(known.Accessors, now.Accessors)
	entities, newEntity := added(known.EntityIDs, now.EntityIDs)
	if newAccessor || newEntity {
		known = Marks{Accessors: accessors, EntityIDs: entities}
		if m.known.Clusters == nil {
			m.known.Clusters = make(map[string]Marks)
		}
		m.known.Clusters[cluster] = known
		if err := m.save(); err != nil {
			m.notSaved(err)
		}
	}
	if len(m.known.Accessors)+len(m.known.EntityIDs) > 0 { // asked for each line
		known = Marks{Accessors: slices.Concat(m.known.Accessors, known.Accessors), EntityIDs: slices.Concat(m.known.EntityIDs, known.EntityIDs)}
	}
	return known
}

// added returns a list with the new items at its end, as a list of its own where there are any.
func added(list, items []string) (all []string, changed bool) {
	for _, item := range items {
		if !slices.Contains(list, item) {
			list, changed = append(slices.Clip(list), item), true
		}
	}
	return list[max(0, len(list)-maxRemembered):], changed
}

func (m *Memory) notSaved(err error) {
	m.report(report.Failure("lookup: the daemon's tokens could not be stored; after a restart it may take its own requests for an intruder's", err, nil))
}

// save replaces the file in one step, so that a crash leaves the old one or the new one.
func (m *Memory) save() error {
	if m.file == "" {
		return nil
	}
	text, err := json.MarshalIndent(m.known, "", "  ")
	if err != nil {
		return err
	}
	return smallfile.Replace(m.file, append(text, '\n'))
}
