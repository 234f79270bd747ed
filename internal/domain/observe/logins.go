package observe

import (
	"cmp"
	"strings"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/identity"
)

// lineage is the login from which a token stems, or that of an entity.
type lineage struct {
	Login identity.Login
	Mixed bool // the entity has logged in by several roles, so it says nothing about a token
}

// NoteLogin caches the login that a record shows, and passes the actor's login on to a token that the actor creates.
// Vault cannot be asked for either later: a job revokes its token when it is done, and a child token names no parent.
func (w *Windows) NoteLogin(cluster string, record *alert.Record, who identity.Identity) {
	if record == nil || record.Cut || record.Outcome() != alert.Done {
		return
	}
	logins, actor := &w.shared.Logins, record.Actor()
	switch child := record.Response; {
	case actor.Acting == alert.ActingLoggedIn && strings.HasPrefix(record.MountPoint, "auth/"):
		issued := record.Credentials()
		login := identity.NewLogin(record.Namespace, record.MountPoint, record.MountType, issued.DisplayName, issued.Metadata)
		if token := cmp.Or(actor.Accessor, who.Token.Mark); token != "" {
			logins.put(sumOf(cluster, token), lineage{Login: login})
		}
		if actor.EntityID != "" {
			key := sumOf(cluster, actor.EntityID)
			before, known := logins.Kept[key]
			logins.put(key, lineage{login, before.Mixed || known && (before.Login.Mount != login.Mount || before.Login.Role != login.Role)})
		}
	case child.AuthAccessor != "" && record.CreatesToken():
		// A token role can issue a token for another entity. That token is not the actor's.
		if login := w.LoginOf(cluster, record, who); login != nil && (child.AuthEntityID == "" || child.AuthEntityID == actor.EntityID) {
			login.Inherited = true
			logins.put(sumOf(cluster, child.AuthAccessor), lineage{Login: *login})
		}
	}
}

// LoginOf finds the login from which the actor's token stems: by the record of that login, else by the token itself,
// else by the only role that its entity uses. It is nil if none of them tells.
func (w *Windows) LoginOf(cluster string, record *alert.Record, who identity.Identity) *identity.Login {
	if record == nil {
		return nil
	}
	logins, actor := w.shared.Logins.Kept, record.Actor()
	if token := cmp.Or(actor.Accessor, who.Token.Mark); token != "" {
		if known, ok := logins[sumOf(cluster, token)]; ok {
			return &known.Login
		}
	}
	if own := who.OwnLogin(); own != nil {
		return own
	}
	if known, ok := logins[sumOf(cluster, actor.EntityID)]; ok && !known.Mixed && !who.Token.IssuedByLogin() && who.JWT == nil {
		known.Login.Inherited = true
		return &known.Login
	}
	return nil
}
