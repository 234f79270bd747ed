package service

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"custom-vault/internal/daemon/leak"
	"custom-vault/internal/domain/access"
	"custom-vault/internal/domain/fingerprint"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/respond/ledger"
	"custom-vault/internal/store"
)

// ErrRateLimited says that a request may be repeated later.
var ErrRateLimited = errors.New("too many requests")

// Leaked is a value to look up.
type Leaked struct {
	Value   string `json:"value"`             // at most 64 KiB
	Cluster string `json:"cluster,omitempty"` // needed where there are several
}

// MaxBytes allows for a value in which JSON escapes every byte.
func (Leaked) MaxBytes() int64 { return 6*fingerprint.MaxInput + 1<<10 }

// leakTimeout is less than a command waits for the daemon.
const leakTimeout = 8 * time.Second

// Leak finds the secrets that hold a value, or the credential that it is. No answer is given unless the ledger has the lookup.
func (s *Service) Leak(ctx context.Context, who access.Principal, asked Leaked) (leak.Report, error) {
	if err := who.Check(access.Secrets); err != nil {
		return leak.Report{}, err
	}
	if len(asked.Value) > fingerprint.MaxInput {
		return leak.Report{}, fmt.Errorf("%w: the value is longer than 64 KiB", ErrInvalid)
	}
	if strings.TrimSpace(asked.Value) == "" {
		return leak.Report{}, fmt.Errorf("%w: the value is empty", ErrInvalid)
	}
	cluster, err := s.deps.Config.ClusterToAsk(asked.Cluster)
	if err != nil {
		return leak.Report{}, held(err)
	}
	search, err := s.deps.LeakSearch(cluster.Name)
	if err != nil {
		return leak.Report{}, held(err)
	}
	if wait := s.deps.LeakLimit.Take(time.Now()); wait > 0 {
		return leak.Report{}, fmt.Errorf("%w: lookups are limited to %d at once, then one every %s; try again in %s",
			ErrRateLimited, leak.Burst, display.Age(leak.Every), display.Age(wait.Truncate(time.Second)+time.Second))
	}

	bounded, cancel := context.WithTimeout(ctx, leakTimeout)
	defer cancel()
	report, failed := search.Find(bounded, asked.Value)
	entry := leakEntry(who.Name, &report, failed)
	if err := s.commit(context.WithoutCancel(ctx), store.Commit{At: entry.At, Entries: []ledger.Entry{entry}}); err != nil {
		return leak.Report{}, err
	}
	if failed != nil {
		return leak.Report{}, held(failed)
	}
	return report, nil
}

// leakEntry names no path either: the right to read the ledger is not the right to see who holds which value.
func leakEntry(by string, r *leak.Report, failed error) ledger.Entry {
	entry := ledger.Entry{Kind: ledger.Searched, At: time.Now(), By: by, Cluster: r.Cluster, Outcome: "found"}
	var found []string
	if len(r.Secrets) > 0 {
		found = append(found, "in "+display.Count(len(r.Secrets), "secret"))
	}
	if r.Credential != nil {
		found = append(found, "as a credential")
	}
	if r.Decoy != nil {
		found = append(found, "as a decoy")
	}
	result := "it was found " + strings.Join(found, " and ")
	switch {
	case failed != nil:
		entry.Outcome = "failed"
		result = "the lookup failed"
	case !r.Found:
		entry.Outcome = "not found"
		result = "it was not found"
	}
	entry.Text = by + " has looked up a leaked value: " + result
	return entry
}
