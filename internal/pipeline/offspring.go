package pipeline

import (
	"cmp"
	"slices"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/respond/revoke"
	"custom-vault/internal/store"
)

// renewals answer with a token that was there before.
var renewals = []string{"auth/token/renew", "auth/token/renew-self", "auth/token/renew-accessor"}

// offspring is what the actor of an alert got with its token. When that is revoked, it has to end, too.
func (d *Decided) offspring() []response.Offspring {
	record := d.Alert.Record
	if record == nil || record.Cut || record.Outcome() != alert.Done || record.Login() || d.Cluster == "" || d.Foreign() {
		return nil
	}
	maker := record.Actor()
	if maker.Accessor+maker.EntityID == "" {
		return nil
	}
	made := response.Offspring{Cluster: d.Cluster, Parent: maker.Accessor, Entity: maker.EntityID, Address: record.From(), At: record.Time}
	if lease := record.Response.LeaseID; lease != "" {
		made.Child, made.Lease = lease, true
		return []response.Offspring{made}
	}
	var all []response.Offspring
	for _, child := range []string{record.Response.AuthAccessor, record.Response.WrapAccessor, record.Response.WrappedAccessor} {
		if child != "" && child != maker.Accessor && !slices.Contains(renewals, record.Path) {
			made.Child = child
			all = append(all, made)
		}
	}
	if expires, ok := record.BatchOrphan(); ok {
		made.Child, made.Expires = cmp.Or(record.RequestID, d.Alert.Key.String()), expires
		all = append(all, made)
	}
	return all
}

// replacement is the secret that the actor has written anew, or the certificate that it has revoked. The checklist of
// an incident goes by it.
func (d *Decided) replacement() []store.Memory {
	record := d.Alert.Record
	if record == nil || !record.Replaces() || d.Cluster == "" || d.Foreign() {
		return nil
	}
	return []store.Memory{store.Replacement(d.Cluster, record.Asset(), d.Seen.Subject, escalation.EvidenceTime(d.Alert))}
}

// whom is whose access a response could take away, and on which machine it was used.
func (d *Decided) whom() response.Whom {
	whom := revoke.WhomOf(d.Identity)
	whom.Host = d.Input.State.Host
	return whom
}
