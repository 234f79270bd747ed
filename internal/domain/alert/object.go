package alert

// object is the members of a JSON object, found in one pass over its text. Of more than maxMembers only these are kept,
// and behind them the text of the whole object.
type object []member

// member has a name without escapes.
type member struct {
	name  []byte
	value value
}

// parseObject reads text that is one JSON object from its first byte to its last.
func parseObject(text []byte) (o object, ok bool) {
	return appendMembers(make(object, 0, usualMembers), text)
}

// objectOf finds the members; what is no object has none.
func objectOf(v value) (o object) {
	o, _ = appendMembers(make(object, 0, usualMembers), v)
	return o
}

// usualMembers fit on the caller's stack, as long as parseObject and objectOf are short enough to be inlined.
const usualMembers = 20

func appendMembers(o object, text []byte) (_ object, ok bool) {
	if byteAt(text, 0) != '{' {
		return nil, false
	}
	at := skipBlanks(text, 1)
	for more, from := byteAt(text, at) != '}', at; more; more, from = byteAt(text, at) == ',', at+1 {
		var next member
		switch next, at = memberAt(text, from); {
		case len(o) < maxMembers:
			o = append(o, next)
		case len(o) == maxMembers:
			o = append(o, member{value: text})
		}
	}
	if byteAt(text, at) != '}' || skipBlanks(text, at+1) < len(text) {
		return nil, false
	}
	return o, true
}

// memberAt reads a name and its value between blanks.
func memberAt(text []byte, at int) (m member, end int) {
	at = skipBlanks(text, at)
	behindName := skipString(text, at)
	if m.value, end = valueAt(text, skipColon(text, behindName)); end != invalid {
		m.name = unescaped(text[at:behindName])
	}
	return m, end
}

// get returns a member's value, of equal names the first one's.
func (o object) get(name string) value {
	for i := range min(len(o), maxMembers) {
		if string(o[i].name) == name {
			return o[i].value
		}
	}
	if len(o) <= maxMembers {
		return nil
	}
	return o[maxMembers].value.get(name)
}
