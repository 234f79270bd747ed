package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"custom-vault/internal/daemon/casefile"
	"custom-vault/internal/store/sqlite"
)

// firstPageOfQueue reads what the console would show first for the store in a folder.
func firstPageOfQueue(ctx context.Context, dir string) (page casefile.Queue, err error) {
	state, err := sqlite.Open(ctx, dir)
	if err != nil {
		return page, fmt.Errorf("read the queue: %w", err)
	}
	defer func() { err = errors.Join(err, state.Close()) }()
	return casefile.NewBrowser(state.Reader(), state).Queue(ctx, casefile.QueueQuery{}, nil, time.Now())
}
