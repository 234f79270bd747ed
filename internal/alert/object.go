package alert

import (
	"strings"

	"github.com/tidwall/gjson"
)

// object is the members of a JSON object. The pass that checks the text finds them: gjson's Get would go through the
// text once more for each. Of more than maxMembers only these are kept, and behind them the text of the whole object.
type object []member

// member has a name without escapes, and a value as it is written.
type member struct{ name, value string }

// parseObject reads text that is one JSON object from its first byte to its last.
func parseObject(text string) (o object, ok bool) {
	return appendMembers(make(object, 0, usualMembers), text)
}

// usualMembers fit on the caller's stack, as long as parseObject and objectOf are short enough to be inlined.
const usualMembers = 20

func appendMembers(o object, text string) (_ object, ok bool) {
	s := scanner{text: text}
	if !s.skip('{') {
		return nil, false
	}
	for more := s.peek() != '}'; more; more = s.peek() == ',' && s.skip(',') {
		next, ok := s.member()
		switch {
		case !ok:
			return nil, false
		case len(o) < maxMembers:
			o = append(o, next)
		case len(o) == maxMembers:
			o = append(o, member{value: text})
		}
	}
	if !s.skip('}') || s.peek() != 0 || s.at < len(text) {
		return nil, false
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
func objectOf(v gjson.Result) (o object) {
	o, _ = appendMembers(make(object, 0, usualMembers), v.Raw)
	return o
}

// get returns a member's value, of equal names the first one's; of a missing one the zero Result.
func (o object) get(name string) gjson.Result {
	for i := range min(len(o), maxMembers) {
		switch m := &o[i]; {
		case m.name != name:
		case m.value[0] == '"':
			return gjson.Result{Type: gjson.String, Raw: m.value, Str: unescaped(m.value)}
		default:
			return gjson.Parse(m.value)
		}
	}
	if len(o) <= maxMembers {
		return gjson.Result{}
	}
	return gjson.Get(o[maxMembers].value, name)
}

// unescaped is the text of a valid JSON string. An audit record in full_log has hundreds of escaped quotes, and rarely
// another escape.
func unescaped(quoted string) string {
	rest := quoted[1 : len(quoted)-1]
	if strings.IndexByte(rest, '\\') < 0 {
		return rest
	}
	text := append(make([]byte, 0, usualRecord), rest...)
	kept := 0
	for at := 0; at < len(rest); at, kept = at+1, kept+1 {
		if rest[at] == '\\' {
			if at++; rest[at] != '"' && rest[at] != '\\' {
				return gjson.Parse(quoted).Str
			}
		}
		text[kept] = rest[at]
	}
	return string(text[:kept])
}

// usualRecord is how many bytes of an audit record fit on the stack.
const usualRecord = 2048
