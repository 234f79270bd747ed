// Package findings is Wazuh 5's indexer as a destination of events. It must never count an event as delivered for which the indexer
// has not answered.
package findings

import (
	"context"

	"custom-vault/internal/domain/event"
	"custom-vault/internal/notify/publish"
	"custom-vault/internal/wazuh/indexer"
)

// Indexer stores findings. See indexer.Client.
type Indexer interface {
	Publish(ctx context.Context, rows []event.Row) (results []error, err error)
	Close() error
}

// Destination is a publish.Bundler.
type Destination struct{ Indexer }

// Ready implements publish.Destination. Only a request tells.
func (Destination) Ready() error { return nil }

// Bundle implements publish.Bundler. Each row is a bundle, because it has a result of its own. The first one to be sent sends the
// whole batch.
func (d Destination) Bundle(rows []event.Row) []publish.Bundle {
	var results []error
	bundles := make([]publish.Bundle, len(rows))
	for i := range rows {
		bundles[i].Rows = rows[i : i+1]
		bundles[i].Send = func(ctx context.Context) (err error) {
			if results == nil {
				results, err = d.Publish(ctx, rows)
			}
			if err != nil {
				return err
			}
			if indexer.IsBadDocument(results[i]) { // it must not block the others, and a corrected template may take it later
				return &publish.AsideError{Err: results[i]}
			}
			return results[i]
		}
	}
	return bundles
}
