package cases

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/goccy/go-yaml"
	"github.com/goccy/go-yaml/ast"

	"custom-vault/lab/vault/provider"
)

// The files of a case that have a meaning of their own.
const (
	expectFile = "expect.json"
	linesFile  = "in.log"
	alertsFile = "alert.json"
)

// Case is what expect.json says. The tags are its keys, which README.md explains.
type Case struct {
	About string `yaml:"about"`
	// OnlyOnVault are the versions on which the case can happen, where it needs a fault of Vault. Empty: all.
	OnlyOnVault []string `yaml:"only_on_vault"`
	// Logcollector are options of the node's agent, such as queue_size. With any, the agent has queues that drop lines.
	Logcollector map[string]int `yaml:"logcollector"`

	Config  map[string]any    `yaml:"config"`
	People  map[string]Person `yaml:"people"`
	Engines []provider.Engine `yaml:"engines"`
	Steps   []Step            `yaml:"steps"`

	Lines                map[string]Verdict `yaml:"lines"`
	Alerts               []Alert            `yaml:"alerts"`
	Never                []Alert            `yaml:"never"`
	NothingElseFromLevel int                `yaml:"nothing_else_from_level"`
	Orders               *[]string          `yaml:"orders"`
	Sealed               *bool              `yaml:"sealed"`
	Faults               *[]string          `yaml:"faults"`

	dir string
}

// Person is somebody whom the real Vault knows.
type Person struct {
	// Accessor, Entity and Hash are what the files of the case say where Vault's own values have to be.
	Accessor string              `yaml:"accessor"`
	Entity   string              `yaml:"entity"`
	Hash     string              `yaml:"hash"` // of the accessor, as the audit device writes it that hashes
	May      map[string][]string `yaml:"may"`
	Gone     bool                `yaml:"gone"`

	Method provider.Method `yaml:"method"` // empty: userpass
	// Login is the user name, subject, service account or common name, and Role the role at the auth method. Empty: the
	// person's name.
	Login  string            `yaml:"login"`
	Role   string            `yaml:"role"`
	Claims map[string]string `yaml:"claims"`
	// EntityName is a name that an administrator has given the entity. Empty: it keeps Vault's.
	EntityName string `yaml:"entity_name"`
	New        bool   `yaml:"new"` // has never logged in: no token and no entity
}

// Read reads the case of a folder. Errors name the file and the line.
func Read(dir string) (*Case, error) {
	path := filepath.Join(dir, expectFile)
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	c := &Case{dir: dir}
	// YAML, which JSON is a part of, takes no tab before a key.
	text = leadingTabs.ReplaceAllFunc(text, func(tabs []byte) []byte { return []byte(strings.Repeat(" ", len(tabs))) })
	if err := yaml.UnmarshalWithOptions(text, c, yaml.Strict()); err != nil {
		return nil, fmt.Errorf("%s:%s", path, explained(err))
	}
	if err := c.complete(); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return c, nil
}

var leadingTabs = regexp.MustCompile(`(?m)^\t+`)

// complete fills in the steps where there are none, and checks what a type cannot.
func (c *Case) complete() error {
	if len(c.Steps) == 0 {
		for _, f := range []*feed{{File: linesFile}, {File: alertsFile, Into: intoAlerts}} {
			if _, err := os.Stat(filepath.Join(c.dir, f.File)); err == nil {
				c.Steps = append(c.Steps, Step{f})
			}
		}
	}
	if len(c.Steps) == 0 {
		return fmt.Errorf("nothing happens: there are no steps, and neither %s nor %s is beside it", linesFile, alertsFile)
	}
	return c.checkNames()
}

// explained is a message of the parser, with its place and an excerpt, and the nearest name for one that is unknown.
func explained(err error) string {
	message := strings.TrimSpace(yaml.FormatError(err, false, true))
	var unknown *yaml.UnknownFieldError
	if errors.As(err, &unknown) {
		if _, name, ok := strings.Cut(unknown.Message, `unknown field "`); ok {
			message += "\n" + nearest(strings.TrimSuffix(name, `"`), allKeys())
		}
	}
	return message
}

// decode reads a part of the file strictly.
func decode(node ast.Node, into any) error { return yaml.NodeToValue(node, into, yaml.Strict()) }

// at is an error about a place in the file.
func at(node ast.Node, format string, args ...any) error {
	return &yaml.SyntaxError{Message: fmt.Sprintf(format, args...), Token: node.GetToken()}
}

// allKeys are the names that a case may use anywhere.
func allKeys() []string {
	keys := slices.Collect(maps.Keys(actions()))
	types := []reflect.Type{reflect.TypeFor[Case](), reflect.TypeFor[Person](), reflect.TypeFor[Verdict](), reflect.TypeFor[Alert]()}
	for _, make := range actions() {
		types = append(types, reflect.TypeOf(make()).Elem())
	}
	for _, t := range types {
		keys = append(keys, keysOf(t)...)
	}
	slices.Sort(keys)
	return slices.Compact(keys)
}

func keysOf(t reflect.Type) []string {
	var keys []string
	for i := range t.NumField() {
		if key, _, _ := strings.Cut(t.Field(i).Tag.Get("yaml"), ","); key != "" {
			keys = append(keys, key)
		}
	}
	return keys
}

// nearest is advice about a name that nobody knows.
func nearest(name string, known []string) string {
	best, least := "", len(name)/2+2
	for _, candidate := range known {
		if d := distance(name, candidate); d < least {
			best, least = candidate, d
		}
	}
	if best == "" {
		return "there are: " + strings.Join(known, ", ")
	}
	return fmt.Sprintf("did you mean %q?", best)
}

// distance is how many characters have to be put in, taken out or changed.
func distance(a, b string) int {
	row := make([]int, len(b)+1)
	for j := range row {
		row[j] = j
	}
	for i := range len(a) {
		before := row[0]
		row[0] = i + 1
		for j := range len(b) {
			cost := before
			if a[i] != b[j] {
				cost++
			}
			before = row[j+1]
			row[j+1] = min(cost, before+1, row[j]+1)
		}
	}
	return row[len(b)]
}
