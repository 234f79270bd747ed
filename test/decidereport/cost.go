package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/store"
	"custom-vault/internal/store/sqlite"
	"custom-vault/test/vaultfake"
)

// costs are what a log has cost Wazuh, Vault and the store.
type costs struct {
	requests, alertBytes    int
	ordinary, ordinaryBytes int // requests that have no alert above level 3
	lookups                 int // requests of the daemon
	// Bytes of the store when the last alert is stored, when the trail has gone, and when dedupe has, too.
	stored [3]int64
}

var unaudited = []string{"sys/health", "sys/leader", "sys/seal-status"}

// measure prunes the store of a daemon that has ended.
func (v *costs) measure(ctx context.Context, cfg config.Config, fake *vaultfake.Server, alerts []alertLine) (err error) {
	bytes, notable := make(map[string]int), make(map[string]bool)
	for _, a := range alerts {
		bytes[a.request], notable[a.request], v.alertBytes = bytes[a.request]+a.bytes, notable[a.request] || !a.ordinary, v.alertBytes+a.bytes
	}
	for request, n := range bytes {
		if !notable[request] {
			v.ordinary, v.ordinaryBytes = v.ordinary+1, v.ordinaryBytes+n
		}
	}
	v.requests = len(bytes)
	for _, request := range fake.Requests() {
		if !slices.Contains(unaudited, request.Path) {
			v.lookups++
		}
	}
	s, err := sqlite.Open(ctx, cfg.Store.Dir)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, s.Close()) }()
	for i, later := range []time.Duration{0, store.LookBack, store.DedupeWindow} {
		keep := store.Retention{Keep: 10 * 365 * 24 * time.Hour, MaxBytes: 1 << 50, Stepped: func(string, int) {}}
		if _, err := s.Retain(ctx, keep, time.Now().Add(later)); err != nil {
			return err
		}
		if v.stored[i], err = s.Size(ctx); err != nil {
			return err
		}
	}
	return nil
}

func (v costs) String() string {
	records := int64(2 * v.requests)
	return fmt.Sprintf("alerts.json: %d bytes for an ordinary request, %d for each of all %d\n", v.ordinaryBytes/max(v.ordinary, 1),
		v.alertBytes/v.requests, v.requests) +
		fmt.Sprintf("the daemon's own requests: %d, which adds %.1f %%\n", v.lookups, 100*float64(v.lookups)/float64(v.requests)) +
		fmt.Sprintf("store: %d bytes for a record in the first hour, %d until 48 hours, then %d\n",
			v.stored[0]/records, v.stored[1]/records, v.stored[2]/records)
}
