package scan

import (
	"cmp"
	"context"
	"math"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/domain/usage"
)

// Hygiene is what the usage index says about a Vault. Overview has the use of root tokens.
type Hygiene struct {
	WidelyRead []WidelyRead  `json:"widely_read" doc:"The 10 secrets with the most readers, if they have more than one. Bulk readers do not count."`
	Shared     []Shared      `json:"shared_credentials" doc:"The 10 credentials that were used from the most addresses, at least 3."`
	Cutoff     time.Time     `json:"unused_since,omitzero" doc:"90 days before the log ends, or its middle if that is later. Missing for a log of less than two days."`
	Unused     []UnusedCount `json:"unused" doc:"What the log shows, and was not used since then. enrich unused lists it."`
}

// WidelyRead is a secret that many identities read.
type WidelyRead struct {
	Path    string `json:"path" doc:"Path of the secret."`
	Readers int    `json:"readers" doc:"Number of identities that read it."`
	Reads   int64  `json:"reads" doc:"Number of their reads."`
}

// Shared is a credential that several machines use.
type Shared struct {
	Kind      string `json:"kind" doc:"secret-id, or token for one without an entity."`
	Name      string `json:"name" doc:"Name of its identity."`
	Subject   string `json:"subject" doc:"Its entity, or else its accessor."`
	Addresses int    `json:"addresses" doc:"Number of addresses that used it, counted up to 100."`
}

// UnusedCount is how many things of a kind are unused.
type UnusedCount struct {
	Kind     usage.Kind `json:"kind" doc:"secret, entity, role, secret-id or policy."`
	Count    int        `json:"count" doc:"Number of those that are unused."`
	Examples []string   `json:"examples" doc:"Names of up to 3 of them."`
}

const (
	sharedFrom     = 3 // addresses
	maxAddresses   = 100
	maxCredentials = 100_000
	maxExamples    = 3
	shortestUnused = 24 * time.Hour
)

// sharing finds the credentials that come from many addresses. People's tokens roam, so it leaves out those of entities.
type sharing struct {
	credentials map[credentialKey]*credentialUse
}

type credentialKey struct{ subject, secretID string }

type credentialUse struct {
	name      string
	addresses []string
}

func newSharing() *sharing { return &sharing{make(map[credentialKey]*credentialUse)} }

func (s *sharing) add(e *usage.Event) {
	key := credentialKey{subject: e.Actor.Subject}
	switch {
	case e.Address == "", len(e.Held) == 0: // the latter is an unwrap on behalf of the identity
		return
	case e.Op == usage.OpLogin && e.SecretID != "":
		key.secretID = e.SecretID
	case strings.HasPrefix(key.subject, "entity:"):
		return
	}
	use := s.credentials[key]
	if use == nil {
		if len(s.credentials) == maxCredentials {
			return
		}
		use = &credentialUse{name: e.Actor.Name}
		s.credentials[key] = use
	}
	if len(use.addresses) < maxAddresses && !slices.Contains(use.addresses, e.Address) {
		use.addresses = append(use.addresses, e.Address)
	}
}

func (s *sharing) top() []Shared {
	shared := []Shared{}
	for key, use := range s.credentials {
		if len(use.addresses) < sharedFrom {
			continue
		}
		kind := kindToken
		if key.secretID != "" {
			kind = string(usage.KindSecretID)
		}
		shared = append(shared, Shared{Kind: kind, Name: use.name, Subject: key.subject, Addresses: len(use.addresses)})
	}
	slices.SortFunc(shared, func(a, b Shared) int {
		return cmp.Or(b.Addresses-a.Addresses, strings.Compare(a.Subject, b.Subject), strings.Compare(a.Kind, b.Kind))
	})
	return shared[:min(len(shared), maxListed)]
}

func hygieneOf(ctx context.Context, index *usage.Table, shared []Shared) (Hygiene, error) {
	h := Hygiene{WidelyRead: []WidelyRead{}, Shared: shared, Unused: []UnusedCount{}}
	secrets, err := index.UsageSummaries(ctx, "", usage.KindSecret, usage.WithPrefix(""), math.MaxInt)
	if err != nil {
		return h, err
	}
	secrets = slices.DeleteFunc(secrets, func(s usage.Summary) bool { return s.Users < 2 })
	slices.SortStableFunc(secrets, func(a, b usage.Summary) int { return b.Users - a.Users })
	for _, s := range secrets[:min(len(secrets), maxListed)] {
		h.WidelyRead = append(h.WidelyRead, WidelyRead{Path: s.Path, Readers: s.Users, Reads: s.Uses})
	}

	covered, err := index.UsageCoverage(ctx, "")
	period := min(usage.DefaultPeriod, covered.Until.Sub(covered.Since)/2)
	if err != nil || period < shortestUnused {
		return h, err
	}
	report, err := usage.FindUnused(ctx, index, usage.UnusedQuery{Period: period})
	h.Cutoff = report.Cutoff
	for _, unused := range report.Unused { // they are ordered by kind
		if len(h.Unused) == 0 || h.Unused[len(h.Unused)-1].Kind != unused.Kind {
			h.Unused = append(h.Unused, UnusedCount{Kind: unused.Kind})
		}
		count := &h.Unused[len(h.Unused)-1]
		count.Count++
		if len(count.Examples) < maxExamples && !slices.Contains(count.Examples, unused.Name) {
			count.Examples = append(count.Examples, unused.Name)
		}
	}
	return h, err
}
