package vaultcluster

import "context"

type urgentKey struct{}

// Urgent marks the calls made with a context as those of a response. They go before lookups that only inform: no backoff
// and no budget of ours holds them, and they wait out a rate limit until the context's deadline.
func Urgent(ctx context.Context) context.Context { return context.WithValue(ctx, urgentKey{}, true) }

// IsUrgent reports whether ctx descends from one that Urgent returned.
func IsUrgent(ctx context.Context) bool { return ctx.Value(urgentKey{}) != nil }
