package follow

import (
	"os"
	"slices"
)

// analysisd deletes a dated file that is empty when it closes it, and may then use the name again. A follower looks for
// later names only, so it has to notice that the newest name stands for another file.

// forgetVanishedNewest takes the newest name back to the last file that exists, if nothing is left from there on.
func (f *Follower) forgetVanishedNewest(all []entry) {
	isLeft := slices.ContainsFunc(all, func(e entry) bool { return e.key.compare(f.newest) >= 0 })
	if isLeft || f.layout.source() != Alerts {
		return
	}
	f.newest = key{}
	if len(all) > 0 {
		f.newest = all[len(all)-1].key
	}
}

// isNewestRemade reports whether nothing was read under the newest name, and it now stands for a file that is not held.
func (f *Follower) isNewestRemade() bool {
	isNewest := func(t *tail) bool { return t.dated && t.key == f.newest }
	wasRead := func(t *tail) bool { return isNewest(t) && t.readTo() > 0 }
	if !slices.ContainsFunc(f.held, isNewest) || slices.ContainsFunc(f.held, wasRead) {
		return false
	}
	path := f.layout.path(f.layout.name(f.newest))
	info, err := os.Lstat(path)
	if gone(err) {
		info, err = os.Lstat(path + ".gz")
	}
	return err == nil && info.Mode().IsRegular() && f.holding(identify(info)) == nil
}
