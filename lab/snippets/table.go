package snippets

import (
	"bytes"
	"cmp"
	"fmt"
	"go/format"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// The rule that takes every audit record, and its decoder. The product reads audit records with a parser of its own.
const (
	auditRoot    = 100610
	auditDecoder = "vault-audit"
)

// Table writes the rules of group vault, and the decoders of all lines but audit records, as the Go source of the product's
// package detection. They stand in the order in which analysisd loads them. A condition that the product could not evaluate
// is an error.
func (p *Pack) Table() ([]byte, error) {
	var out bytes.Buffer
	out.WriteString("// Code generated from ossec-snippets by make docs. DO NOT EDIT.\n\npackage detection\n\nvar table = []row{\n")
	for _, r := range p.Rules {
		if !slices.Contains(r.Groups, "vault") {
			continue
		}
		if err := writeRule(&out, r); err != nil {
			return nil, fmt.Errorf("rule %d: %w", r.ID, err)
		}
	}
	out.WriteString("}\n\nvar decoders = []decoderRow{\n")
	for _, d := range p.Decoders {
		if d.Name == auditDecoder || d.Parent == auditDecoder {
			continue
		}
		if err := writeDecoder(&out, d); err != nil {
			return nil, fmt.Errorf("decoder %s: %w", d.Name, err)
		}
	}
	out.WriteString("}\n")
	return format.Source(bytes.ReplaceAll(out.Bytes(), []byte(" techniques: []string(nil),"), nil))
}

func writeRule(out *bytes.Buffer, r Rule) error {
	when, err := conditionsOf(r)
	if err != nil {
		return err
	}
	parents := r.IfSID
	if len(parents) == 0 && r.MatchedSID != 0 {
		parents = []int{r.MatchedSID}
	}
	fmt.Fprintf(out, "{\nid: %d, level: %d, parents: %#v,\ngroups: %#v, techniques: %#v,\ndescription: %q,\nwhen: []condition{\n%s},\n",
		r.ID, r.Level, parents, r.Groups, r.MITRE, r.Description, when)
	if r.Frequency > 0 {
		seconds, err := attributeNumber(r.Element, "timeframe")
		if err != nil {
			return err
		}
		fmt.Fprintf(out, "counts: &frequency{rule: %d, times: %d, seconds: %d, same: %q, different: %q},\n",
			r.MatchedSID, r.Frequency, seconds, childText(r.Element, "same_field"), childText(r.Element, "different_field"))
	}
	out.WriteString("},\n")
	return nil
}

// pseudoFields are the names under which the product offers what is no field for Wazuh.
var pseudoFields = map[string]string{"decoded_as": "$decoder", "location": "$location", "program_name": "$program"}

func conditionsOf(r Rule) (string, error) {
	var out strings.Builder
	for _, e := range r.Element.Children {
		c := readCondition(e)
		switch e.Name {
		case "field", "regex":
		case "location", "program_name":
			c.Name = pseudoFields[e.Name]
		case "decoded_as":
			if r.ID == auditRoot {
				continue
			}
			c.Name, c.Pattern = pseudoFields[e.Name], "^"+c.Pattern+"$"
		case "if_sid", "description", "group", "mitre", "options":
			continue
		case "if_matched_sid", "same_field", "different_field", "same_location": // the product always counts by location
			continue
		default:
			return "", fmt.Errorf("the table has no place for <%s>", e.Name)
		}
		pattern, err := literalOf(c)
		if err != nil {
			return "", err
		}
		fmt.Fprintf(&out, "{%q, %s},\n", c.Name, pattern)
	}
	return out.String(), nil
}

func writeDecoder(out *bytes.Buffer, d Decoder) error {
	keys := map[string]string{"program_name": "program", "prematch": "pattern", "regex": "pattern"}
	fmt.Fprintf(out, "{\nname: %q, child: %t,\n", cmp.Or(d.Parent, d.Name), d.Parent != "")
	for _, e := range d.Element.Children {
		switch {
		case keys[e.Name] != "":
			pattern, err := literalOf(readCondition(e))
			if err != nil {
				return err
			}
			fmt.Fprintf(out, "%s: %s,\n", keys[e.Name], pattern)
		case e.Name == "order":
			fmt.Fprintf(out, "fields: %#v,\n", splitList(e.Content))
		case e.Name != "parent":
			return fmt.Errorf("the table has no place for <%s>", e.Name)
		}
	}
	out.WriteString("},\n")
	return nil
}

// wholeWords is the only OS_Regex that the table takes.
var wholeWords = regexp.MustCompile(`^\^[\w-]+\$(?:\|\^[\w-]+\$)*$`)

// literalOf writes a condition's pattern as a Go string, in the syntax of the product's libraries.
func literalOf(c Condition) (string, error) {
	switch {
	case c.Negated:
		return "", fmt.Errorf("the table has no place for the negated %q", c.Pattern)
	case c.Type == "" && wholeWords.MatchString(c.Pattern):
		c.Pattern = "(?i)" + c.Pattern
	case c.Type == "pcre2":
		c.Pattern = portable(c.Pattern)
	default:
		return "", fmt.Errorf("write %q with type=\"pcre2\"", c.Pattern)
	}
	if strconv.CanBackquote(c.Pattern) {
		return "`" + c.Pattern + "`", nil
	}
	return strconv.Quote(c.Pattern), nil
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
