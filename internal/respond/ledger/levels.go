package ledger

import (
	"math/bits"

	"golang.org/x/mod/sumdb/tlog"
)

// levels are the subtrees that the entries so far consist of: one for each bit of their number.
type levels struct {
	size  int64
	trees [64]subtree
}

type subtree struct {
	hash  tlog.Hash
	known bool
}

// skip passes over entries that are missing. What lies wholly before them stays known.
func (l *levels) skip(size int64) {
	for level := range bits.Len64(uint64(l.size ^ size)) {
		l.trees[level] = subtree{}
	}
	l.size = size
}

// add takes the hashes that are kept with the next entry; same says whether the first is that of the entry. It returns
// how many entries lie below the first hash that does not follow from those below it; 0: all do, as far as they are
// known.
func (l *levels) add(hashes []tlog.Hash, same bool) (wrong int64) {
	top := bits.TrailingZeros64(uint64(l.size + 1))
	for level := 1; level <= top; level++ {
		left := l.trees[level-1]
		if !left.known || level > len(hashes) {
			continue
		}
		if wrong == 0 && (level == len(hashes) || tlog.NodeHash(left.hash, hashes[level-1]) != hashes[level]) {
			wrong = 1 << level
		}
	}
	l.trees[top] = subtree{}
	if top < len(hashes) {
		l.trees[top] = subtree{hashes[top], top > 0 || same}
	}
	l.size++
	return wrong
}

// root is the hash over all entries so far; ok is false where not all of it is known.
func (l *levels) root() (root tlog.Hash, ok bool) {
	begun := false
	for level := range l.trees {
		switch tree := l.trees[level]; {
		case l.size>>level&1 == 0:
		case !tree.known:
			return root, false
		case begun:
			root = tlog.NodeHash(tree.hash, root)
		default:
			root, begun = tree.hash, true
		}
	}
	return root, begun
}
