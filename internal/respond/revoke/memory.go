package revoke

import (
	"context"
	"slices"
	"sync"

	lru "github.com/hashicorp/golang-lru/v2"
	"golang.org/x/sync/errgroup"

	"custom-vault/internal/respond/response"
)

// memory keeps what never changes about a cluster's credentials, to spare Vault the same questions. Whether one lives is asked anew.
type memory struct {
	lanes  lanes
	census census

	mu     sync.Mutex
	salts  []string // the hashes of saltProbe
	hashes *lru.Cache[string, []string]
}

// saltProbe is hashed to notice that an audit device was enabled again, which changes all its hashes.
const saltProbe = "custom-vault"

func (d *Driver) memoryOf(cluster string) *memory {
	m, known := d.memories.Load(cluster)
	if !known {
		m, _ = d.memories.LoadOrStore(cluster, &memory{lanes: newLanes()})
	}
	return m.(*memory)
}

// currentHashes gives the hashes of secret id accessors that are still right.
func (m *memory) currentHashes(ctx context.Context, c Cluster) (*lru.Cache[string, []string], error) {
	salts, err := c.DataHashes(ctx, saltProbe)
	if err != nil {
		return nil, err
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.hashes == nil || !slices.Equal(salts, m.salts) {
		m.salts = salts
		m.hashes, err = lru.New[string, []string](2 * maxSecretIDs)
	}
	return m.hashes, err
}

// inParallel calls ask for 0 to n-1, a few at a time, until one fails.
func inParallel(ctx context.Context, n int, ask func(ctx context.Context, i int) error) error {
	if n == 1 {
		return ask(ctx, 0)
	}
	var group errgroup.Group // its context would cancel requests under way, which counts against the node
	group.SetLimit(response.CredentialsAtOnce)
	failing, fail := context.WithCancel(ctx)
	defer fail()
	for i := 0; i < n && failing.Err() == nil; i++ {
		group.Go(func() error {
			err := ask(ctx, i)
			if err != nil {
				fail()
			}
			return err
		})
	}
	if err := group.Wait(); err != nil {
		return err
	}
	return ctx.Err()
}
