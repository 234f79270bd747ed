package decoys

import (
	"context"
	"crypto/rand"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/domain/decoy"
	"custom-vault/internal/platform/wait"
)

// testTimeout is less than a command waits for the daemon.
const testTimeout = 8 * time.Second

// Test uses a decoy, and waits until the pipeline recognises it in an audit record. That opens no incident. It does not hash the
// decoy again first, since an attacker's request would not either.
func (r *Registry) Test(ctx context.Context, id string) (d decoy.Decoy, passed bool, err error) {
	all := r.All()
	i := slices.IndexFunc(all, func(d decoy.Decoy) bool { return d.ID == id })
	if i < 0 {
		return d, false, ErrUnknown
	}
	d = all[i]
	vault, err := r.vault(d.Cluster)
	if err != nil {
		return d, false, err
	}
	bounded, cancel := context.WithTimeout(ctx, testTimeout)
	defer cancel()

	// The test is stored before it is sent, so that its record is no alarm after a restart either.
	var test decoy.Test
	err = r.update(bounded, []string{id}, func(d decoy.Decoy) decoy.Decoy {
		d, test = d.WithTest(strings.ToLower(rand.Text()), time.Now().UTC())
		return d
	})
	if err != nil {
		return d, false, err
	}
	if test.Path == "" { // it was removed just now
		return d, false, ErrUnknown
	}
	arrived := wait.NewSignal()
	r.awaited.Store(test.Path, arrived)
	defer r.awaited.Delete(test.Path)
	if err := vault.Present(bounded, d.Credential, test.Path); err != nil {
		return d, false, err
	}
	select {
	case <-bounded.Done():
		return d, false, nil
	case <-arrived:
	}
	d.Passed = time.Now().UTC()
	return d, true, r.update(ctx, []string{id}, func(stored decoy.Decoy) decoy.Decoy {
		stored.Passed = d.Passed
		return stored
	})
}
