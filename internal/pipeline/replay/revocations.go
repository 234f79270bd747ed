package replay

import (
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/observe"
	"custom-vault/internal/pipeline"
)

// modelRevocation tells the pipeline that a decided revocation has succeeded, as the daemon's responder would.
func (r *Replay) modelRevocation(d *pipeline.Decided) {
	if r.onRevocation == nil || !d.Decision.Takes(escalation.Revoke) {
		return
	}
	revocation := d.Revocation(r.now)
	if len(revocation.Accessors) == 0 {
		return
	}
	for _, earlier := range r.revocations {
		if earlier.Accessors[0] == revocation.Accessors[0] { // the token goes on in the log, but has ended only once
			return
		}
	}
	r.revocations = observe.Revocations(r.revocations, revocation)
	r.onRevocation(revocation)
}

// recentRevocations drops those that have expired, since each record is compared with all of them.
func (r *Replay) recentRevocations() []observe.Revocation {
	for len(r.revocations) > 0 && r.now.Sub(r.revocations[0].At) >= observe.RevocationFor {
		r.revocations = r.revocations[1:]
	}
	return r.revocations
}
