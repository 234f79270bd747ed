package pipeline

import (
	"slices"
	"time"

	"custom-vault/internal/domain/observe"
)

// Revocation is what the responder tells the pipeline once it has revoked the token of the alert. It is for callers that have
// no responder and model one. Accessors is empty if the token has none, and so cannot be revoked.
func (d *Decided) Revocation(at time.Time) observe.Revocation {
	trigger := d.trigger(d.Decision, "", at)
	accessors := []string{trigger.Whom.Accessor, trigger.Whom.AccessorHash}
	return observe.Revocation{
		Cluster:   d.Cluster,
		Subject:   trigger.Subject,
		Accessors: slices.DeleteFunc(accessors, func(accessor string) bool { return accessor == "" }),
		From:      trigger.From,
		At:        at,
	}
}
