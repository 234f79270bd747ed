package usage

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/platform/display"
)

const (
	// DefaultMaxRows is how many rows of each kind the index keeps for one identity.
	DefaultMaxRows = 10_000
	// BulkSecrets is how many different secrets make an identity a bulk reader.
	BulkSecrets = 100
	// MaxPath is the longest path of a row, in bytes. PostgreSQL limits the size of a key.
	MaxPath = 1200
)

// RowsAfterEviction is how many rows an identity keeps when it exceeds the limit. The slack makes evictions rare.
func RowsAfterEviction(maxRows int) int { return maxRows - maxRows/10 }

// Row sums up how one identity has used one thing in one way.
type Row struct {
	Op      Op        `json:"operation"`
	Path    string    `json:"path"` // of a secret id: its role, a blank and its digest
	Subject string    `json:"subject"`
	First   time.Time `json:"first"`
	Last    time.Time `json:"last"`
	Count   int64     `json:"count"`

	// These are of the last use.
	Address string `json:"address,omitempty"`
	// Request is the path that policies had to allow. For OpCreate it is the digest of the accessor, and for a policy the namespace.
	Request string `json:"request,omitempty"`
	// Policies allowed the request. For OpHold they are all that the token had.
	Policies []string `json:"policies,omitempty"`

	// These are of the identity, and are set only in answers.
	Name string `json:"name,omitempty"`
	Bulk bool   `json:"bulk,omitempty"`
}

func (r *Row) merge(other *Row) {
	r.Count += other.Count
	r.First = earlier(r.First, other.First)
	if other.Last.Before(r.Last) {
		return
	}
	r.Last = other.Last
	r.Address = other.Address
	r.Request = other.Request
	r.Policies = other.Policies
}

func compareRows(a, b Row) int {
	return cmp.Or(strings.Compare(a.Path, b.Path), cmp.Compare(a.Op, b.Op), strings.Compare(a.Subject, b.Subject))
}

// Identity sums up the requests of one subject.
type Identity struct {
	Actor
	First    time.Time `json:"first"`
	Last     time.Time `json:"last"`
	Requests int64     `json:"requests"`
	Address  string    `json:"address,omitempty"` // of the last request
	Secrets  int       `json:"secrets"`           // different ones that it has read
	Capped   bool      `json:"capped,omitempty"`  // it has reached the limit of rows, and lost its oldest ones
}

// IsBulk reports whether a read by the identity says little about whether a secret is needed, as with a backup.
func (n Identity) IsBulk() bool { return n.Job || n.Secrets >= BulkSecrets }

func (n *Identity) merge(other *Identity) {
	if n.Requests == 0 {
		secrets := n.Secrets // they are counted as the rows are added
		*n = *other
		n.Secrets = secrets
		return
	}
	n.Requests += other.Requests
	n.Capped = n.Capped || other.Capped
	n.First = earlier(n.First, other.First)
	newer := !other.Last.Before(n.Last)
	isFirstVerified := other.Verified && !n.Verified
	isNewerName := other.Verified == n.Verified && newer
	if isFirstVerified || isNewerName {
		n.Name = other.Name
		n.Verified = other.Verified
	}
	if newer {
		n.Last = other.Last
		n.Address = other.Address
		n.Job = other.Job
	}
}

// Part is a piece of an index, as it is sent and stored. Each row's identity is in the same part or in an earlier one.
type Part struct {
	Identities []Identity `json:"identities,omitempty"`
	Rows       []Row      `json:"rows,omitempty"`
}

// Index is the usage of one cluster, in memory. It is for one goroutine.
type Index struct {
	maxRows  int
	accounts map[string]*account
	rows     int
	spans    Spans
}

// account is an identity with its rows.
type account struct {
	Identity
	rows   map[rowKey]*Row
	counts map[Kind]int
}

type rowKey struct {
	op   Op
	path string
}

// NewIndex returns an empty index that keeps maxRows of each kind for an identity.
func NewIndex(maxRows int) *Index {
	return &Index{maxRows: maxRows, accounts: make(map[string]*account)}
}

