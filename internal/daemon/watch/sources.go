// Package watch has the daemon's watchers. Each follows one thing around the daemon (the sources, the audit records,
// the manager's rules, the agents, the tokens of vault-seal) and reports its own faults. None changes anything in Vault
// or Wazuh.
package watch

import (
	"cmp"
	"fmt"
	"strings"
	"sync"
	"time"

	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/wazuh/follow"
)

// Sources has the errors of the alert sources. It is safe for concurrent use.
type Sources struct {
	mu     sync.Mutex
	errors map[string]sourceError
}

type sourceError struct {
	err   error
	since time.Time
}

// Set notes why a source cannot be read; nil says that it can.
func (s *Sources) Set(name string, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err == nil {
		delete(s.errors, name)
		return
	}
	if s.errors == nil {
		s.errors = make(map[string]sourceError)
	}
	s.errors[name] = sourceError{err, cmp.Or(s.errors[name].since, time.Now())}
}

// Reset forgets the errors of sources that were closed.
func (s *Sources) Reset() {
	s.mu.Lock()
	defer s.mu.Unlock()
	clear(s.errors)
}

// maxLag is how many bytes of a source may be unread.
const maxLag = 16 << 20

// Report adds the faults of one source. lag is in bytes; readUntil is when the source was last read to its end.
func (s *Sources) Report(r *catalog.Report, name string, lag int64, readUntil time.Time) {
	s.mu.Lock()
	last, failing := s.errors[name]
	s.mu.Unlock()
	if failing && r.Lasted(last.since) {
		r.Add(catalog.SourceUnreadable, name, "%s cannot be read: %s", name, last.err).Since = last.since
	}
	if failing || r.Early() && !readUntil.After(r.Loaded) {
		r.Checking(name, catalog.SourceUnreadable)
	}
	if lag > maxLag {
		r.Add(catalog.SourceBehind, name, "%d MiB of %s are not read yet", lag>>20, name)
	}
}

// ReportJournal adds files that do not belong into the journal's folder, and names the first three.
func ReportJournal(r *catalog.Report, dir string) {
	files, all, err := follow.StrayInJournal(dir, r.Now, 3)
	if err != nil || all == 0 { // the source reports a folder that cannot be read
		return
	}
	var names []string
	for _, file := range files {
		names = append(names, fmt.Sprintf("%q (%s)", file.Name, file.Why))
	}
	if more := all - len(files); more > 0 {
		names = append(names, fmt.Sprintf("%d more", more))
	}
	r.Add(catalog.JournalForeign, "", "files of others are in queue/custom-vault/journal below wazuh.home: %s", strings.Join(names, ", "))
}
