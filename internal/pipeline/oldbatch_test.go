package pipeline

import (
	"context"

	"custom-vault/internal/wazuh/source"
)

// Batch is how approve_test.go still writes a batch.
type Batch struct{ Lines []string }

func linesOf(texts ...string) []string { return texts }

func (w *world) Take(ctx context.Context, batch any) (Result, error) {
	if old, ok := batch.(Batch); ok {
		batch = batchOf("alerts", "", old.Lines...)
	}
	return w.Pipeline.Take(ctx, batch.(source.Batch))
}
