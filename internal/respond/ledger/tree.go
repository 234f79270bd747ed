package ledger

import (
	"errors"
	"fmt"

	"golang.org/x/mod/sumdb/tlog"
)

// Kept gives the hashes that are kept with an entry; nil where there is no such entry.
type Kept func(seq int64) ([]byte, error)

// errGone says that hashes are missing which the tree needs.
var errGone = errors.New("entries of the ledger are missing, or their hashes are damaged")

// ReadHashes implements tlog.HashReader. A hash of the tree is kept with the last entry below it.
func (kept Kept) ReadHashes(indexes []int64) ([]tlog.Hash, error) {
	found := make([]tlog.Hash, len(indexes))
	for i, index := range indexes {
		level, n := tlog.SplitStoredHashIndex(index)
		hashes, err := kept((n+1)<<level - 1)
		if err != nil {
			return nil, err
		}
		if len(hashes) < (level+1)*tlog.HashSize {
			return nil, errGone
		}
		copy(found[i][:], hashes[level*tlog.HashSize:])
	}
	return found, nil
}

// Hashes is what is to be kept with an entry: its own hash, and those of the subtrees that it completes. Where earlier
// hashes are missing only its own is there: somebody has damaged the ledger, and an act must not fail for that.
func Hashes(seq int64, entry string, kept Kept) ([]byte, error) {
	hashes, err := tlog.StoredHashes(seq, []byte(entry), kept)
	if errors.Is(err, errGone) {
		hashes, err = []tlog.Hash{tlog.RecordHash([]byte(entry))}, nil
	}
	if err != nil {
		return nil, fmt.Errorf("hash an entry of the ledger: %w", err)
	}
	flat := make([]byte, 0, len(hashes)*tlog.HashSize)
	for _, hash := range hashes {
		flat = append(flat, hash[:]...)
	}
	return flat, nil
}

// Root is the hash over the first entries of a ledger.
func Root(size int64, kept Kept) (tlog.Hash, error) {
	root, err := tlog.TreeHash(size, kept)
	if err != nil {
		return tlog.Hash{}, fmt.Errorf("hash the ledger: %w", err)
	}
	return root, nil
}
