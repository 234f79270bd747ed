package follow

import (
	"errors"
	"os"
)

// UnreadAlerts is how many bytes of the alerts at path there are behind a bookmark, as [Follower.Unread] says it of a
// follower's own place. It opens the files for a moment, and can be called beside a follower of the same ones. Behind
// the zero bookmark there is nothing: nobody has begun to read.
func UnreadAlerts(path string, from Bookmark) (int64, error) {
	f, err := OpenAlerts(path, from, Options{measuring: true})
	return unreadOf(f, err)
}

// UnreadEngine does the same for the engine's file.
func UnreadEngine(path string, from Bookmark) (int64, error) {
	f, err := OpenEngine(path, from, Options{measuring: true})
	return unreadOf(f, err)
}

// UnreadJournal does the same for the hook's files in dir.
func UnreadJournal(dir string, from Bookmark) (int64, error) {
	f, err := OpenJournal(dir, from, Options{measuring: true})
	return unreadOf(f, err)
}

func unreadOf(f *Follower, err error) (int64, error) {
	if err != nil {
		return 0, err
	}
	var unread int64
	if !f.from.IsZero() {
		unread, err = f.Unread()
	}
	return unread, errors.Join(err, f.Close())
}

// Unread is how many bytes there are behind the position, those of compressed files as they are once read. It reads no
// file through. Like Next it is for the follower's goroutine.
func (f *Follower) Unread() (int64, error) {
	var sum int64
	for _, t := range f.held {
		if t.file == nil {
			continue
		}
		size, err := t.size()
		if err != nil {
			return 0, err
		}
		sum += max(0, size-t.off)
	}
	later, err := f.layout.list(f.newest)
	if err != nil || !f.begun {
		return sum, err
	}
	for _, e := range later {
		sum += f.unreadLater(e)
	}
	return sum, nil
}

// unreadLater is what there is to read of a file that has not been taken up, or has grown since it was done.
func (f *Follower) unreadLater(e entry) int64 {
	path := f.layout.path(f.layout.name(e.key))
	if e.compressed {
		path += ".gz"
	}
	info, err := os.Lstat(path)
	if err != nil || f.holding(identify(info)) != nil {
		return 0
	}
	if e.compressed {
		if size, err := sizeOfArchive(path); err == nil {
			return size
		}
	}
	read, _ := f.doneSize(f.layout.name(e.key))
	return max(0, info.Size()-read)
}

func sizeOfArchive(path string) (int64, error) {
	t, err := openTail(path, true, false)
	if err != nil {
		return 0, err
	}
	size, err := t.size()
	return size, errors.Join(err, t.close())
}
