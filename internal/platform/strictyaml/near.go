package strictyaml

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
)

// key is a key that the document's type declares.
type key struct{ section, name string }

func (r *reader) keys(section string, of reflect.Type) []key {
	var keys []key
	for i := range of.NumField() {
		field := of.Field(i)
		if field.Type == extraType {
			for _, extra := range r.extra {
				keys = append(keys, key{section, extra.Name})
			}
		}
		name := r.keyOf(field)
		if name == "" {
			continue
		}
		keys = append(keys, key{section, name})
		inner, below := field.Type, strings.TrimPrefix(section+"."+name, ".")
		if inner.Kind() == reflect.Slice {
			inner, below = inner.Elem(), below+"[]"
		}
		if inner.Kind() == reflect.Struct {
			keys = append(keys, r.keys(below, inner)...)
		}
	}
	return keys
}

// nearest says what somebody who typed an unknown key may have meant, or nothing if no key is close. Keys of the same
// section come first: then meant is the key.
func (r *reader) nearest(typed string, section reflect.Type) (meant, hint string) {
	beside := make([]string, 0, section.NumField())
	for _, k := range r.keys("", section) {
		if k.section == "" {
			beside = append(beside, k.name)
		}
	}
	var places, all []string
	for _, k := range r.keys("", r.root) {
		if all = append(all, k.name); k.name == typed {
			places = append(places, placeName(k.section))
		}
	}
	switch near := Nearest(typed, beside); {
	case near != "":
		return near, fmt.Sprintf("; did you mean %q?", near)
	case len(places) > 0:
		return "", fmt.Sprintf(": %q does not belong here: it is a key of %s", typed, strings.Join(slices.Compact(places), " and of "))
	}
	if near := Nearest(typed, all); near != "" {
		return "", fmt.Sprintf("; did you mean %q?", near)
	}
	return "", ""
}

func placeName(section string) string {
	if section == "" {
		return "the file itself"
	}
	return section
}

// nearestChoice suggests a value, if the type has few and says which.
func nearestChoice(typed string, value any) string {
	if few, ok := value.(interface{ Choices() []string }); ok {
		if near := Nearest(typed, few.Choices()); near != "" {
			return fmt.Sprintf("; did you mean %q?", near)
		}
	}
	return ""
}

// Nearest is the name that somebody may have meant who typed another one; empty if none is close.
func Nearest(typed string, names []string) string {
	best, bestDistance := "", min(3, (len(typed)+3)/2)
	for _, name := range names {
		if d := distance(typed, name); d < bestDistance {
			best, bestDistance = name, d
		}
	}
	return best
}

// distance is Levenshtein's.
func distance(a, b string) int {
	row := make([]int, len(b)+1)
	for j := range row {
		row[j] = j
	}
	for i := 1; i <= len(a); i++ {
		diagonal := row[0]
		row[0] = i
		for j := 1; j <= len(b); j++ {
			cost := diagonal
			if a[i-1] != b[j-1] {
				cost++
			}
			diagonal = row[j]
			row[j] = min(cost, row[j]+1, row[j-1]+1)
		}
	}
	return row[len(b)]
}
