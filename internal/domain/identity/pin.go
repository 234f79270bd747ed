package identity

import (
	"maps"
	"slices"
	"strings"
	"time"
)

// Anyone who may create a role, a user or an entity chooses its name. So a name that exempts from responses is pinned: it stands for
// the identities that it fitted when it was first resolved, and not for those that get the same name later.

// RootTokens is the Form of the match for the reference Root. Pins store it, so its spelling is frozen.
const RootTokens = "the root tokens"

// Pin is the identities that a reference stands for.
type Pin []Match

// ProtectedName is one name in declared.protected with its pin in one cluster, as operators see it.
type ProtectedName struct {
	Cluster string    `json:"cluster"`
	Name    Ref       `json:"name"`
	Pinned  []Match   `json:"pinned,omitempty"` // the identities that are exempt; none: the name is not pinned yet
	Others  []Match   `json:"others,omitempty"` // have the same name, and are not exempt
	At      time.Time `json:"pinned_at,omitzero"`
	By      string    `json:"pinned_by,omitempty"` // the operator; empty: the daemon
}

// Refine binds each pinned account that had no entity to what Vault says of the same account now. An entity is never replaced.
func (p Pin) Refine(found []Match) Pin {
	var refined Pin
	for _, pinned := range p {
		at := slices.IndexFunc(found, pinned.isSameAccount)
		if pinned.Entity == "" && at >= 0 {
			pinned = found[at]
		}
		if !slices.ContainsFunc(refined, pinned.isSameIdentity) {
			refined = append(refined, pinned)
		}
	}
	return refined
}

// isSameAccount reports whether other has the account that m names. The name of an entity can look like an account, and is none.
func (m Match) isSameAccount(other Match) bool {
	if m.Role != other.Role {
		return false
	}
	if other.Entity == "" {
		return strings.EqualFold(m.Form, other.Form)
	}
	return containsFold(other.Logins, m.Form)
}

func (m Match) isSameIdentity(other Match) bool {
	if m.Entity != "" || other.Entity != "" {
		return m.Entity == other.Entity
	}
	return m.isSameAccount(other)
}

// isStillFound reports whether an answer is about a pinned identity. One from before the account's first login has no entity yet.
func (m Match) isStillFound(found Match) bool {
	return m.isSameIdentity(found) || (found.Entity == "" && found.isSameAccount(m))
}

func containsFold(names []string, name string) bool {
	return slices.ContainsFunc(names, func(other string) bool { return strings.EqualFold(other, name) })
}

// WithPins returns a copy in which each pinned reference lists its pinned identities first, and then the others that it fits now.
func (d Directory) WithPins(pins map[Ref]Pin) Directory {
	if len(pins) == 0 {
		return d
	}
	merged := make(Directory, len(d)+len(pins))
	maps.Copy(merged, d)
	for ref, pin := range pins {
		found, answered := d[ref]
		var matches []Match
		for _, pinned := range pin {
			pinned.Pinned = true
			pinned.Stale = answered && !slices.ContainsFunc(found, pinned.isStillFound)
			matches = append(matches, pinned)
		}
		for _, match := range found {
			if !slices.ContainsFunc(pin, func(pinned Match) bool { return pinned.isStillFound(match) }) {
				matches = append(matches, match)
			}
		}
		merged[ref] = matches
	}
	return merged
}

// Split separates the identities that a reference is pinned to from the others that it fits.
func (d Directory) Split(ref Ref) (pinned, others []Match) {
	for _, match := range d[ref] {
		if match.Pinned {
			pinned = append(pinned, match)
		} else {
			others = append(others, match)
		}
	}
	return pinned, others
}

func (d Directory) isPinned(ref Ref) bool { return len(d[ref]) > 0 && d[ref][0].Pinned }

// FitsPinned is Fits, but a pinned reference fits only the identities of its pin.
func (d Directory) FitsPinned(ref Ref, id Identity) bool {
	if !d.isPinned(ref) {
		return d.Fits(ref, id)
	}
	return slices.ContainsFunc(d[ref], func(m Match) bool { return m.Pinned && m.covers(id) })
}

// NamesPinned is Names, but a pinned reference stands only for the identities of its pin.
func (d Directory) NamesPinned(ref Ref, id string) bool {
	if !d.isPinned(ref) {
		return d.Names(ref, id)
	}
	return string(ref) == id || slices.ContainsFunc(d[ref], func(m Match) bool { return m.Pinned && slices.Contains(m.Keys, Ref(id)) })
}

// covers reports whether the identity is the match. It compares no name that lacks its mount.
func (m Match) covers(id Identity) bool {
	switch {
	case m.Entity != "" && id.Entity != nil:
		return m.Entity == id.Entity.ID
	case m.Entity != "": // an orphan has no entity, only the login that it stems from
		return !m.Stale && id.hasAccount(m.Logins, m.Role)
	case m.Form == RootTokens:
		return id.Token.DisplayName == Root && slices.Contains(id.Policies.All, Root)
	case Ref(m.Form).IsAccessor():
		return m.Form == id.Accessor || slices.Contains(m.Keys, Ref(id.AccessorHash))
	}
	accounts := []string{m.Form}
	for _, key := range m.Keys {
		accounts = append(accounts, string(key))
	}
	return id.hasAccount(accounts, m.Role)
}

// hasAccount reports whether the identity has one of these roles, or else login names. Each has its mount.
func (id Identity) hasAccount(accounts []string, role bool) bool {
	for handle := range id.Handles() {
		if handle.Mount != "" && handle.Role == role && containsFold(accounts, handle.String()) {
			return true
		}
	}
	return false
}
