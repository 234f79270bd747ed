package snippets

import (
	"bytes"
	"fmt"
	"go/format"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// auditRoot is the rule that takes every audit record.
const auditRoot = 100610

// Table writes the rules about single audit records as the Go source of the product's package detection, in the order
// in which analysisd loads them. A condition that the product could not evaluate is an error.
func (p *Pack) Table() ([]byte, error) {
	var out bytes.Buffer
	out.WriteString("// Code generated from ossec-snippets/rules by make docs. DO NOT EDIT.\n\npackage detection\n\nvar table = []row{\n")
	var taken []int
	for _, r := range p.Rules {
		parents := slices.DeleteFunc(slices.Clone(r.IfSID), func(id int) bool { return !slices.Contains(taken, id) })
		if r.ID != auditRoot && (r.Frequency > 0 || len(parents) == 0) {
			continue
		}
		when, err := conditionsOf(r)
		if err != nil {
			return nil, fmt.Errorf("rule %d: %w", r.ID, err)
		}
		taken = append(taken, r.ID)
		fmt.Fprintf(&out, "{\nid: %d, level: %d, parents: %#v,\ngroups: %#v, techniques: %#v,\ndescription: %q,\nwhen: []condition{\n%s},\n},\n",
			r.ID, r.Level, parents, r.Groups, r.MITRE, r.Description, when)
	}
	out.WriteString("}\n")
	return format.Source(bytes.ReplaceAll(out.Bytes(), []byte(" techniques: []string(nil),"), nil))
}

// oneWord is the only OS_Regex that rules about audit records use.
var oneWord = regexp.MustCompile(`^\^\w+\$$`)

func conditionsOf(r Rule) (string, error) {
	var out strings.Builder
	for _, e := range r.Element.Children {
		switch e.Name {
		case "field", "regex":
		case "if_sid", "description", "group", "mitre", "options":
			continue
		default:
			if e.Name == "decoded_as" && r.ID == auditRoot {
				continue
			}
			return "", fmt.Errorf("the table has no place for <%s>", e.Name)
		}
		c := readCondition(e)
		switch {
		case c.Negated:
			return "", fmt.Errorf("the table has no place for the negated %q", c.Pattern)
		case c.Type == "" && oneWord.MatchString(c.Pattern):
			c.Pattern = "(?i)" + c.Pattern
		case c.Type == "pcre2":
			c.Pattern = portable(c.Pattern)
		default:
			return "", fmt.Errorf("write %q with type=\"pcre2\"", c.Pattern)
		}
		pattern := "`" + c.Pattern + "`"
		if !strconv.CanBackquote(c.Pattern) {
			pattern = strconv.Quote(c.Pattern)
		}
		fmt.Fprintf(&out, "{%q, %s},\n", c.Name, pattern)
	}
	return out.String(), nil
}

// patternToken is an escape, a class, the opening of a group, a quantifier, or else one character.
var patternToken = regexp.MustCompile(`(?s)\\x[0-9a-fA-F]{2}|\\.|\[\^?\]?(?:\\.|[^\]\\])*\]|\(\??|(?:[*+?]|\{\d+(?:,\d*)?\})[+?]?|.`)

// portable rewrites what PCRE2 has and the product's libraries lack: a possessive quantifier becomes an atomic group,
// and $ also matches before a last newline.
func portable(pattern string) string {
	var out string
	var open []int // where the groups begin that are not closed yet
	atom := 0      // where that begins which a quantifier would repeat
	for _, token := range patternToken.FindAllString(pattern, -1) {
		quantifier := strings.Contains("*+?", token[:1]) || token[0] == '{' && len(token) > 1
		switch {
		case quantifier && len(token) > 1 && strings.HasSuffix(token, "+"):
			out, token = out[:atom]+"(?>"+out[atom:], token[:len(token)-1]+")"
		case quantifier:
		case token[0] == '(':
			open = append(open, len(out))
		case token == ")":
			atom, open = open[len(open)-1], open[:len(open)-1]
		case token == "$":
			token = `\n?$`
		default:
			atom = len(out)
		}
		out += token
	}
	return out
}
