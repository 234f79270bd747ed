package store

import (
	"context"
	"encoding/json"
	"fmt"

	"custom-vault/internal/domain/usage"
)

// wrapped is the kind of memory that holds an answer which waits in a wrapping token.
const wrapped = "wrapped"

type storedWrap struct {
	V int `json:"v"`
	usage.Wrap
}

// WrapMemory is the memory of a wrapped answer.
func WrapMemory(w usage.Wrap) Memory {
	detail, _ := json.Marshal(storedWrap{1, w}) // it fails only for a year above 9999, which no alert has
	return Memory{Kind: wrapped, Cluster: w.Cluster, Subject: w.Token, Last: w.At, Detail: string(detail)}
}

// Wraps returns the newest wrapped answers, the newest first.
func (s *Store) Wraps(ctx context.Context) ([]usage.Wrap, error) {
	details, err := list(ctx, s, "wrapped answers", detailOf,
		`SELECT detail FROM memories WHERE kind=$1 ORDER BY last DESC LIMIT $2`, wrapped, usage.MaxWraps)
	if err != nil {
		return nil, err
	}
	wraps := make([]usage.Wrap, len(details))
	for i, detail := range details {
		if err := json.Unmarshal([]byte(detail), &wraps[i]); err != nil {
			return nil, fmt.Errorf("read wrapped answers: %w", err)
		}
	}
	return wraps, nil
}
