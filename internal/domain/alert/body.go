package alert

import (
	"bytes"
	"regexp"
	"slices"

	"github.com/tidwall/gjson"
)

// bodyOf finds the audit record in a log line: behind the device's prefix, the header of a relay or of a container's
// log, and inside the JSON of a log shipper. It is empty where the line holds none, and inner where the line is a
// further part of a record that was cut: its first object stands inside of another one then.
func bodyOf(line []byte) (body []byte, inner bool) {
	body, inner = fromObject(line)
	if text, wrapped := bytes.CutPrefix(body, []byte(dockerLog)); wrapped && bytes.HasPrefix(text, []byte(`"`)) { // it may be cut
		return fromObject(unquoted(text))
	}
	if record := listed(line[:len(line)-len(body)], body); record != nil {
		return record, false
	}
	if inner || bytes.HasPrefix(body, []byte(`{"auth":`)) { // nearly every line
		return body, inner
	}
	return unwrapped(body)
}

// listed takes a record out of a list that begins in the line's header, as in tag: [time, {record}]. Only a label may follow the list.
// Other elements may stand before and behind it. The header of a further part of a cut record has the name of a member.
func listed(header, body []byte) (record []byte) {
	opens := bytes.Count(header, []byte("[")) > bytes.Count(header, []byte("]"))
	if !opens || bytes.Contains(header, []byte(`":`)) || !closesList(body) {
		return nil
	}
	for len(body) > 0 {
		element, whole := mended(body)
		if !whole {
			return nil
		}
		record, inner := unwrapped(element)
		if !inner && value(record).get("request").isObject() {
			return record
		}
		if body, inner = fromObject(body[len(element):]); inner {
			return nil
		}
	}
	return nil
}

// closesList reports whether a text ends with a closing bracket, or with a label behind one.
func closesList(text []byte) bool {
	end := bytes.LastIndexByte(text, ']')
	return end >= 0 && !isInner(text[end+1:]) && !bytes.Contains(text[end+1:], []byte(`":`))
}

// textMembers are the members in whose text log shippers put a record.
var textMembers = []string{"log", "message", "msg", "MESSAGE"}

// dockerLog is how a line of Docker's json-file begins.
const dockerLog = `{"log":`

// unwrapped takes a record out of a whole object that is none itself. The record is one of its members, the text of one of
// the textMembers, or the next object behind a blank. Nothing is sought inside a record, where clients choose keys and values.
func unwrapped(body []byte) (record []byte, inner bool) {
	wrapper, whole := mended(body)
	if !whole || isInner(body[len(wrapper):]) || wrapper.get("request").exists() || wrapper.get("auth").exists() {
		return body, false
	}
	for key, member := range wrapper.members() {
		switch name := string(key); {
		case member.isObject() && member.get("request").isObject():
			return member, false
		case slices.Contains(textMembers, name) && bytes.HasPrefix(member, []byte(`"`)):
			return fromObject(unquoted(member))
		}
	}
	behind := body[len(wrapper):]
	if next := bytes.TrimLeft(behind, " \t"); len(next) < len(behind) && bytes.HasPrefix(next, []byte(`{"`)) {
		return next, false
	}
	return body, false
}

// fromObject cuts off what stands before the first JSON object that has a member. Braces may stand in a prefix. The
// object is an inner one where the name of a member stands before it.
func fromObject(line []byte) (object []byte, inner bool) {
	for at := 0; ; at++ {
		start := bytes.IndexByte(line[at:], '{')
		if start < 0 {
			return nil, false
		}
		at += start
		if bytes.HasPrefix(bytes.TrimLeft(line[at+1:], " \t"), []byte(`"`)) {
			return line[at:], bytes.HasSuffix(bytes.TrimRight(line[:at], " \t"), []byte(`":`))
		}
	}
}

// isInner reports whether an object stands inside of another one, by what stands behind it.
func isInner(behind []byte) bool {
	behind = bytes.TrimLeft(behind, " \t")
	return len(behind) > 0 && bytes.ContainsAny(behind[:1], ",}]") && !labelBehindComma.Match(behind)
}

// labelBehindComma cannot continue a JSON value.
var labelBehindComma = regexp.MustCompile(`^,\s*[\w.@-]+=`)

// unquoted is the text of a JSON string, which may have lost its end.
func unquoted(quoted []byte) []byte {
	if len(quoted) == 0 || quoted[0] != '"' {
		return nil
	}
	end := 1
	for end < len(quoted) && quoted[end] != '"' {
		next := end + 1
		if quoted[end] == '\\' {
			if next++; bytes.HasPrefix(quoted[end:], []byte(`\u`)) {
				next += 4
			}
		}
		if next > len(quoted) { // the cut is in the middle of an escape
			break
		}
		end = next
	}
	return []byte(gjson.Parse(string(quoted[:min(end, len(quoted))]) + `"`).String())
}

// mended is the beginning of a JSON object that is damaged further on: up to its last whole member, with its brackets
// closed. A member counts only if a comma or a bracket stands behind it: where one record was cut and the next one has
// followed on the same line, the last text before that is of both. A list that was cut is left out, since it would pass
// for the whole one. The object is whole if only something else follows it.
func mended(text []byte) (object value, whole bool) {
	end, good := skipValue(text, 0)
	if end != invalid {
		return text[:end], true
	}
	return slices.Concat(text[:good.end], bytes.Repeat([]byte("}"), good.open)), false
}
