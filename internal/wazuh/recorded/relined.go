package recorded

import (
	"io"
	"regexp"
)

// indented matches the beginning of what jq, an editor or an export has made of lines of JSON: objects over several
// lines, or a list of objects.
var indented = regexp.MustCompile(`^\s*(?:\{[ \t]*\r?\n|\[\s*\{\s*")`)

// relined gives each such object a line of its own again. It keeps no object in memory, and checks nothing: what is
// damaged comes out as a line that is refused later.
type relined struct {
	from            io.Reader
	depth           int
	quoted, escaped bool
	closed          bool // an object has ended, and its newline is not written yet
	in              []byte
	buffer          [4096]byte
	err             error
}

func (r *relined) Read(p []byte) (n int, err error) {
	for n < len(p) {
		switch {
		case r.closed:
			p[n], r.closed = '\n', false
			n++
		case len(r.in) > 0:
			if p[n], r.in = r.in[0], r.in[1:]; r.keeps(p[n]) {
				n++
			}
		case n > 0:
			return n, nil
		case r.err != nil:
			return 0, r.err
		default:
			var read int
			read, r.err = r.from.Read(r.buffer[:])
			r.in = r.buffer[:read]
		}
	}
	return n, nil
}

func (r *relined) keeps(c byte) bool {
	switch {
	case r.quoted && c == '\n': // no text of JSON has one, so the object was cut
		r.depth, r.quoted, r.escaped = 0, false, false
	case r.quoted:
		r.quoted, r.escaped = r.escaped || c != '"', !r.escaped && c == '\\'
	case c == '{':
		r.depth++
	case r.depth == 0:
		return c != '[' && c != ']' && c != ','
	case c == '}':
		r.depth--
		r.closed = r.depth == 0
	case c == '"':
		r.quoted = true
	default:
		return c > ' '
	}
	return true
}
