// Package leak finds out whose a leaked value is, by its hashes. The value goes to sys/audit-hash and nowhere else: the package must
// never log it, store it, or put it or a hash of it into a report or an error.
package leak

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"custom-vault/internal/domain/decoy"
	"custom-vault/internal/domain/fingerprint"
	"custom-vault/internal/domain/lineage"
	"custom-vault/internal/domain/usage"
	"custom-vault/internal/store"
)

// Index is what a search reads of the store.
type Index interface {
	Holders(ctx context.Context, cluster string, prints []fingerprint.Fingerprint) ([]string, error)
	Histories(ctx context.Context, cluster string, secrets []string) (map[string][]fingerprint.History, error)
	TokensWith(ctx context.Context, cluster string, prints []fingerprint.Fingerprint) ([]fingerprint.Token, error)
	Rekeyings(ctx context.Context, cluster string) ([]time.Time, error)
	ReadersOfEach(ctx context.Context, cluster string, secrets []string) (map[string][]usage.Row, error)
	UsageCoverage(ctx context.Context, cluster string) (usage.Coverage, error)
}

// Vault is one cluster.
type Vault interface {
	AuditDevices() []string
	AuditHash(ctx context.Context, device, text string) (string, error)
}

// Search is what a lookup in one cluster works with.
type Search struct {
	Cluster string
	Key     *fingerprint.Key
	Vault   Vault
	Index   Index
	Graph   lineage.Source
	Decoys  []decoy.Decoy
	// IsGone asks Vault whether the token with an accessor has ended.
	IsGone func(ctx context.Context, accessor string) (bool, error)
}

const hashingAtOnce = 4

// Find looks a value up, in each of its spellings. The value must not be blank.
func (s *Search) Find(ctx context.Context, value string) (Report, error) {
	spellings := fingerprint.Spellings(value)
	r := Report{Cluster: s.Cluster, Decoy: s.findDecoy(spellings), Lines: strings.Count(strings.TrimSpace(value), "\n") + 1}
	hashes, err := s.hash(ctx, spellings)
	if err != nil {
		return r, err
	}
	prints := make([]fingerprint.Fingerprint, len(hashes))
	for i, hash := range hashes {
		prints[i] = s.Key.Of(hash)
	}
	if err := s.addSecrets(ctx, &r, prints); err != nil {
		return r, err
	}
	r.Credential, err = s.findToken(ctx, prints)
	if err == nil && r.Credential == nil {
		r.Credential, err = s.findSecretID(ctx, hashes)
	}
	if err != nil {
		return r, err
	}
	r.Found = len(r.Secrets) > 0 || r.Credential != nil || r.Decoy != nil
	err = s.addCoverage(ctx, &r)
	return r, err
}

// hash fails if any hash is missing, since "not found" would then be wrong.
func (s *Search) hash(ctx context.Context, texts []string) ([]string, error) {
	devices := s.Vault.AuditDevices()
	hashes := make([]string, len(devices)*len(texts))
	hashing, ctx := errgroup.WithContext(ctx)
	hashing.SetLimit(hashingAtOnce)
	for i := range hashes {
		device, text := devices[i/len(texts)], texts[i%len(texts)]
		hashing.Go(func() (err error) {
			hashes[i], err = s.Vault.AuditHash(ctx, device, text)
			if err != nil {
				return fmt.Errorf("hash with audit device %s: %w", device, err)
			}
			return nil
		})
	}
	return hashes, hashing.Wait()
}

func (s *Search) findDecoy(spellings []string) *Decoy {
	for _, d := range s.Decoys {
		if slices.ContainsFunc(spellings, d.Has) {
			return &Decoy{ID: d.ID, Place: d.Place}
		}
	}
	return nil
}

// urgentFirst orders the secrets of a report.
var urgentFirst = []fingerprint.Currency{fingerprint.StillCurrent, fingerprint.Undetermined, fingerprint.Deleted, fingerprint.Replaced}

func (s *Search) addSecrets(ctx context.Context, r *Report, prints []fingerprint.Fingerprint) error {
	holders, err := s.Index.Holders(ctx, s.Cluster, prints)
	if err != nil {
		return err
	}
	histories, err := s.Index.Histories(ctx, s.Cluster, holders)
	if err != nil {
		return err
	}
	readers, err := s.Index.ReadersOfEach(ctx, s.Cluster, holders)
	if err != nil {
		return err
	}
	r.Truncated = len(holders) == store.MaxHolders
	r.Secrets = []Secret{}
	for _, path := range holders {
		if holding, ok := fingerprint.Find(histories[path], prints); ok {
			r.Secrets = append(r.Secrets, Secret{
				Path: path, Fields: holding.Fields, Version: holding.Version, State: holding.Currency, Ended: holding.Ended,
				Readers: readersOf(readers[path]),
			})
		}
	}
	slices.SortStableFunc(r.Secrets, func(a, b Secret) int {
		return cmp.Compare(slices.Index(urgentFirst, a.State), slices.Index(urgentFirst, b.State))
	})
	return nil
}

func readersOf(rows []usage.Row) []Reader {
	readers := make([]Reader, len(rows))
	for i, row := range rows {
		readers[i] = Reader{
			Name: cmp.Or(row.Name, row.Subject), Subject: row.Subject, Bulk: row.Bulk, Reads: row.Count, First: row.First, Last: row.Last,
			Address: row.Address,
		}
	}
	return readers
}

// addCoverage says how far back values can be found. Fingerprints from before a new key, ours or a device's, match nothing.
func (s *Search) addCoverage(ctx context.Context, r *Report) error {
	rekeyed, err := s.Index.Rekeyings(ctx, s.Cluster)
	if err != nil {
		return err
	}
	coverage, err := s.Index.UsageCoverage(ctx, s.Cluster)
	if err != nil {
		return err
	}
	r.Since = slices.MaxFunc(append(rekeyed, s.Key.Created, coverage.Since), time.Time.Compare)
	r.Gaps = slices.DeleteFunc(coverage.Gaps, func(gap usage.Gap) bool { return gap.Until.Before(r.Since) })
	return nil
}
