package usage

import (
	"context"
	"slices"
	"strings"
)

// Table is an Index that no longer changes. It implements Source for one cluster, whatever its name.
type Table struct {
	identities []Identity
	rows       map[Kind][]Row
	coverage   Coverage
}

// Table returns what the index holds now. lost are periods in which records were lost.
func (x *Index) Table(lost []Span) *Table {
	all := x.All()
	t := &Table{identities: all.Identities, rows: make(map[Kind][]Row)}
	for _, row := range all.Rows {
		of := x.accounts[row.Subject]
		row.Name = of.Name
		row.Bulk = of.IsBulk()
		t.rows[row.Op.Kind()] = append(t.rows[row.Op.Kind()], row)
	}
	capped := 0
	for _, n := range all.Identities {
		if n.Capped {
			capped++
		}
	}
	t.coverage = NewCoverage(x.spans, lost, capped)
	return t
}

// within returns the items whose keys are in a range. They must be ordered by key.
func within[T any](items []T, r Range, key func(T) string) []T {
	compare := func(item T, text string) int { return strings.Compare(key(item), text) }
	from, _ := slices.BinarySearchFunc(items, r.From, compare)
	to, _ := slices.BinarySearchFunc(items, r.To, compare)
	return items[from:max(from, to)]
}

func firstOf[T any](items []T, limit int) []T { return slices.Clone(items[:min(len(items), limit)]) }

func pathOf(r Row) string { return r.Path }

// UsageRows implements Source.
func (t *Table) UsageRows(_ context.Context, _ string, kind Kind, paths Range, limit int) ([]Row, error) {
	return firstOf(within(t.rows[kind], paths, pathOf), limit), nil
}

// UsageHolders implements Source.
func (t *Table) UsageHolders(_ context.Context, _, policy string, limit int) ([]Row, error) {
	rows := within(t.rows[KindPolicy], Exactly(policy), pathOf)
	return firstOf(within(rows, Exactly(string(OpHold)), func(r Row) string { return string(r.Op) }), limit), nil
}

// UsageSummaries implements Source.
func (t *Table) UsageSummaries(_ context.Context, _ string, kind Kind, paths Range, limit int) ([]Summary, error) {
	return firstOf(Summarize(within(t.rows[kind], paths, pathOf)), limit), nil
}

// UsageIdentities implements Source.
func (t *Table) UsageIdentities(_ context.Context, _ string, subjects Range, limit int) ([]Identity, error) {
	return firstOf(within(t.identities, subjects, func(n Identity) string { return n.Subject }), limit), nil
}

// UsageCoverage implements Source.
func (t *Table) UsageCoverage(context.Context, string) (Coverage, error) { return t.coverage, nil }
