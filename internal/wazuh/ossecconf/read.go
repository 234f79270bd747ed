package ossecconf

import (
	"bytes"
	"fmt"
	"regexp"
	"strings"
)

// The limits of Wazuh's own reader (src/os_xml): bytes of a text, and elements within each other.
const (
	maxText  = 20480
	maxDepth = 1024
)

// Error says why a file is refused, and where.
type Error struct {
	Line int
	Why  string
}

func (e *Error) Error() string { return fmt.Sprintf("line %d: %s", e.Line, e.Why) }

// A name that some element or attribute of Wazuh could have. Its reader takes any text, and its daemons refuse it
// later.
var nameForm = regexp.MustCompile(`^[A-Za-z_][\w.-]*$`)

// reader reads as src/os_xml does: entities stay as they are, a backslash protects a '<', a comment ends with the first
// "-->" or "!>", and a closing tag has no blanks.
type reader struct {
	text []byte
	at   int
}

func (r *reader) fail(at int, format string, args ...any) error {
	return &Error{Line: 1 + bytes.Count(r.text[:min(at, len(r.text))], []byte("\n")), Why: fmt.Sprintf(format, args...)}
}

func (r *reader) has(prefix string) bool { return bytes.HasPrefix(r.text[r.at:], []byte(prefix)) }

func (r *reader) ended() bool { return r.at >= len(r.text) }

// roots reads the outermost elements. What stands between them means nothing to Wazuh.
func (r *reader) roots() ([]*Element, error) {
	var roots []*Element
	escaped := false
	for !r.ended() {
		switch {
		case r.has("<!"):
			if err := r.comment(); err != nil {
				return nil, err
			}
		case !escaped && r.has("</"):
			return nil, r.fail(r.at, "%s closes what was not opened", r.tag())
		case !escaped && r.has("<"):
			e, err := r.element(0)
			if err != nil {
				return nil, err
			}
			roots = append(roots, e)
		default:
			escaped = r.text[r.at] == '\\' && !escaped
			r.at++
		}
	}
	return roots, nil
}

// tag is the tag that begins here, for an error.
func (r *reader) tag() string {
	rest := r.text[r.at:min(r.at+60, len(r.text))]
	if end := bytes.IndexByte(rest, '>'); end >= 0 {
		rest = rest[:end+1]
	}
	return fmt.Sprintf("%q", rest)
}

func (r *reader) comment() error {
	for end := r.at + len("<!"); end < len(r.text); end++ {
		for _, mark := range []string{"-->", "!>"} {
			if bytes.HasPrefix(r.text[end:], []byte(mark)) {
				r.at = end + len(mark)
				return nil
			}
		}
	}
	return r.fail(r.at, "the comment that begins here does not end")
}

func (r *reader) element(depth int) (*Element, error) {
	e := &Element{start: r.at}
	if depth >= maxDepth {
		return nil, r.fail(r.at, "more than %d elements stand within each other", maxDepth)
	}
	opening := r.tag()
	r.at++
	for !r.ended() && r.text[r.at] != '>' && !isSpace(r.text[r.at]) {
		r.at++
	}
	name, closed := strings.CutSuffix(string(r.text[e.start+1:r.at]), "/")
	e.Name = name
	switch {
	case strings.HasPrefix(name, "?"):
		return nil, r.fail(e.start, "%s is XML, and Wazuh does not start with it: remove it", opening)
	case !nameForm.MatchString(name):
		return nil, r.fail(e.start, `%s is no element that Wazuh knows; for a '<' in a text write \<`, opening)
	}
	e.Line = 1 + bytes.Count(r.text[:e.start], []byte("\n"))
	if !closed {
		var err error
		if closed, err = r.attributes(e); err != nil {
			return nil, err
		}
	}
	if !r.has(">") {
		return nil, r.fail(e.start, "%s has no end", opening)
	}
	r.at++
	e.inner, e.innerEnd, e.end = r.at, r.at, r.at
	if closed {
		return e, nil
	}
	return e, r.content(e, depth)
}

// attributes reads up to the '>' of a tag, and reports whether the tag closes itself.
func (r *reader) attributes(e *Element) (closed bool, err error) {
	for {
		for !r.ended() && isSpace(r.text[r.at]) {
			r.at++
		}
		switch {
		case r.ended() || r.has(">"):
			return false, nil
		case r.has("/"):
			r.at++
			return true, nil
		}
		if err := r.attribute(e); err != nil {
			return false, err
		}
	}
}

// One attribute, as Wazuh takes it: no blank before the '=', and no '>' in the value.
var attributeForm = regexp.MustCompile(`^([\w.-]+)=\s*(?:"([^">]*)"|'([^'>]*)')`)

func (r *reader) attribute(e *Element) error {
	found := attributeForm.FindSubmatchIndex(r.text[r.at:])
	if found == nil {
		return r.fail(r.at, `<%s> has an attribute that Wazuh cannot read: NAME="VALUE" is wanted`, e.Name)
	}
	part := func(n int) string {
		if found[2*n] < 0 {
			return ""
		}
		return string(r.text[r.at+found[2*n] : r.at+found[2*n+1]])
	}
	name := part(1)
	if _, twice := e.Attribute(name); twice {
		return r.fail(r.at, "<%s> has the attribute %s twice", e.Name, name)
	}
	e.Attributes = append(e.Attributes, Attribute{name, part(2) + part(3)})
	r.at += found[1]
	if !r.ended() && !isSpace(r.text[r.at]) && !r.has(">") && !r.has("/") {
		return r.fail(r.at, "a blank is missing behind the attribute %s of <%s>", name, e.Name)
	}
	return nil
}

// content reads what stands in an element, and its closing tag.
func (r *reader) content(e *Element, depth int) error {
	var text []byte
	escaped := false
	for !r.ended() {
		switch {
		case r.has("<!"):
			if err := r.comment(); err != nil {
				return err
			}
		case !escaped && r.has("</"):
			e.Text, e.innerEnd = string(text), r.at
			if want := "</" + e.Name + ">"; !r.has(want) {
				return r.fail(r.at, "%s stands where the <%s> of line %d has to be closed with %s", r.tag(), e.Name, e.Line, want)
			}
			r.at += len("</>") + len(e.Name)
			e.end = r.at
			return nil
		case !escaped && r.has("<"):
			child, err := r.element(depth + 1)
			if err != nil {
				return err
			}
			e.Children, text = append(e.Children, child), text[:0]
		default:
			if text = append(text, r.text[r.at]); len(text) >= maxText {
				return r.fail(r.at, "<%s> holds more than %d bytes of text", e.Name, maxText-1)
			}
			escaped = r.text[r.at] == '\\' && !escaped
			r.at++
		}
	}
	return r.fail(e.start, "<%s> is never closed", e.Name)
}

func isSpace(c byte) bool { return c == ' ' || '\t' <= c && c <= '\r' }
