package store

import (
	"context"
	"encoding/json"
	"fmt"
	"time"
)

// members is the kind of memory that holds the addresses of a cluster that has more nodes than its configuration.
const members = "members"

// Members gives what KeepMembers has last stored for a cluster.
func (s *Store) Members(ctx context.Context, cluster string) (addresses []string, err error) {
	var text string
	ok, err := s.find(ctx, "the members of "+cluster, []any{&text}, `SELECT detail FROM memories WHERE kind=$1 AND cluster=$2 AND subject=''`, members, cluster)
	if err != nil || !ok {
		return nil, err
	}
	if err := json.Unmarshal([]byte(text), &addresses); err != nil {
		return nil, fmt.Errorf("read the members of %s: %w", cluster, err)
	}
	return addresses, nil
}

// KeepMembers stores the addresses of a cluster's nodes.
func (s *Store) KeepMembers(ctx context.Context, cluster string, addresses []string, at time.Time) error {
	text, err := json.Marshal(addresses)
	if err != nil {
		return fmt.Errorf("encode the members of %s: %w", cluster, err)
	}
	return s.write(ctx, func(w *transaction) error {
		return w.memories([]Memory{{Kind: members, Cluster: cluster, Last: at, Detail: string(text)}})
	})
}