// Len returns the number of rows and identities.
func (x *Index) Len() int { return x.rows + len(x.accounts) }

// Spans returns the periods from which events were added.
func (x *Index) Spans() Spans { return x.spans }

// Add counts an event.
func (x *Index) Add(e *Event) {
	x.spans = x.spans.With(Span{e.At, e.At})
	a := x.accountOf(e.Actor.Subject)
	a.merge(&Identity{Actor: e.Actor, First: e.At, Last: e.At, Requests: 1, Address: e.Address})

	row := Row{Subject: e.Actor.Subject, First: e.At, Last: e.At, Count: 1, Address: e.Address}
	add := func(op Op, path, request string, policies []string) {
		if len(path) > MaxPath {
			path = display.Clip(path, MaxPath)
		}
		row.Op, row.Path, row.Request, row.Policies = op, path, request, policies
		x.addRow(a, &row)
	}
	for _, policy := range e.Held {
		add(OpHold, e.Namespace+policy, e.Namespace, e.Held)
	}
	for _, policy := range e.Granting {
		add(OpGrant, e.Namespace+policy, e.Namespace, nil)
	}
	switch {
	case e.Op == OpCreate:
		add(OpCreate, e.Path+" "+e.SecretID, e.Accessor, nil)
	case e.Op == OpLogin && e.SecretID != "":
		add(OpLogin, e.Path, "", nil)
		add(OpPresent, e.Path+" "+e.SecretID, "", nil)
	case e.Op != "":
		add(e.Op, e.Path, e.Request, e.Granting)
	}
}

// Merge adds a part of another index.
func (x *Index) Merge(part Part) {
	for i := range part.Identities {
		x.accountOf(part.Identities[i].Subject).merge(&part.Identities[i])
	}
	for i := range part.Rows {
		x.addRow(x.accountOf(part.Rows[i].Subject), &part.Rows[i])
	}
}

func (x *Index) accountOf(subject string) *account {
	a := x.accounts[subject]
	if a == nil {
		a = &account{rows: make(map[rowKey]*Row), counts: make(map[Kind]int)}
		x.accounts[subject] = a
	}
	return a
}

func (x *Index) addRow(a *account, added *Row) {
	key := rowKey{added.Op, added.Path}
	if row := a.rows[key]; row != nil {
		row.merge(added)
		return
	}
	row := *added
	a.rows[key] = &row
	x.count(a, row.Op, 1)
	if kind := row.Op.Kind(); a.counts[kind] > x.maxRows {
		x.evict(a, kind)
	}
}

func (x *Index) count(a *account, op Op, change int) {
	x.rows += change
	a.counts[op.Kind()] += change
	if op == OpRead {
		a.Secrets += change
	}
}

// evict deletes the identity's least recently used rows of a kind.
func (x *Index) evict(a *account, kind Kind) {
	var rows []*Row
	for _, row := range a.rows {
		if row.Op.Kind() == kind {
			rows = append(rows, row)
		}
	}
	slices.SortFunc(rows, func(a, b *Row) int { return cmp.Or(a.Last.Compare(b.Last), compareRows(*a, *b)) })
	for _, row := range rows[:len(rows)-RowsAfterEviction(x.maxRows)] {
		delete(a.rows, rowKey{row.Op, row.Path})
		x.count(a, row.Op, -1)
	}
	a.Capped = true
}

// All returns the whole index: identities by subject, and rows by path.
func (x *Index) All() Part {
	all := Part{Identities: make([]Identity, 0, len(x.accounts)), Rows: make([]Row, 0, x.rows)}
	for _, a := range x.accounts {
		if a.Requests > 0 { // else an earlier part has the identity
			all.Identities = append(all.Identities, a.Identity)
		}
		for _, row := range a.rows {
			all.Rows = append(all.Rows, *row)
		}
	}
	slices.SortFunc(all.Identities, func(a, b Identity) int { return strings.Compare(a.Subject, b.Subject) })
	slices.SortFunc(all.Rows, compareRows)
	return all
}
