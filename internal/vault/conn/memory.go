package conn

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"custom-vault/internal/domain/wazuh"
	"custom-vault/internal/platform/report"
	"custom-vault/internal/platform/smallfile"
)

// maxRemembered bounds our own tokens that are remembered for a cluster; the oldest replaced one is forgotten first. AppRole
// makes one at each login.
const maxRemembered = 128

// memoryVersion is that of the file. Without one it has a list of accessors for each cluster, and entities, which are not read:
// an entity that our token has carried may be that of the person who made it.
const memoryVersion = 2

// maxFile bounds the file, in bytes.
const maxFile = 16 << 20

// Memory remembers how our own tokens show in audit records, and which Vault has refused, over restarts. Vault tells it
// at a login only: a daemon that starts while Vault cannot be reached would take the lookups of its predecessor for a
// stranger's, and could seal because of itself. Accessors are no secrets.
type Memory struct {
	file   string // empty: nothing is kept
	report report.Func

	mu    sync.Mutex
	known savedMarks
	marks map[string]Marks // cache by cluster, of known.Tokens
}

// savedMarks is what is kept.
type savedMarks struct {
	Version  int                      `json:"version"`
	Tokens   map[string][]ownToken    `json:"tokens,omitempty"`
	Sealers  map[string][]SealerToken `json:"sealers,omitempty"`
	Verdicts map[string][]verdict     `json:"verdicts,omitempty"`

	// Of files without a version. What stands outside of Clusters is every cluster's.
	accessorList
	Clusters map[string]accessorList `json:"clusters,omitempty"`
}

type accessorList struct {
	Accessors []string `json:"accessors,omitempty"`
}

// holder says which of a cluster's two tokens one is.
type holder string

const (
	ofDaemon    holder = "daemon"
	ofResponder holder = "responder"
)

// ownToken is a token that a keeper has used.
type ownToken struct {
	Holder   holder    `json:"holder"`
	Accessor string    `json:"accessor,omitempty"` // raw; empty for the list of a file without a version
	Shown    []string  `json:"shown"`              // all that audit records may have: the accessor, and its hashes
	Replaced time.Time `json:"replaced,omitzero"`
}

// Marks are the accessors, raw and hashed, that audit records show of our tokens. They are shared: nobody may change them.
type Marks struct {
	Present  []string
	Replaced map[string]time.Time // those of former tokens, and until when each was ours
}

// SealerToken is a token that is recorded as that of vault-seal.
type SealerToken struct {
	Accessor string        `json:"accessor"`        // raw or hashed
	Agent    wazuh.AgentID `json:"agent,omitempty"` // that has reported it; empty: see Node
	Node     string        `json:"node,omitempty"`  // whose service has reported it; without both it was seen in the audit log
	Seen     time.Time     `json:"seen"`
	Misused  bool          `json:"misused,omitempty"` // it did what vault-seal never does, and is not taken for its token again
}

// MemoryFile is where it is kept.
func MemoryFile(dir string) string { return filepath.Join(dir, "own-tokens.json") }

// LoadMemory reads what earlier daemons left in dir. With readOnly it is never written. report takes it when something
// new cannot be written.
func LoadMemory(dir string, readOnly bool, report report.Func) (*Memory, error) {
	path := MemoryFile(dir)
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

// Marks gives what is known of our tokens for a cluster.
func (m *Memory) Marks(cluster string) Marks {
	m.mu.Lock()
	defer m.mu.Unlock()
	marks, cached := m.marks[cluster] // it is asked for each line
	if cached {
		return marks
	}
	marks.Replaced = make(map[string]time.Time)
	for _, token := range m.tokensOf(cluster) {
		if token.Replaced.IsZero() {
			marks.Present = append(marks.Present, token.Shown...)
			continue
		}
		for _, shown := range token.Shown {
			marks.Replaced[shown] = token.Replaced
		}
	}
	marks.Present = slices.Clip(marks.Present)
	m.marks = withEntry(m.marks, cluster, marks)
	return marks
}

// tokensOf returns a copy of a cluster's tokens, the oldest first. A list without a version counts as the daemon's token, and
// so is replaced as a whole once the present one is known. m.mu is held.
func (m *Memory) tokensOf(cluster string) []ownToken {
	older := slices.Concat(m.known.Accessors, m.known.Clusters[cluster].Accessors)
	if tokens := m.known.Tokens[cluster]; len(tokens) > 0 || len(older) == 0 {
		return slices.Clone(tokens)
	}
	return []ownToken{{Holder: ofDaemon, Shown: older}}
}

// use notes the present token of a holder, which replaces the one before. shown begins with its raw accessor.
func (m *Memory) use(cluster string, by holder, shown []string, now time.Time) {
	m.mu.Lock()
	defer m.mu.Unlock()
	present := ownToken{Holder: by, Accessor: shown[0]}
	var tokens []ownToken
	for _, token := range m.tokensOf(cluster) {
		if token.Holder == by && token.Accessor == present.Accessor {
			present.Shown = token.Shown // hashes that Vault has told before
			continue
		}
		if token.Holder == by && token.Replaced.IsZero() {
			token.Replaced = now
		}
		tokens = append(tokens, token)
	}
	for _, one := range shown {
		present.Shown = withAccessor(present.Shown, one)
	}
	if len(tokens) >= maxRemembered {
		oldest := max(slices.IndexFunc(tokens, func(token ownToken) bool { return !token.Replaced.IsZero() }), 0)
		tokens = slices.Delete(tokens, oldest, oldest+1)
	}
	m.known.Tokens = withEntry(m.known.Tokens, cluster, append(tokens, present))
	delete(m.known.Clusters, cluster)
	delete(m.marks, cluster)
	if err := m.save(); err != nil {
		m.notSaved(err)
	}
}

// Sealers gives the recorded tokens of vault-seal at a cluster. Nobody may change them.
func (m *Memory) Sealers(cluster string) []SealerToken {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.known.Sealers[cluster]
}

// SetSealers replaces them.
func (m *Memory) SetSealers(cluster string, tokens []SealerToken) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.known.Sealers = withEntry(m.known.Sealers, cluster, tokens)
	if err := m.save(); err != nil {
		m.notSaved(err)
	}
}

// withEntry sets an entry of a map that may be nil.
func withEntry[V any](byCluster map[string]V, cluster string, value V) map[string]V {
	if byCluster == nil {
		byCluster = make(map[string]V)
	}
	byCluster[cluster] = value
	return byCluster
}

func (m *Memory) notSaved(err error) {
	m.report(report.Failure("lookup: the daemon's tokens could not be stored; after a restart it may take its own requests for an intruder's", err, nil))
}

// save replaces the file in one step, so that a crash leaves the old one or the new one.
func (m *Memory) save() error {
	if m.file == "" {
		return nil
	}
	m.known.Version = memoryVersion
	text, err := json.MarshalIndent(m.known, "", "  ")
	if err != nil {
		return err
	}
	return smallfile.Replace(m.file, append(text, '\n'))
}
