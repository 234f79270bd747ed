package usage

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"
)

// MaxReportRows is how many rows of the index a SecretReport sums up.
const MaxReportRows = 10_000

// SecretReport says who has used a secret, or the secrets in a folder, and who could.
type SecretReport struct {
	V       int    `json:"v"`
	Cluster string `json:"cluster"`
	Path    string `json:"path"` // a folder's ends in a slash
	// Uses are ordered by their last time, the latest first.
	Uses    []Use     `json:"uses"`
	Secrets []Summary `json:"secrets"`
	// Incomplete says that there are more than MaxReportRows, and only the first paths are counted.
	Incomplete bool     `json:"incomplete,omitempty"`
	Access     Rights   `json:"access"`
	Coverage   Coverage `json:"coverage"`
}

// IsFolder reports whether the report sums up a folder.
func (r SecretReport) IsFolder() bool { return strings.HasSuffix(r.Path, "/") }

// Use is how one identity has used the secrets of a report in one way.
type Use struct {
	Op      Op        `json:"operation"`
	Subject string    `json:"subject"`
	Name    string    `json:"name"`
	Bulk    bool      `json:"bulk,omitempty"` // a read by a bulk reader
	First   time.Time `json:"first"`
	Last    time.Time `json:"last"`
	Count   int64     `json:"count"`
	Secrets int       `json:"secrets"`
	Address string    `json:"address,omitempty"` // of the last one
}

// Secret reports on a secret or a folder. The path may be written with or without data/. texts may be nil.
func Secret(ctx context.Context, from Source, cluster, path string, texts PolicyTexts) (SecretReport, error) {
	report := SecretReport{V: Version, Cluster: cluster}
	var rows []Row
	var err error
	if report.Coverage, err = from.UsageCoverage(ctx, cluster); err != nil {
		return report, err
	}
	if report.Path, rows, err = findRows(ctx, from, cluster, strings.TrimLeft(path, "/")); err != nil {
		return report, err
	}
	report.Incomplete = len(rows) > MaxReportRows
	rows = rows[:min(len(rows), MaxReportRows)]
	report.Uses = sumUses(rows)
	report.Secrets = append([]Summary{}, Summarize(rows)...)

	requests := requestsOf(rows)
	if len(requests) == 0 && !report.IsFolder() {
		request, err := guessRequest(ctx, from, cluster, report.Path)
		if err != nil {
			return report, err
		}
		requests = []string{request}
	}
	report.Access, err = findRights(ctx, from, cluster, requests, rows, texts)
	return report, err
}

// findRows tries the things that a typed path can mean, and returns the first that has rows.
func findRows(ctx context.Context, from Source, cluster, typed string) (path string, rows []Row, err error) {
	candidates := []string{typed, strings.Replace(typed, "/data/", "/", 1)}
	if !strings.HasSuffix(typed, "/") {
		candidates = append(candidates, candidates[0]+"/", candidates[1]+"/")
	}
	for _, path := range slices.Compact(candidates) {
		paths := Exactly(path)
		if strings.HasSuffix(path, "/") {
			paths = WithPrefix(path)
		}
		if rows, err = from.UsageRows(ctx, cluster, KindSecret, paths, MaxReportRows+1); err != nil || len(rows) > 0 {
			return path, rows, err
		}
	}
	return typed, nil, nil
}

func sumUses(rows []Row) []Use {
	type key struct {
		op      Op
		subject string
	}
	uses, positions := []Use{}, make(map[key]int)
	for i := range rows {
		row := &rows[i]
		at, known := positions[key{row.Op, row.Subject}]
		if !known {
			at = len(uses)
			positions[key{row.Op, row.Subject}] = at
			uses = append(uses, Use{Op: row.Op, Subject: row.Subject, Name: row.Name, Bulk: row.Bulk && row.Op == OpRead, First: row.First})
		}
		use := &uses[at]
		use.Count += row.Count
		use.Secrets++
		use.First = earlier(use.First, row.First)
		if row.Last.After(use.Last) {
			use.Last = row.Last
			use.Address = row.Address
		}
	}
	slices.SortFunc(uses, func(a, b Use) int {
		return cmp.Or(b.Last.Compare(a.Last), strings.Compare(a.Subject, b.Subject), cmp.Compare(a.Op, b.Op))
	})
	return uses
}

// requestsOf returns the paths at which the secrets are read and written. A deletion has other endpoints.
func requestsOf(rows []Row) []string {
	var requests []string
	for i := range rows {
		if rows[i].Op != OpDelete {
			requests = append(requests, rows[i].Request)
		}
	}
	slices.Sort(requests)
	return slices.Compact(requests)
}

// neighbours is how many rows guessRequest looks at.
const neighbours = 50

// guessRequest returns the path at which a secret without rows would be read. Secrets of the same mount show whether that has data/.
func guessRequest(ctx context.Context, from Source, cluster, path string) (string, error) {
	for end := range len(path) {
		if path[end] != '/' {
			continue
		}
		mount, rest := path[:end+1], path[end+1:]
		rows, err := from.UsageRows(ctx, cluster, KindSecret, WithPrefix(mount), neighbours)
		if err != nil || len(rows) == 0 || strings.HasPrefix(rest, "data/") {
			return path, err
		}
		if slices.ContainsFunc(rows, func(r Row) bool { return r.Request == mount+"data/"+r.Path[len(mount):] }) {
			return mount + "data/" + rest, nil
		}
	}
	return path, nil
}
