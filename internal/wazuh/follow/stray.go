package follow

import (
	"errors"
	"io/fs"
	"os"
	"strings"
	"time"

	"custom-vault/internal/wazuh/journal"
)

// Stray is something in the journal's folder that the hook has not put there, or that cannot be read.
type Stray struct {
	Name string // as somebody chose it: any bytes
	Why  string
}

// StrayInJournal looks for what does not belong into the journal's folder. It returns the first few of them, by name,
// and how many there are. They keep no line of the hook's from being read, but one that has the name of an hour keeps
// the hook from writing in that hour.
func StrayInJournal(dir string, now time.Time, most int) (found []Stray, all int, err error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, 0, err
	}
	l := &journalLayout{dir: dir}
	for _, entry := range entries {
		why := l.foreign(entry, now)
		if why == "" || strings.TrimSuffix(entry.Name(), ".new") == journal.StoreMark {
			continue
		}
		if all++; all <= most {
			found = append(found, Stray{Name: entry.Name(), Why: why})
		}
	}
	return found, all, nil
}

// foreign says why something is not one of the hook's files; empty if it is one.
func (l *journalLayout) foreign(entry fs.DirEntry, now time.Time) string {
	k, hour := l.key(entry.Name())
	switch {
	case !hour:
		return "it is not named for an hour"
	case !entry.Type().IsRegular():
		return "it is not a regular file"
	case l.future(k, now):
		return "its hour is yet to come"
	}
	t, err := openTail(l.path(entry.Name()), false, false)
	if err == nil {
		err = t.close()
	}
	if errors.Is(err, fs.ErrPermission) {
		return "it may not be read"
	}
	return "" // also for one that was pruned just now
}
