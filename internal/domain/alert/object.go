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
	o, end := appendMembersAt(o, text, 0, memberAt)
	if end == invalid || skipBlanks(text, end) < len(text) {
		return nil, false
	}
	return o, true
}

// appendMembersAt reads the object that begins at a place, each member with read. It returns the place behind it, or invalid.
func appendMembersAt(o object, text []byte, start int, read func(text []byte, at int) (member, int)) (_ object, end int) {
	if byteAt(text, start) != '{' {
		return nil, invalid
	}
	at := skipBlanks(text, start+1)
	for more, from := byteAt(text, at) != '}', at; more; more, from = byteAt(text, at) == ',', at+1 {
		var next member
		next, at = read(text, from)
		if len(o) <= maxMembers {
			o = append(o, next)
		}
	}
	if byteAt(text, at) != '}' {
		return nil, invalid
	}
	if len(o) > maxMembers {
		o[maxMembers] = member{value: text[start : at+1]}
	}
	return o, at + 1
}

// memberAt reads a name and its value between blanks.
func memberAt(text []byte, at int) (m member, end int) {
	m.name, at = nameAt(text, at)
	m.value, end = valueAt(text, at)
	return m, end
}

// nameAt reads a member's name and its colon.
func nameAt(text []byte, at int) (name []byte, end int) {
	at = skipBlanks(text, at)
	end = skipString(text, at)
	if end == invalid {
		return nil, invalid
	}
	return unescaped(text[at:end]), skipColon(text, end)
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
