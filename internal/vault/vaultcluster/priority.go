package vaultcluster

import "context"

// priority says who gets Vault's rate limit when it does not suffice for all. It travels in the context, because a call
// passes through parts that serve every caller alike.
type priority int

const (
	informing priority = iota // held back after a 429
	needed                    // always sent, once
	deciding                  // repeated until Vault takes it
	urgent                    // the same, and no bound of a resolver applies
)

type priorityKey struct{}

func priorityOf(ctx context.Context) priority {
	p, _ := ctx.Value(priorityKey{}).(priority)
	return p
}

// Urgent marks the calls made with a context as those of a response. They go before lookups that only inform: no backoff
// and no budget of ours holds them, and they wait out a rate limit until the context's deadline.
func Urgent(ctx context.Context) context.Context {
	return context.WithValue(ctx, priorityKey{}, urgent)
}

// IsUrgent reports whether ctx descends from one that Urgent returned.
func IsUrgent(ctx context.Context) bool { return priorityOf(ctx) == urgent }

// Deciding marks lookups on whose answer a rule could act. They wait out a rate limit until the context's deadline. If that
// is too short, Options.OnRecovery is called a little later, so that they are made again.
func Deciding(ctx context.Context) context.Context {
	return context.WithValue(ctx, priorityKey{}, max(priorityOf(ctx), deciding))
}

// Needed marks calls that no backoff holds, and that must not wait: a 429 ends them. It lowers no priority.
func Needed(ctx context.Context) context.Context {
	return context.WithValue(ctx, priorityKey{}, max(priorityOf(ctx), needed))
}

// WithPriorityOf returns ctx with the priority of another context, for work that outlives its caller.
func WithPriorityOf(ctx, caller context.Context) context.Context {
	return context.WithValue(ctx, priorityKey{}, priorityOf(caller))
}
