package usage

import (
	"slices"

	"custom-vault/internal/platform/display"
)

const (
	// partBytes bounds the texts of a part. As JSON, hostile text takes up to six times as much.
	partBytes = 400 << 10
	// rowOverhead is counted for the other fields of a row or an identity.
	rowOverhead = 100
	maxName     = 600 // bytes of a subject or a name
)

func (n *Identity) size() int { return rowOverhead + len(n.Subject) + len(n.Name) + len(n.Address) }

func (r *Row) size() int {
	size := rowOverhead + len(r.Path) + len(r.Subject) + len(r.Address) + len(r.Request)
	for _, policy := range r.Policies {
		size += len(policy) + 1
	}
	return size
}

// Size estimates the bytes of a part.
func (p Part) Size() (size int) {
	for i := range p.Identities {
		size += p.Identities[i].size()
	}
	for i := range p.Rows {
		size += p.Rows[i].size()
	}
	return size
}

// Split cuts a whole index into parts that fit a request to the daemon, and one of its transactions.
func (p Part) Split() []Part {
	var parts []Part
	used := partBytes
	roomFor := func(size int) *Part {
		if used+size > partBytes {
			parts = append(parts, Part{})
			used = 0
		}
		used += size
		return &parts[len(parts)-1]
	}
	for _, n := range p.Identities {
		part := roomFor(n.size())
		part.Identities = append(part.Identities, n)
	}
	for _, r := range p.Rows {
		part := roomFor(r.size())
		part.Rows = append(part.Rows, r)
	}
	return parts
}

// IsValid reports whether every store can take a part that came from another process.
func (p Part) IsValid() bool {
	isKey := func(text string, most int) bool { return text != "" && display.Clip(text, most) == text }
	badIdentity := func(n Identity) bool { return !isKey(n.Subject, maxName) || len(n.Name) > maxName || n.Requests < 1 }
	badRow := func(r Row) bool {
		validKey := isKey(r.Subject, maxName) && isKey(r.Path, MaxPath) && isKey(string(r.Op), len(OpPresent))
		return !validKey || r.Count < 1
	}
	return p.Size() <= partBytes && !slices.ContainsFunc(p.Identities, badIdentity) && !slices.ContainsFunc(p.Rows, badRow)
}
