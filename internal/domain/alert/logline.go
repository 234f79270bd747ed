package alert

import (
	"bytes"
	"slices"
	"strings"
	"time"
)

// LogLine is a line of an audit log that Wazuh has not seen. It refers to the line, and uses its memory again for the
// next one.
type LogLine struct {
	body, behind                 []byte
	cut                          bool
	doc, request, response, auth object

	// Both records of a request mostly have the same auth, so the last one is kept with its text.
	lastAuth     Auth
	lastAuthText []byte
}

// Read takes a line in any form that bodyOf knows, and reports whether it holds an audit record or the beginning of
// one. A line of alerts.json must not be given: it would pass for the wrapper of its data.
func (l *LogLine) Read(line []byte) bool {
	body, inner := bodyOf(bytes.TrimRight(line, "\r\n"))
	if inner || len(body) == 0 || len(line) > MaxLine {
		return false
	}
	l.body, l.behind, l.cut = body, nil, false
	if !l.split(body) {
		rest, whole := mended(body)
		if whole && isInner(body[len(rest):]) {
			return false
		}
		if l.cut = !whole; whole {
			l.body, l.behind = rest, body[len(rest):]
		}
		l.split(rest)
	}
	hasRequest := l.doc.get("request").isObject()
	switch {
	case l.auth.hasAny("client_token", "accessor", "token_type", "policy_results", "display_name"):
		return true
	case l.cut && bytes.HasPrefix(body, []byte(`{"auth":{`)), hasRequest && l.doc.get("type").isString() && l.request.get("id").exists():
		return true
	}
	return hasRequest && l.request.hasAny("operation", "mount_type", "mount_point", "client_token")
}

// Behind is what follows the record in its line: a label, or further records whose newlines were lost.
func (l *LogLine) Behind() []byte { return l.behind }

// split finds the members of a record, and in the same pass those of its request, its response and its auth. It reports
// whether text is one object.
func (l *LogLine) split(text []byte) bool {
	l.clear()
	met := make([]*object, 0, 3)
	doc, end := appendMembersAt(l.doc, text, 0, func(text []byte, at int) (member, int) {
		name, at := nameAt(text, at)
		part := l.partNamed(name)
		if part == nil || slices.Contains(met, part) { // of equal names the first counts
			v, end := valueAt(text, at)
			return member{name, v}, end
		}
		met = append(met, part)
		v, end := part.readAt(text, at)
		return member{name, v}, end
	})
	if end == invalid || skipBlanks(text, end) < len(text) {
		l.clear()
		return false
	}
	l.doc = doc
	return true
}

func (l *LogLine) clear() {
	l.doc = l.doc[:0]
	l.request = l.request[:0]
	l.response = l.response[:0]
	l.auth = l.auth[:0]
}

func (l *LogLine) partNamed(name []byte) *object {
	switch string(name) {
	case "request":
		return &l.request
	case "response":
		return &l.response
	case "auth":
		return &l.auth
	}
	return nil
}

// readAt is valueAt, and appends the value's members to o if it has any.
func (o *object) readAt(text []byte, at int) (v value, end int) {
	at = skipBlanks(text, at)
	if byteAt(text, at) != '{' {
		return valueAt(text, at)
	}
	*o, end = appendMembersAt(*o, text, at, memberAt)
	if end == invalid {
		return nil, invalid
	}
	return text[at:end], skipBlanks(text, end)
}

func (o object) hasAny(names ...string) bool {
	for _, name := range names {
		if o.get(name).exists() {
			return true
		}
	}
	return false
}

// Field is what Wazuh's rules see under a name such as request.data.id; the empty name is the record's whole text. An
// object is no field, and a record that was cut has no type. The text is good until the next Read.
func (l *LogLine) Field(name string) (text []byte, ok bool) {
	if name == "" {
		return l.body, true
	}
	in := l.doc
	first, rest, nested := strings.Cut(name, ".")
	switch {
	case first == "type" && l.cut:
		return nil, false
	case nested && first == "request":
		in, name = l.request, rest
	case nested && first == "response":
		in, name = l.response, rest
	case nested && first == "auth":
		in, name = l.auth, rest
	}
	first, rest, nested = strings.Cut(name, ".")
	v := in.get(first)
	for nested {
		first, rest, nested = strings.Cut(rest, ".")
		v = v.getFolded(first)
	}
	switch {
	case !v.exists(), v.isObject():
		return nil, false
	case v.isString():
		return unescaped(v), true
	}
	return v, true
}

// getFolded is get without regard to case: clients choose the keys of data, and Vault and Wazuh both take any case.
func (v value) getFolded(name string) value {
	for key, member := range v.members() {
		if len(key) == len(name) && strings.EqualFold(string(key), name) {
			return member
		}
	}
	return nil
}

// Alert is the alert that a rule raises about the record. It has the record's time, or else the given one. Its key is
// the same for the copies that several audit devices write of a record.
func (l *LogLine) Alert(rule Rule, at time.Time) *Alert {
	record := recordFrom(l.doc, l.request, l.response, l.readAuth())
	record.cut(l.cut)
	a := &Alert{ID: record.RequestID, Timestamp: record.Time, Rule: rule, Decoder: "vault-audit", Kind: KindAudit, Record: record}
	if record.Time.IsZero() {
		a.Timestamp = at
	}
	a.dateByAlert()
	if record.Cut || record.RequestID == "" {
		a.Key = KeyOf(l.body)
	} else {
		a.Key = KeyOf([]byte(record.RequestID + "\x00" + record.Type + "\x00" + record.Path + "\x00" + record.Error))
	}
	return a
}

// readAuth returns the record's auth. Its lists and metadata may be shared with the record before.
func (l *LogLine) readAuth() Auth {
	if text := l.doc.get("auth"); !bytes.Equal(text, l.lastAuthText) {
		l.lastAuth = newAuth(l.auth)
		l.lastAuthText = append(l.lastAuthText[:0], text...)
	}
	return l.lastAuth
}

// Time is that of the record; zero where it has none.
func (l *LogLine) Time() time.Time { return stamp(l.doc.get("time")) }

// TrailingTime finds the time of a record without reading it, where the line ends as today's Vault ends one.
func TrailingTime(line []byte) (at time.Time, ok bool) {
	line = bytes.TrimRight(line, "\r\n")
	rest, ok := bytes.CutSuffix(line, []byte(`","type":"request"}`))
	if !ok {
		rest, ok = bytes.CutSuffix(line, []byte(`","type":"response"}`))
	}
	from := bytes.LastIndexByte(rest, '"')
	if !ok || from < 0 || !bytes.HasSuffix(rest[:from], []byte(`},"time":`)) {
		return time.Time{}, false
	}
	at = stamp(line[from : len(rest)+1])
	return at, !at.IsZero()
}
