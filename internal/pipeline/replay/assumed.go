package replay

import (
	"slices"
	"strings"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/declared"
	"custom-vault/internal/domain/identity"
)

// assumed is what a trial has taken from audit records, because the store did not say who acted.
type assumed struct {
	actor  bool // a record counted as Vault's answer
	hashed bool // such a record had only the hash of its accessor
}

// who answers from the store, or else takes the record as confirmed and notes that.
func (t Trial) who(present *batch, noted *assumed) Who {
	return func(a *alert.Alert, recorded identity.Identity) (identity.Identity, bool) {
		if known, ok := present.whoActed(a); ok {
			return known, true
		}
		if recorded.Rung == identity.RungRecord {
			noted.actor = true
			noted.hashed = noted.hashed || recorded.Accessor == "" && recorded.AccessorHash != ""
		}
		return Confirmed(recorded, t.findsHashed()), true
	}
}

// unmatched lists the declarations that name somebody by what only Vault knows.
func (a assumed) unmatched(d declared.Declared) []string {
	if !a.actor {
		return nil
	}
	var names []string
	for _, name := range d.Names(time.Time{}) {
		if who := name.Who; !who.IsEntityID() && (a.hashed || !who.IsAccessor()) {
			names = append(names, string(who))
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// notes say what an explanation assumes.
func (a assumed) notes(d declared.Declared) (notes []string) {
	if a.actor {
		notes = append(notes, "Vault was not asked: where the daemon's store does not say who acted, the audit record counts as confirmed, as in enrich replay")
	}
	if names := a.unmatched(d); len(names) > 0 {
		notes = append(notes, unmatchedText(names))
	}
	return notes
}

func unmatchedText(names []string) string {
	return "the declarations of " + strings.Join(names, ", ") + " may not apply to alerts that the daemon's store lacks: only Vault knows names of entities " +
		"and hashed accessors, and a role shows only in the record of a login. The daemon may decide otherwise. Declare the id of the entity to try them here"
}
