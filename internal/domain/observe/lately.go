package observe

import (
	"strings"
	"time"

	"custom-vault/internal/domain/alert"
)

// Lately is what a subject did within the minute that ends with a record, as people want to read it.
type Lately struct {
	Requests int      // that Vault did not refuse, without logins
	Paths    int      // different ones of these requests
	Latest   []string // up to five of the paths, the latest first, as far as they are remembered
	Denied   int
	Logins   int
	Failed   int  // logins
	AtLeast  bool // more was done than is remembered
}

// All is how many requests of all kinds there were.
func (l Lately) All() int { return l.Requests + l.Denied + l.Logins + l.Failed }

const (
	shownPaths  = 5
	maxPathText = 160 // bytes
)

// keepPath remembers the text of a path that was used: acts have its sum alone.
func (s *shared) keepPath(d deed, record *alert.Record) {
	if d.Kind == loggingIn || d.Outcome == denied {
		return
	}
	if _, known := s.paths.Kept[d.place.Path]; !known {
		path, _ := record.UsedPath()
		s.paths.put(d.place.Path, strings.Clone(path[:min(len(path), maxPathText)]))
	}
}

// Lately tells what a subject did before a moment.
func (w *Windows) Lately(cluster, subject string, end time.Time) Lately {
	s := w.subjects[[2]string{cluster, subject}]
	if s == nil {
		return Lately{}
	}
	to := end.UnixMicro()
	from := to - time.Minute.Microseconds()
	l := Lately{AtLeast: s.Lost > from}
	met := make(map[uint16]bool)
	for i := s.until(to) - 1; i >= 0 && s.Acts[i].At > from; i-- {
		a := &s.Acts[i]
		switch {
		case a.Kind == loggingIn && a.Outcome >= failed:
			l.Failed++
		case a.Kind == loggingIn:
			l.Logins++
		case a.Outcome == denied:
			l.Denied++
		default:
			l.Requests++
			if met[a.Place] {
				continue
			}
			met[a.Place] = true
			l.Paths++
			if text := w.shared.paths.Kept[s.Places[a.Place].Path]; text != "" && len(l.Latest) < shownPaths {
				l.Latest = append(l.Latest, text)
			}
		}
	}
	return l
}
