package rules

import (
	"embed"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/platform/smallfile"
	"custom-vault/internal/platform/strictyaml"
)

// The sets that come with the program.
const (
	Default = "default"
	Article = "article"
	Retired = "retired" // former default rules, frozen
)

//go:embed sets
var sets embed.FS

// Set is rules from one or more places, ready to be asked.
type Set struct {
	*escalation.RuleSet
	Rules    []Rule // of the sets and files that were named
	Restored []Rule // retired rules that are loaded as well; the RuleSet has them after Rules

	names       []string  // of the sets and files
	files       []ownFile // those of them that do not come with the program
	switchedOff []string
	offs        []string // names that were switched off, and that no rule before had
}

// ownFile is a user's file of rules.
type ownFile struct {
	name  string
	text  []byte
	rules []Rule
}

// Reader reads a file that is named. For a daemon it has to refuse a file that others could have written: whoever
// writes it decides what is done.
type Reader func(path string) ([]byte, error)

// maxFile bounds a file of rules, in bytes.
const maxFile = 1 << 20

// ReadFile is the Reader of a person who tries rules, and reads what this person may read.
func ReadFile(path string) ([]byte, error) {
	return smallfile.Read(path, smallfile.Want{What: "file of rules", Most: maxFile})
}

// Load reads the sets and files that are named. A rule of a later one takes the place of one of the same name, or puts
// it out. Retired rules that the files refer to are loaded as well. The error tells all mistakes. Callers may share the
// set, and must not change it.
func Load(read Reader, names ...string) (*Set, error) {
	if slices.Equal(names, []string{Default}) {
		return defaultSet()
	}
	set, err := load(read, names)
	if err != nil {
		return nil, fmt.Errorf("the rules are wrong:\n%w", err)
	}
	return set, nil
}

// defaultSet is compiled once for each process. It is embedded, so no reload changes it, and compiling it is most of
// what a start or a reload costs.
var defaultSet = sync.OnceValues(func() (*Set, error) { return load(nil, []string{Default}) })

func load(read Reader, names []string) (*Set, error) {
	set := &Set{names: names}
	var errs []error
	for _, name := range names {
		text, err := Source(read, name)
		if err != nil {
			errs = append(errs, err)
			continue
		}
		rules, err := Parse(text)
		if err != nil {
			errs = append(errs, strictyaml.In(name, err))
			continue
		}
		set.add(rules)
		if !IsShipped(name) {
			set.files = append(set.files, ownFile{name: name, text: text, rules: rules})
		}
	}
	if err := errors.Join(errs...); err != nil {
		return nil, err
	}
	set.restoreReferenced(set.ownRules())
	return set, set.compile()
}

func (s *Set) compile() (err error) {
	var compiled []escalation.Rule
	for _, rule := range slices.Concat(s.Rules, s.Restored) {
		compiled = append(compiled, rule.compiled())
	}
	s.RuleSet, err = escalation.Compile(strings.Join(s.names, ", "), compiled)
	return err
}

// ownRules are the loaded rules that come from a user's file.
func (s *Set) ownRules() []Rule {
	var own []Rule
	for _, rule := range s.Rules {
		defines := func(f ownFile) bool { return hasRule(f.rules, rule.Name) }
		if slices.ContainsFunc(s.files, defines) {
			own = append(own, rule)
		}
	}
	return own
}

func hasRule(rules []Rule, name string) bool {
	return slices.ContainsFunc(rules, func(rule Rule) bool { return rule.Name == name })
}

// IsShipped reports whether a name is that of a set that comes with the program.
func IsShipped(name string) bool { return name == Default || name == Article || name == Retired }

// Source is the text of a set that comes with the program, or of a file.
func Source(read Reader, name string) ([]byte, error) {
	switch {
	case IsShipped(name):
		return sets.ReadFile("sets/" + name + ".yml")
	case !filepath.IsAbs(name) && !strings.ContainsAny(name, "/."):
		return nil, fmt.Errorf("no set of rules is called %q: there are %s, %s and %s; for a file, write ./%s",
			name, Default, Article, Retired, name)
	}
	return read(name)
}

// Doubts are what is odd about a rule, and yet may be meant so.
func (s *Set) Doubts() []string {
	var doubts []string
	for _, off := range s.offs {
		if !slices.Contains(shippedNames(), off) {
			doubts = append(doubts, fmt.Sprintf("rule %s: it is off, and neither of the sets %s and %s has a rule of this name%s",
				off, Default, Article, suggestion(off, shippedNames())))
		}
	}
	for i, rule := range s.Rules {
		doubt := func(text string) { doubts = append(doubts, "rule "+rule.Name+": "+text) }
		if len(rule.Matches) == 0 || len(rule.Ignores) == 0 {
			doubt("it has no examples of what must match and of what must not")
		}
		if rule.Alone {
			doubt("it acts alone: one signal is enough to seal")
		}
		if s.RuleSet.MayActOnAnything(i) {
			doubt("it could act on any alert, so in a flood it is looked at no earlier than others: begin with what the alert itself tells, such as operation or path")
		}
	}
	return doubts
}

func (s *Set) add(rules []Rule) {
	for _, rule := range rules {
		i := slices.IndexFunc(s.Rules, func(old Rule) bool { return old.Name == rule.Name })
		if rule.Off {
			s.switchedOff = append(s.switchedOff, rule.Name)
		}
		switch {
		case i >= 0 && rule.Off:
			s.Rules = slices.Delete(s.Rules, i, i+1)
		case i >= 0:
			s.Rules[i] = rule
		case rule.Off:
			s.offs = append(s.offs, rule.Name)
		default:
			s.Rules = append(s.Rules, rule)
		}
	}
}

// shippedNames are the names of the rules in all sets that come with the program.
var shippedNames = sync.OnceValue(func() []string {
	return namesOf(slices.Concat(shipped(Default), shipped(Article), retiredRules()))
})

// shipped reads a set that comes with the program. Tests show that each can be read.
func shipped(name string) []Rule {
	var read file
	text, _ := Source(nil, name)
	_, _ = strictyaml.Read(text, &read, "yaml", "expr")
	return read.Rules
}

func namesOf(rules []Rule) []string {
	names := make([]string, len(rules))
	for i, rule := range rules {
		names[i] = rule.Name
	}
	return names
}

// suggestion proposes the nearest known name, as the end of a message. It is empty if none is near.
func suggestion(typed string, known []string) string {
	if near := strictyaml.Nearest(typed, known); near != "" {
		return fmt.Sprintf("; did you mean %q?", near)
	}
	return ""
}
