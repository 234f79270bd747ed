package session

import "time"

// secretIDGrace is the time that a response gets to destroy a secret id after it has revoked a token. A login within that
// time does not show that only disabling the whole role would help.
const secretIDGrace = 10 * time.Second

// secretIDInUseFor is how long a secret id counts as in use after a request with one of its tokens. It covers a weekly job.
const secretIDInUseFor = 8 * 24 * time.Hour

// secretIDUse shows whether a role has several secret ids in use. Times are in Unix microseconds.
type secretIDUse struct {
	Latest   key
	LatestAt int64
	OtherAt  int64 // when a secret id other than Latest was last used
}

// noteSecretID notes a request with a token that a secret id has issued.
func (t *Tracker) noteSecretID(r request, secretID key) {
	use, _ := t.SecretIDs.get(r.subject)
	if use.Latest != secretID {
		use.Latest = secretID
		use.OtherAt = use.LatestAt
	}
	use.LatestAt = max(use.LatestAt, r.at.UnixMicro())
	t.SecretIDs.put(r.subject, use)
}

// onlyDisablingHelps reports whether a secret id has outlived the response to a revocation, and is its role's only one in
// use. All secret ids of a role share one entity, so disabling it would stop the holders of the others.
func (t *Tracker) onlyDisablingHelps(r request, revokedAt time.Time) bool {
	use, _ := t.SecretIDs.get(r.subject)
	othersInUse := r.at.Sub(time.UnixMicro(use.OtherAt)) < secretIDInUseFor
	return !othersInUse && r.issued.Sub(revokedAt) >= secretIDGrace
}
