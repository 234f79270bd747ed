package rules

import (
	"fmt"
	"strings"
	"unicode"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/platform/strictyaml"
)

// nearest is the name that somebody may have meant whose condition names what does not exist.
func nearest(text string, m escalation.Mistake) string {
	if meant := operatorFor(m.Text); meant != "" {
		return fmt.Sprintf("%q", meant)
	}
	if !strings.Contains(m.Text, "unknown name") && !strings.Contains(m.Text, "has no field") {
		return ""
	}
	_, typed, _ := strings.Cut(m.Text, "unknown name ")
	if _, field, ok := strings.Cut(m.Text, "has no field "); ok {
		typed = field
	}
	typed = strings.TrimFunc(typed, func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) && r != '_' })
	group := groupBefore([]rune(text), m.At)
	var names []string
	for _, fact := range Facts() {
		if name, inside := strings.CutPrefix(fact.Name, group); inside && !strings.ContainsAny(name, ".[") {
			names = append(names, name)
		}
	}
	if strings.Contains(text, typed+"(") {
		names = escalation.Functions()
	}
	if near := strictyaml.Nearest(typed, names); near != "" {
		return fmt.Sprintf("%q", near)
	}
	return ""
}

// operators are those that are words.
var operators = []string{"startsWith", "endsWith", "contains", "matches", "and", "or", "not", "in"}

// operatorFor is the operator that somebody may have meant who wrote what is none.
func operatorFor(mistake string) string {
	_, typed, _ := strings.Cut(mistake, "unexpected token ")
	switch {
	case strings.HasPrefix(typed, `Operator("=")`):
		return "=="
	case strings.HasPrefix(typed, `Identifier("`):
		_, typed, _ = strings.Cut(typed, `"`)
		typed, _, _ = strings.Cut(typed, `"`)
		for _, operator := range operators {
			if strings.EqualFold(typed, operator) {
				return operator
			}
		}
	}
	return ""
}

// groupBefore is the group whose field stands at a place of a condition, with its dot: "actor."; empty where none does.
// Behind a dot alone stands a field of a signal.
func groupBefore(text []rune, at int) string {
	if at > len(text) {
		return ""
	}
	begin := at
	for begin > 0 && (unicode.IsLetter(text[begin-1]) || unicode.IsDigit(text[begin-1]) || text[begin-1] == '_' || text[begin-1] == '.') {
		begin--
	}
	before := string(text[begin:at])
	if before == "" && at < len(text) && text[at] == '.' || before == "." {
		return "signals[]."
	}
	return before
}
