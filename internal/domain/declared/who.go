package declared

import (
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"

	"custom-vault/internal/domain/identity"
)

// Who names a person or a machine.
type Who = identity.Ref

// With returns the declarations with what one cluster has answered about their names.
func (d *Declared) With(directory identity.Directory) *Declared {
	resolved := *d
	resolved.Directory = directory
	return &resolved
}

func (d *Declared) among(list []Who, who identity.Identity) bool {
	return slices.ContainsFunc(list, func(w Who) bool { return d.Directory.Fits(w, who) })
}

// Protects reports whether no response may touch an identity. That holds for a token that a protected login has
// created, too.
func (d *Declared) Protects(who identity.Identity) bool {
	if len(d.Protected) > 0 && who.Login != nil && who.Login.Inherited && who.Entity == nil {
		maker := *who.Login
		maker.Inherited, who.Login = false, &maker
	}
	return slices.ContainsFunc(d.Protected, func(w Who) bool { return d.Directory.FitsPinned(w, who) })
}

// protectsMaker takes the subject that has created a token, such as entity:ID.
func (d *Declared) protectsMaker(maker string) bool {
	_, id, _ := strings.Cut(maker, ":")
	return id != "" && slices.ContainsFunc(d.Protected, func(w Who) bool { return d.Directory.NamesPinned(w, id) })
}

// unnamed reports whether an entity may have a protected name that Vault has not told. Where Vault will not tell later
// either, names do not count whose owners are known.
func (d *Declared) unnamed(who identity.Identity) bool {
	n := who.Entity
	if n == nil || n.Name != "" || n.Confirmed || n.Gone {
		return false
	}
	return slices.ContainsFunc(d.Protected, func(w Who) bool {
		return !w.IsEntityID() && (who.MayImprove() || !w.IsAccessor() && len(d.Directory[w]) == 0)
	})
}

// misnamed returns a name in protected that fits nobody and resembles one of the actor's; empty if there is none. The
// display name of a created token counts only if neither an entity nor a login is behind it: then an administrator
// chose it, and events have no other name for the token.
func (d *Declared) misnamed(who identity.Identity) Who {
	for _, w := range d.Protected {
		if !d.Directory.FitsNobody(w) {
			continue
		}
		names := []string{who.Accessor}
		for handle := range who.Handles() {
			names = append(names, handle.Name, handle.String())
		}
		if who.Entity != nil {
			names = append(names, who.Entity.ID)
		} else if who.Login == nil {
			names = append(names, who.Token.DisplayName, strings.TrimPrefix(who.Token.DisplayName, "token-"))
		}
		bare := string(w[strings.LastIndexByte(string(w), '/')+1:]) // the mount may be the mistake
		if slices.ContainsFunc(names, func(name string) bool { return resembles(string(w), name) || resembles(bare, name) }) {
			return w
		}
	}
	return ""
}

// resembles reports whether two names differ only in case, punctuation, the domain of an address, and one typo: up to
// two neighbouring characters. Names of fewer than five characters must have no typo.
func resembles(a, b string) bool {
	x, y := letters(a), letters(b)
	if len(x) == 0 || len(y) == 0 {
		return false
	}
	allowed := 2
	if min(len(x), len(y)) < 5 {
		allowed = 0
	}
	for len(x) > 0 && len(y) > 0 && x[0] == y[0] {
		x, y = x[1:], y[1:]
	}
	for len(x) > 0 && len(y) > 0 && x[len(x)-1] == y[len(y)-1] {
		x, y = x[:len(x)-1], y[:len(y)-1]
	}
	return max(len(x), len(y)) <= allowed
}

func letters(name string) []rune {
	name, _, _ = strings.Cut(strings.ToLower(name), "@")
	return slices.DeleteFunc([]rune(name), func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
}

// Name is one place at which the declarations name an identity.
type Name struct {
	Key       string // as in the configuration: declared.jobs[2].role
	Who       Who
	Role      bool // only a role fits
	Protected bool
}

// Matches are those identities of a directory that the declaration is about. answered is false if Vault has not said.
func (n Name) Matches(directory identity.Directory) (matches []identity.Match, answered bool) {
	matches, answered = directory[n.Who]
	return slices.DeleteFunc(slices.Clone(matches), func(m identity.Match) bool { return m.Stale || (n.Role && !m.Role) }), answered
}

// Names lists the names in the declarations, without those of ceremonies that have ended by now.
func (d *Declared) Names(now time.Time) (names []Name) {
	add := func(key string, list []Who) {
		for i, who := range list {
			names = append(names, Name{Key: fmt.Sprintf("declared.%s[%d]", key, i), Who: who, Protected: key == "protected"})
		}
	}
	add("protected", d.Protected)
	add("responders", d.Responders)
	for i, ceremony := range d.Ceremonies {
		if now.Before(ceremony.Until) {
			add(fmt.Sprintf("ceremonies[%d].who", i), ceremony.Who)
		}
	}
	for i, job := range d.Jobs {
		if job.Role != "" {
			names = append(names, Name{Key: fmt.Sprintf("declared.jobs[%d].role", i), Who: job.Role, Role: true})
		} else {
			names = append(names, Name{Key: fmt.Sprintf("declared.jobs[%d].entity", i), Who: job.Entity})
		}
	}
	return names
}

// Refs are the references of names, for vaultlookup.Finder.
func Refs(names []Name) []Who {
	refs := make([]Who, len(names))
	for i, name := range names {
		refs[i] = name.Who
	}
	return refs
}
