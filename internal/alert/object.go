package alert

import (
	"strings"

	"github.com/tidwall/gjson"
)

// object is the members of a JSON object. The pass that checks the text finds them: gjson's Get would go through the
// text once more for each.
type object struct {
	members []member
	text    string // of the whole object, if it has more members than are kept
}

// member has a name without escapes, and a value as it is written.
type member struct{ name, value string }

// parseObject reads text that is one JSON object from its first byte to its last.
func parseObject(text string) (o object, ok bool) {
	s := scanner{text: text}
	if !s.skip('{') {
		return object{}, false
	}
	o.members = make([]member, 0, 14)
	for more := s.peek() != '}'; more; more = s.peek() == ',' && s.skip(',') {
		next, ok := s.member()
		switch {
		case !ok:
			return object{}, false
		case len(o.members) < maxMembers:
			o.members = append(o.members, next)
		default:
			o.text = text
		}
	}
	if !s.skip('}') || s.peek() != 0 || s.at < len(text) {
		return object{}, false
	}
	return o, true
}

func (s *scanner) member() (member, bool) {
	first := s.peek()
	from := s.at
	if first != '"' || !s.quoted() {
		return member{}, false
	}
	name := unescaped(s.text[from:s.at])
	if s.peek(); !s.skip(':') {
		return member{}, false
	}
	value, ok := s.whole()
	return member{name, value}, ok
}

// objectOf finds the members; what is no object has none.
func objectOf(v gjson.Result) object {
	o, _ := parseObject(v.Raw)
	return o
}

// get returns a member's value, of equal names the first one's; of a missing one the zero Result.
func (o object) get(name string) gjson.Result {
	for i := range o.members {
		switch m := &o.members[i]; {
		case m.name != name:
		case m.value[0] == '"':
			return gjson.Result{Type: gjson.String, Raw: m.value, Str: unescaped(m.value)}
		default:
			return gjson.Parse(m.value)
		}
	}
	if o.text == "" {
		return gjson.Result{}
	}
	return gjson.Get(o.text, name)
}

// unescaped is the text of a valid JSON string. An audit record in full_log has hundreds of escaped quotes, and rarely
// another escape.
func unescaped(quoted string) string {
	rest := quoted[1 : len(quoted)-1]
	at := plainUntil(rest, 0)
	if at == len(rest) {
		return rest
	}
	var text strings.Builder
	text.Grow(len(rest))
	for ; at < len(rest); at = plainUntil(rest, 1) {
		if escaped := rest[at+1]; escaped != '"' && escaped != '\\' {
			return gjson.Parse(quoted).Str
		}
		text.WriteString(rest[:at])
		rest = rest[at+1:]
	}
	text.WriteString(rest)
	return text.String()
}
