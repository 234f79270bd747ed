package engine

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io/fs"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/goccy/go-yaml"
)

// document is an event, by the names of its fields. A temporary field, whose name begins with _, may hold any JSON.
type document map[string]any

func (d document) get(field string) any {
	if value, ok := d[field]; ok {
		return value
	}
	names := strings.Split(field, ".")
	value := d[names[0]]
	for _, name := range names[1:] {
		object, _ := value.(map[string]any)
		value = object[name]
	}
	return value
}

// encode leaves out temporary fields. Like the engine it writes the member wazuh first, and ends at the first byte of the
// event's text that is not UTF-8.
func (d document) encode() []byte {
	tree := make(map[string]any)
	for field, value := range d {
		if strings.HasPrefix(field, "_") {
			continue
		}
		names, object := strings.Split(field, "."), tree
		for _, name := range names[:len(names)-1] {
			if object[name] == nil {
				object[name] = make(map[string]any)
			}
			object = object[name].(map[string]any)
		}
		object[names[len(names)-1]] = value
	}
	wazuh := marshal(tree["wazuh"])
	if text, _ := d["event.original"].(string); !utf8.ValidString(text) {
		start := marshal(validPrefix(text))
		return slices.Concat([]byte(`{"wazuh":`), wazuh, []byte(`,"event":{"original":`), start[:len(start)-1])
	}
	delete(tree, "wazuh")
	return slices.Concat([]byte(`{"wazuh":`), wazuh, []byte(","), marshal(tree)[1:])
}

func validPrefix(text string) string {
	for i := range text {
		if r, size := utf8.DecodeRuneInString(text[i:]); r == utf8.RuneError && size == 1 {
			return text[:i]
		}
	}
	return text
}

func marshal(value any) []byte {
	var out bytes.Buffer
	encoder := json.NewEncoder(&out)
	encoder.SetEscapeHTML(false)
	_ = encoder.Encode(value) // strings and numbers cannot fail
	return bytes.TrimSpace(out.Bytes())
}

// expression gives nil if it fails. A condition gives true otherwise.
type expression func(document) any

// helperCall is a function of a field, with at most one further argument. The stand-in knows no escapes in it.
var helperCall = regexp.MustCompile(`^(\w+)\(\$([\w.]+)(?:, (?:'([^'\\]*)'|"(\w*)"))?\)$`)

func compileHelper(text string) (expression, error) {
	call := helperCall.FindStringSubmatch(text)
	if call == nil {
		return nil, fmt.Errorf("the stand-in cannot read %q", text)
	}
	name, field, argument := call[1], call[2], call[3]+call[4]
	pattern, err := regexp.Compile(argument) // RE2, as in the engine
	if err != nil {
		return nil, err
	}
	holds := map[bool]any{true: true}
	helpers := map[string]func(value string) any{
		"exists":       func(string) any { return true },
		"string_equal": func(value string) any { return holds[value == argument] },
		"regex_match":  func(value string) any { return holds[pattern.MatchString(value)] },
		"regex_extract": func(value string) any {
			if groups := pattern.FindStringSubmatch(value); len(groups) > 1 {
				return groups[1]
			}
			return nil
		},
		"parse_json": func(value string) (parsed any) {
			_ = json.Unmarshal([]byte(value), &parsed) // then it stays nil
			return parsed
		},
	}
	helper := helpers[name]
	if helper == nil {
		return nil, fmt.Errorf("the stand-in has no function %s", name)
	}
	return func(d document) any {
		if value, ok := d.get(field).(string); ok {
			return helper(value)
		}
		return nil
	}, nil
}

// check holds if one of its conditions does, or if it has none.
type check []expression

// UnmarshalYAML reads conditions that are joined by OR.
func (c *check) UnmarshalYAML(unmarshal func(any) error) error {
	var text string
	if err := unmarshal(&text); err != nil {
		return err
	}
	for term := range strings.SplitSeq(text, " OR ") {
		condition, err := compileHelper(term)
		if err != nil {
			return err
		}
		*c = append(*c, condition)
	}
	return nil
}

func (c check) holds(d document) bool {
	return len(c) == 0 || slices.ContainsFunc(c, func(condition expression) bool { return condition(d) != nil })
}

// UnmarshalYAML reads the value of a map entry: a field, a function or a text.
func (e *expression) UnmarshalYAML(unmarshal func(any) error) (err error) {
	var text string
	if err := unmarshal(&text); err != nil {
		return err
	}
	switch {
	case strings.HasPrefix(text, "$"):
		*e = func(d document) any { return d.get(text[1:]) }
	case strings.Contains(text, "("):
		*e, err = compileHelper(text)
	default:
		*e = func(document) any { return text }
	}
	return err
}

// Asset is what decoders and outputs have in common.
type Asset struct {
	Name     string
	Enabled  bool
	Metadata map[string]string
}

// Policy is the custom space, with one decoder and one output.
type Policy struct {
	decoder struct {
		Asset     `yaml:",inline"`
		Check     check
		Normalize []struct {
			Check check
			Map   []map[string]expression
		}
	}
	output struct {
		Asset   `yaml:",inline"`
		Outputs []struct {
			FirstOf []struct {
				Check check
				Then  []struct{ File string }
			} `yaml:"first_of"`
		}
	}
}

// LoadPolicy reads decoder.yml and output.yml of a folder. Whatever the stand-in cannot evaluate is an error.
func LoadPolicy(files fs.FS) (*Policy, error) {
	p := new(Policy)
	for name, asset := range map[string]any{"decoder.yml": &p.decoder, "output.yml": &p.output} {
		text, err := fs.ReadFile(files, name)
		if err == nil {
			err = yaml.UnmarshalWithOptions(text, asset, yaml.Strict())
		}
		if err != nil {
			return nil, fmt.Errorf("load %s: %w", name, err)
		}
	}
	if outputs := p.output.Outputs; len(outputs) != 1 || len(outputs[0].FirstOf) != 1 || len(outputs[0].FirstOf[0].Then) != 1 {
		return nil, fmt.Errorf("load %s: the stand-in takes one check with one file", p.output.Name)
	}
	return p, nil
}

// channel is the name of the output's folder and file.
func (p *Policy) channel() string { return space + "-" + p.output.Outputs[0].FirstOf[0].Then[0].File }

// apply decodes an event, and reports whether the output takes it.
func (p *Policy) apply(d document) bool {
	if !p.decoder.Enabled || !p.decoder.Check.holds(d) {
		return false
	}
	d["wazuh.integration.name"] = "custom-vault"
	d["wazuh.integration.category"] = "security"
	d["wazuh.integration.decoders"] = []string{"decoder/core-wazuh-message/0", p.decoder.Name}
	for _, block := range p.decoder.Normalize {
		if !block.Check.holds(d) {
			continue
		}
		for _, entry := range block.Map {
			d.assign(entry)
		}
	}
	return p.output.Enabled && p.output.Outputs[0].FirstOf[0].Check.holds(d)
}

// assign skips a value that is missing or has the wrong type. It takes every field of the schema for a keyword.
func (d document) assign(entry map[string]expression) {
	for field, expression := range entry {
		value := expression(d)
		if _, isText := value.(string); isText || (value != nil && strings.HasPrefix(field, "_")) {
			d[field] = value
		}
	}
}
