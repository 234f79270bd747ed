package detection

import (
	"regexp"

	"github.com/dlclark/regexp2"
)

// decoderRow is a decoder as its file has it. A child extracts fields from the lines that a decoder of its name has taken.
type decoderRow struct {
	name    string
	child   bool
	program string // empty: the decoder is for lines without a syslog header
	pattern string // empty: any text
	fields  []string
}

type decoder struct {
	*decoderRow
	matchesProgram, matchesText func([]byte) bool
	extract                     *regexp2.Regexp // of a child
}

// textLine is a line that is no audit record, by the names of its fields. Those that begin with $ are no fields for Wazuh.
type textLine map[string][]byte

// Field implements fields.
func (l textLine) Field(name string) ([]byte, bool) {
	text, ok := l[name]
	return text, ok
}

// syslogHeader has a date, a host unless Solaris wrote it, and a program. Unlike Wazuh 4 it takes no other beginning of a line
// for a date, so a line of the server log keeps its level.
var syslogHeader = regexp.MustCompile(
	`^(?:[A-Z][a-z]{2} [ \d]\d \d\d:\d\d:\d\d|\d{4}-\d\d-\d\dT[\d:.]+[+-]\d\d:\d\d) (?:[\w./@()-]+ )?([\w./@()-]+)(?:\[\d+\])?: `)

// cutHeader returns the program of a syslog header, and the text behind it. Without a header the program is nil.
func cutHeader(line []byte) (program, text []byte) {
	header := syslogHeader.FindSubmatch(line)
	if header == nil {
		return nil, line
	}
	return header[1], line[len(header[0]):]
}

func (m *Matcher) compileDecoders() []decoder {
	compiled := make([]decoder, len(decoders))
	for i := range decoders {
		d := decoder{decoderRow: &decoders[i]}
		if d.child {
			d.extract = compileBacktracking(d.pattern)
		} else {
			d.matchesProgram = m.compile(d.program)
			d.matchesText = m.compile(d.pattern)
		}
		compiled[i] = d
	}
	return compiled
}

// takes reports whether the decoder is the one for a line.
func (d *decoder) takes(program, text []byte) bool {
	if d.child || (d.program == "") != (program == nil) {
		return false
	}
	return d.matchesProgram(program) && d.matchesText(text)
}

// decode finds the first decoder that takes a line, and extracts its fields. The name is empty if none does.
func (c *Classifier) decode(program, text []byte) (name string, line textLine) {
	line = textLine{"": text}
	if program != nil {
		line["$program"] = program
	}
	for _, d := range c.decoders {
		switch {
		case name == "" && d.takes(program, text):
			name = d.name
			line["$decoder"] = []byte(name)
		case d.child && d.name == name:
			c.extractFields(&d, line)
		}
	}
	return name, line
}

// extractFields adds the fields that the line does not have yet.
func (c *Classifier) extractFields(d *decoder, line textLine) {
	text := line[""]
	match, _ := d.extract.FindRunesMatch(c.matcher.runesOf(text)) // a match that takes too long is none
	if match == nil {
		return
	}
	for i, name := range d.fields {
		if _, known := line[name]; !known {
			group := match.GroupByNumber(i + 1)
			line[name] = text[group.Index : group.Index+group.Length]
		}
	}
}
