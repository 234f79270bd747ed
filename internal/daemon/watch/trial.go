package watch

import (
	"encoding/json"
	"io"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/catalog"
)

// replayReport is the file in the store's folder into which people have enrich replay --report write what the rules
// would have done. The daemon only looks whether it has tried the rules that are armed.
const replayReport = "replay.json"

// maxReport bounds it, in bytes.
const maxReport = 64 << 20

// Trial knows whether a report about a set of rules is there.
type Trial struct {
	path string
	hash string // of the set

	mu    sync.Mutex
	seen  os.FileInfo // the file as it was last read; nil: it was not there
	tried bool
}

// NewTrial looks in the store's folder for a report about the rules with this hash.
func NewTrial(dir, hash string) *Trial {
	return &Trial{path: filepath.Join(dir, replayReport), hash: hash}
}

// Report adds armed rules that nobody has replayed.
func (t *Trial) Report(r *catalog.Report, decide config.Decide) {
	if decide.AnyArmed() && t.missing() != "" {
		r.Add(catalog.RulesUntried, "",
			"responses are armed, and %s has no replay of the current rules against past alerts", t.path)
	}
}

// missing names the file if it has no report about the rules. It is read only after it has changed.
func (t *Trial) missing() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	info, err := os.Stat(t.path)
	switch {
	case err != nil:
		t.seen, t.tried = nil, false
	case t.seen == nil || !os.SameFile(t.seen, info) || !t.seen.ModTime().Equal(info.ModTime()) || t.seen.Size() != info.Size():
		t.seen, t.tried = info, reportsOn(t.path, t.hash)
	}
	if t.tried {
		return ""
	}
	return t.path
}

// reportsOn says whether a report has tried a set of rules on at least one alert. What cannot be read is none.
func reportsOn(path, hash string) bool {
	file, err := os.Open(path)
	if err != nil {
		return false
	}
	defer file.Close()
	var report struct { // of a replay.Report
		Alerts  int
		Decided *int // nil: an earlier version wrote it
		Results []struct{ Hash string }
	}
	if err := json.NewDecoder(io.LimitReader(file, maxReport)).Decode(&report); err != nil {
		return false
	}
	if report.Alerts == 0 || report.Decided != nil && *report.Decided == 0 {
		return false
	}
	return slices.ContainsFunc(report.Results, func(r struct{ Hash string }) bool { return r.Hash == hash })
}
