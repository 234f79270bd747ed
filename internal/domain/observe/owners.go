package observe

import (
	"strings"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/identity"
)

// owner is who has used a token while Vault took it.
type owner struct {
	Owner     identity.Owner
	Confirmed bool // Vault has named them, and not only the record
}

// OwnerOf remembers whose token a record carries, and returns the owner of a token that Vault no longer takes; nil for
// any other. Of such a token a record has only the hash, which Vault cannot be asked about.
func (w *Windows) OwnerOf(cluster string, record *alert.Record, who identity.Identity) *identity.Owner {
	if record == nil {
		return nil
	}
	acting, token := record.Actor().Acting, record.ClientToken
	if acting == alert.ActingLoggedIn {
		token = record.Credentials().ClientToken
	}
	if token == "" {
		return nil
	}
	key, confirmed := sumOf(cluster, token), who.Confidence == identity.Confirmed
	known, ok := w.shared.Owners.Kept[key]
	switch {
	case acting == alert.ActingInvalidToken && ok:
		return new(known.Owner)
	case acting != alert.ActingToken && acting != alert.ActingLoggedIn:
	case !ok || confirmed && !known.Confirmed:
		w.shared.Owners.put(key, owner{identity.Owner{Name: strings.Clone(who.Name()), Subject: who.Subject()}, confirmed})
	}
	return nil
}
