package sqlite

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"golang.org/x/sys/unix"

	"custom-vault/internal/platform/smallfile"
	"custom-vault/internal/wazuh/journal"
)

// MarkFile is the mark's name in the journal's folder.
const MarkFile = journal.StoreMark

// Mark says which store there was and how far it had come. It lies beside the hook's journal, where no copy of the
// store's folder brings it along, so that Judge can tell a store that was lost or restored.
type Mark struct {
	Store  string `json:"store"`
	Writes int64  `json:"writes"`
	Place  string `json:"place"` // how far alerts.json was read, in the words of package follow
}

// written is the file's text: the mark, and when the file was made.
type written struct {
	Mark
	Born int64 `json:"born,omitempty"` // Unix nanoseconds, by the file system; 0 where it does not say
}

// born is when a file was made, by its file system. No program can set that: whatever puts a copy back makes a file
// anew, or leaves the time of the file that it writes over.
func born(path string) int64 {
	var stat unix.Statx_t
	err := unix.Statx(unix.AT_FDCWD, path, unix.AT_SYMLINK_NOFOLLOW, unix.STATX_BTIME, &stat)
	if err != nil || stat.Mask&unix.STATX_BTIME == 0 {
		return 0
	}
	return stat.Btime.Sec*int64(time.Second) + int64(stat.Btime.Nsec)
}

// maxMark bounds the file, in bytes. A place has at most 16 kB.
const maxMark = 64 << 10

// ReadMark reads the mark in the journal's folder; found is false where there is none. Other daemons of the manager can
// write there: the file is bounded, and followed nowhere.
//
// A mark that was put back from a backup itself tells nothing: then found is false, and the error says so.
func ReadMark(dir string) (m Mark, found bool, err error) {
	path := filepath.Join(dir, MarkFile)
	text, err := smallfile.Read(path, smallfile.Want{What: "store mark", Most: maxMark, Guard: smallfile.State})
	if errors.Is(err, fs.ErrNotExist) {
		return Mark{}, false, nil
	}
	if err != nil {
		return Mark{}, false, fmt.Errorf("read how far the store had come: %w", err)
	}
	var w written
	err = json.Unmarshal(text, &w)
	if err != nil || w.Store == "" || w.Writes < 0 {
		return Mark{}, false, errors.Join(fmt.Errorf("read how far the store had come: %s is damaged", path), err)
	}
	if now := born(path); w.Born != 0 && now != 0 && w.Born != now {
		return Mark{}, false, fmt.Errorf("read how far the store had come: %s was replaced with a copy", path)
	}
	return w.Mark, true, nil
}

// WriteMark replaces the mark in one step. It must never be ahead of the store: what it says is on the disk there.
func WriteMark(dir string, m Mark) error {
	err := smallfile.ReplaceBy(filepath.Join(dir, MarkFile), func(fresh *os.File) error {
		return json.NewEncoder(fresh).Encode(written{m, born(fresh.Name())})
	})
	if err != nil {
		return fmt.Errorf("write down how far the store has come: %w", err)
	}
	return nil
}

// Finding is what the mark says about the store.
type Finding string

// The findings.
const (
	Known  Finding = "known"   // the store that the mark was made of
	First  Finding = "first"   // there was none before
	Lost   Finding = "lost"    // the store is empty, and there was one
	Copied Finding = "copied"  // the store has not come as far as it had, or is another one
	Unsure Finding = "unknown" // the mark is gone, or a copy itself: so may be the store
)

// Judge compares a store with the mark. The store's own mark has no name as long as none was written for it; used says
// that it has read alerts.
func Judge(store Mark, used bool, mark Mark, found bool) Finding {
	switch came := found && mark.Writes > 0; {
	case store.Store == "" && !used && !came:
		return First
	case store.Store == "" && !used:
		return Lost
	case store.Store == "" && !came:
		return Known // of a release that wrote no mark
	case !found:
		return Unsure
	case store.Store != mark.Store, store.Writes < mark.Writes:
		return Copied
	}
	return Known
}
