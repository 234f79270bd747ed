package alert

import (
	"strings"

	"github.com/tidwall/gjson"
)

// bodyOf finds the audit record in a log line: behind the device's prefix, the header of a relay or of a container's
// log, and inside Docker's json-file, where it is a text in a record. It is empty where the line holds none, and inner
// where the line is a further part of a record that was cut: its first object stands inside of another one then.
func bodyOf(line string) (body string, inner bool) {
	body, inner = fromObject(line)
	if text, wrapped := strings.CutPrefix(body, dockerLog); wrapped {
		return fromObject(unquoted(text))
	}
	return body, inner
}

// dockerLog is how a line of Docker's json-file begins.
const dockerLog = `{"log":`

// fromObject cuts off what stands before the first JSON object that has a member. Braces may stand in a prefix. The
// object is an inner one where the name of a member stands before it.
func fromObject(line string) (object string, inner bool) {
	for at := 0; ; at++ {
		start := strings.IndexByte(line[at:], '{')
		if start < 0 {
			return "", false
		}
		at += start
		if strings.HasPrefix(strings.TrimLeft(line[at+1:], " \t"), `"`) {
			return line[at:], strings.HasSuffix(strings.TrimRight(line[:at], " \t"), `":`)
		}
	}
}

// isInner reports whether an object stands inside of another one, by what stands behind it.
func isInner(behind string) bool {
	behind = strings.TrimLeft(behind, " \t")
	return behind != "" && strings.IndexByte(",}]", behind[0]) >= 0
}

// unquoted is the text of a JSON string, which may have lost its end.
func unquoted(quoted string) string {
	if quoted == "" || quoted[0] != '"' {
		return ""
	}
	end := 1
	for end < len(quoted) && quoted[end] != '"' {
		next := end + 1
		if quoted[end] == '\\' {
			if next++; strings.HasPrefix(quoted[end:], `\u`) {
				next += 4
			}
		}
		if next > len(quoted) { // the cut is in the middle of an escape
			break
		}
		end = next
	}
	return gjson.Parse(quoted[:min(end, len(quoted))] + `"`).String()
}

// mended is the beginning of a JSON object that is damaged further on: up to its last whole member, with its brackets
// closed. A member counts only if a comma or a bracket stands behind it: where one record was cut and the next one has
// followed on the same line, the last text before that is of both. A list that was cut is left out, since it would pass
// for the whole one. The object is whole if only something else follows it.
func mended(text string) (object string, whole bool) {
	s := scanner{text: text}
	kept, depth := 0, 0
	lists := 0 // that the scanner stands in
	for {
		outside := len(s.open)
		more, ok := s.value()
		if len(s.open) > outside && s.open[outside] == ']' {
			lists++
		}
		for ok && !more && len(s.open) > 0 {
			closing, next := s.open[len(s.open)-1], s.peek()
			if next != ',' && next != closing {
				return text[:kept] + strings.Repeat("}", depth), false
			}
			if lists == 0 {
				kept, depth = s.at, len(s.open)
			}
			s.at++
			if next == ',' {
				more, ok = true, closing == ']' || s.key()
				continue
			}
			if s.open = s.open[:len(s.open)-1]; closing == ']' {
				lists--
			}
		}
		switch {
		case !ok:
			return text[:kept] + strings.Repeat("}", depth), false
		case !more:
			return text[:s.at], true
		}
	}
}
