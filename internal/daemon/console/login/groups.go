package login

import (
	"encoding/json"
	"fmt"
	"strings"

	"custom-vault/internal/platform/display"
)

// claims are those of an ID token or of UserInfo.
type claims map[string]json.RawMessage

// text is empty for a claim that is missing or no string.
func (c claims) text(name string) (value string) {
	_ = json.Unmarshal(c[name], &value)
	return value
}

// find returns a claim by its literal name, which may be a URL, or else by a path: a.b, or the JSON pointer /a/b.
func (c claims) find(name string) json.RawMessage {
	if value, ok := c[name]; ok {
		return value
	}
	path := strings.Split(name, ".")
	if pointer, ok := strings.CutPrefix(name, "/"); ok {
		path = strings.Split(pointer, "/")
	}
	var value json.RawMessage
	for _, step := range path {
		value = c[pointerEscapes.Replace(step)]
		c = nil
		_ = json.Unmarshal(value, &c) // what is no object has no claims
	}
	return value
}

var pointerEscapes = strings.NewReplacer("~1", "/", "~0", "~")

// groups is what one source says about a person's groups.
type groups struct {
	names   []string
	about   string // for an operator who looks for the reason of a denied login
	missing bool   // the source has no such claim
}

// or prefers the groups of another source, and otherwise keeps both explanations.
func (g groups) or(other groups) groups {
	if len(other.names) == 0 {
		other.about = g.about + "; " + other.about
	}
	return other
}

const maxListed = 200 // bytes of group names in an explanation

func groupsIn(all claims, claim, source string) groups {
	value := all.find(claim)
	if value == nil || string(value) == "null" {
		if all.find("/_claim_names/"+claim) != nil || all["hasgroups"] != nil {
			return groups{missing: true, about: source + " has a groups overage instead of groups: in Entra ID, emit only the groups " +
				"assigned to the application, or use app roles with groups_claim: roles"}
		}
		return groups{missing: true, about: fmt.Sprintf("%s has no claim %q", source, claim)}
	}
	var names []string
	var single string
	if json.Unmarshal(value, &single) == nil {
		names = []string{single}
	} else if json.Unmarshal(value, &names) != nil {
		return groups{about: fmt.Sprintf("the claim %q of %s has another type than a list of strings", claim, source)}
	}
	return groups{names: names, about: source + " has the groups " + display.Line(fmt.Sprintf("%q", names), maxListed)}
}
