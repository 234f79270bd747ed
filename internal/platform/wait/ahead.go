package wait

import (
	"context"

	"golang.org/x/sync/errgroup"
)

// Ahead hands what next yields to use, in order, while next makes the one after it on another goroutine. It ends when next has no more,
// or with the first error.
func Ahead[T any](ctx context.Context, next func(context.Context) (item T, ok bool, err error), use func(context.Context, T) error) error {
	items := make(chan T, 1)
	work, ctx := errgroup.WithContext(ctx)
	work.Go(func() error {
		defer close(items)
		for {
			item, ok, err := next(ctx)
			if err != nil || !ok {
				return err
			}
			select {
			case items <- item:
			case <-ctx.Done():
				return ctx.Err()
			}
		}
	})
	work.Go(func() error {
		for item := range items {
			if err := use(ctx, item); err != nil {
				return err
			}
		}
		return nil
	})
	return work.Wait()
}
