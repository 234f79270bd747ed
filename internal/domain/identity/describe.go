package identity

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"custom-vault/internal/platform/display"
)

// Describe tells an identity to a person, what they may do first.
func (id Identity) Describe() display.Sheet {
	lines := display.Sheet{
		{"powers", powersText(id)},
		{"who", id.Name()},
		{"owner", cmp.Or(id.Owner, new(Owner)).Name},
		{"login", loginText(id.Login)},
		{"policies", strings.Join(id.Policies.All, ", ")},
		{"  token's", strings.Join(id.Policies.Token, ", ")},
		{"  identity's", strings.Join(id.Policies.Identity, ", ")},
		{"token", tokenText(id.Token)},
		{"  life", lifetimeText(id.Token)},
		{"  bound to", strings.Join(id.Token.BoundCIDRs, ", ")},
		{"  metadata", pairsText(id.Token.Metadata)},
		{"accessor", id.Accessor},
		{"hashed", id.AccessorHash},
	}
	if n := id.Entity; n != nil {
		lines.Say("entity", strings.TrimSpace(n.ID+" "+n.Name)+disabledText(n))
		for _, alias := range n.Aliases {
			lines.Say("  alias", fmt.Sprintf("%s at %s (%s)", alias.Name, alias.Mount, alias.MountType))
		}
		for _, group := range n.DirectGroups {
			lines.Say("  group", strings.TrimSpace(group.Name+" "+group.ID))
		}
		for _, group := range n.InheritedGroups {
			lines.Say("  inherited", strings.TrimSpace(group.Name+" "+group.ID))
		}
		lines.Say("  metadata", pairsText(n.Metadata))
	}
	sure := fmt.Sprintf("%s, by %s", id.Confidence, id.Rung)
	if id.Why != "" {
		sure += ": " + string(id.Why)
	}
	if !id.At.IsZero() {
		sure += ", vault was asked at " + id.At.UTC().Format(time.RFC3339)
	}
	lines.Say("how sure", sure)
	return slices.DeleteFunc(lines, func(line [2]string) bool { return line[1] == "" })
}

func loginText(login *Login) string {
	if login == nil || login.Role == "" {
		return ""
	}
	return "role " + Handle{login.Namespace, login.Mount, login.Role, true}.String()
}

func powersText(id Identity) string {
	switch {
	case id.Reach == nil:
		return "not known"
	case len(id.Reach.Powers) == 0:
		return "none of those that were asked about"
	}
	return strings.Join(id.Reach.Powers, ", ")
}

func disabledText(n *Entity) string {
	switch {
	case n.Gone:
		return " (deleted or merged)"
	case n.Disabled:
		return " (DISABLED)"
	}
	return ""
}

func tokenText(t Token) string {
	words := []string{string(t.State)}
	for _, word := range []string{t.Type, t.DisplayName, t.Path} {
		if word != "" {
			words = append(words, word)
		}
	}
	if t.Orphan {
		words = append(words, "orphan")
	}
	return strings.Join(words, ", ")
}

// lifetimeText says how long a token lives, and what ends it sooner.
func lifetimeText(t Token) string {
	var words []string
	for _, when := range []struct {
		word string
		at   time.Time
	}{{"created", t.Created}, {"expires", t.Expires}} {
		if !when.at.IsZero() {
			words = append(words, when.word+" "+when.at.UTC().Format(time.RFC3339))
		}
	}
	for _, long := range []struct {
		word string
		d    time.Duration
	}{{"ttl", t.TTL.Duration()}, {"explicit max ttl", t.ExplicitMaxTTL.Duration()}, {"period", t.Period.Duration()}} {
		if long.d > 0 {
			words = append(words, long.word+" "+long.d.String())
		}
	}
	if t.Renewable {
		words = append(words, "renewable")
	}
	if t.UsesLeft > 0 {
		words = append(words, fmt.Sprintf("%d uses left", t.UsesLeft))
	}
	return strings.Join(words, ", ")
}

// pairsText shows what a token's maker chose; quoted, so that a value cannot look like the next pair.
func pairsText(pairs map[string]string) string {
	words := make([]string, 0, len(pairs))
	for _, key := range slices.Sorted(maps.Keys(pairs)) {
		words = append(words, strconv.Quote(key)+"="+strconv.Quote(pairs[key]))
	}
	return strings.Join(words, ", ")
}
