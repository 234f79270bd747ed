package replay

import (
	"slices"

	"custom-vault/internal/domain/identity"
)

// Confirmed is what Vault would have said of an actor if it had been asked then: at the least, what the record says.
// hashed says whether the owner of a hashed accessor could have been found.
func Confirmed(who identity.Identity, hashed bool) identity.Identity {
	switch {
	case who.Rung != identity.RungRecord:
		return who
	case who.Accessor != "":
		who.Rung = identity.RungAccessor
	case who.AccessorHash != "" && hashed:
		who.Rung, who.Why = identity.RungHash, identity.ReasonNone
	case who.Entity != nil:
		who.Rung = identity.RungEntity
	default:
		return who
	}
	who.Confidence = identity.Confirmed
	if who.Entity != nil {
		entity := *who.Entity
		entity.Confirmed, who.Entity = true, &entity
	}
	if slices.Contains(who.Policies.All, "root") {
		who.Reach = &identity.Reach{Powers: []string{identity.PowerRoot}}
	}
	return who
}
