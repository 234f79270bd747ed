package decoys

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"custom-vault/internal/domain/decoy"
	"custom-vault/internal/platform/report"
	"custom-vault/internal/platform/wait"
)

const (
	// checkEvery bounds how long decoys are blind if the record of an enabled audit device is lost.
	checkEvery    = 5 * time.Minute
	retryAfter    = 5 * time.Second
	rehashTimeout = time.Minute
	hashingAtOnce = 8
)

// Run keeps the hashes current until ctx ends.
func (r *Registry) Run(ctx context.Context) {
	for {
		for _, cluster := range r.clusters() {
			bounded, cancel := context.WithTimeout(ctx, rehashTimeout)
			r.Rehash(bounded, cluster)
			cancel()
		}
		select {
		case <-ctx.Done():
			return
		case <-time.After(checkEvery):
		case <-r.retry:
			if !wait.For(ctx, retryAfter) {
				return
			}
		}
	}
}

func (r *Registry) clusters() (names []string) {
	for _, d := range r.All() {
		if !slices.Contains(names, d.Cluster) {
			names = append(names, d.Cluster)
		}
	}
	return names
}

// Rehash implements pipeline.Decoys.
func (r *Registry) Rehash(ctx context.Context, cluster string) {
	err := r.rehash(ctx, cluster)
	if err == nil {
		r.failures.Delete(cluster)
		return
	}
	r.retry.Give()
	_, wasFailing := r.failures.Swap(cluster, err.Error())
	if !wasFailing {
		r.report(report.Entry{
			Level: report.Warning, Err: err, Fields: report.Fields{"cluster": cluster},
			Text: "lookup: the hashes of the decoys cannot be checked; if an audit device was enabled again, their use goes unnoticed",
		})
	}
}

// Failure says why the hashes of a cluster's decoys could not be checked last; empty: they could.
func (r *Registry) Failure(cluster string) string {
	stored, _ := r.failures.Load(cluster)
	why, _ := stored.(string)
	return why
}

func (r *Registry) rehash(ctx context.Context, cluster string) error {
	decoys := slices.DeleteFunc(r.All(), func(d decoy.Decoy) bool { return d.Cluster != cluster })
	if len(decoys) == 0 {
		return nil
	}
	vault, err := r.vault(cluster)
	if err != nil {
		return err
	}
	for _, device := range vault.AuditDevices() {
		if err := r.rehashDevice(ctx, vault, device, decoys); err != nil {
			return err
		}
	}
	return nil
}

// rehashDevice takes one request while the device has the same key. The oldest decoy speaks for all, because all new hashes are
// stored together.
func (r *Registry) rehashDevice(ctx context.Context, vault Vault, device string, decoys []decoy.Decoy) error {
	oldest := &decoys[0]
	hash, err := vault.AuditHash(ctx, device, oldest.Texts()[0])
	if err != nil {
		return fmt.Errorf("hash with audit device %s: %w", device, err)
	}
	lacksDevice := func(d decoy.Decoy) bool { return len(d.Hashes[device].Current) == 0 }
	if slices.Contains(oldest.Hashes[device].Current, hash) && !slices.ContainsFunc(decoys, lacksDevice) {
		return nil
	}

	hashes := make([][]string, len(decoys))
	var hashing errgroup.Group
	hashing.SetLimit(hashingAtOnce)
	for i := range decoys {
		hashing.Go(func() (err error) {
			hashes[i], err = hashTexts(ctx, vault, device, &decoys[i])
			return err
		})
	}
	if err := hashing.Wait(); err != nil {
		return err
	}
	byID := make(map[string][]string)
	for i, d := range decoys {
		byID[d.ID] = hashes[i]
	}
	return r.update(ctx, slices.Collect(maps.Keys(byID)), func(d decoy.Decoy) decoy.Decoy { return d.WithHashes(device, byID[d.ID]) })
}

func hashTexts(ctx context.Context, vault Vault, device string, d *decoy.Decoy) (hashes []string, err error) {
	for _, text := range d.Texts() {
		hash, err := vault.AuditHash(ctx, device, text)
		if err != nil {
			return nil, fmt.Errorf("hash with audit device %s: %w", device, err)
		}
		hashes = append(hashes, hash)
	}
	return hashes, nil
}
