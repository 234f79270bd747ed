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
)

//go:embed sets
var sets embed.FS

// Set is rules from one or more places, ready to be asked.
type Set struct {
	*escalation.RuleSet
	Rules []Rule

	offs []string // names that were switched off, and that no rule before had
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
// it out. The error tells all mistakes. Callers may share the set, and must not change it.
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
	set := new(Set)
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
	}
	if err := errors.Join(errs...); err != nil {
		return nil, err
	}
	compiled := make([]escalation.Rule, len(set.Rules))
	for i, rule := range set.Rules {
		compiled[i] = rule.compiled()
	}
	var err error
	set.RuleSet, err = escalation.Compile(strings.Join(names, ", "), compiled)
	return set, err
}

// Source is the text of a set that comes with the program, or of a file.
func Source(read Reader, name string) ([]byte, error) {
	switch {
	case name == Default || name == Article:
		return sets.ReadFile("sets/" + name + ".yml")
	case !filepath.IsAbs(name) && !strings.ContainsAny(name, "/."):
		return nil, fmt.Errorf("no set of rules is called %q: there are %s and %s; for a file, write ./%s", name, Default, Article, name)
	}
	return read(name)
}

// retired are default rules of 0.1.0 that the baselines have replaced. Files may still switch them off.
var retired = []string{
	"first-plaintext-key", "machine-by-hand", "machine-by-hand-elsewhere", "machine-in-other-hands", "many-certificates",
	"new-certificate-role", "new-secrets-from-outside", "patient-thief", "patient-thief-in-batches", "person-outside", "slow-reader", "worm",
}

// Doubts are what is odd about a rule, and yet may be meant so.
func (s *Set) Doubts() []string {
	var doubts []string
	if known := names(Default, Article); known != nil {
		for _, off := range s.offs {
			if slices.Contains(known, off) || slices.Contains(retired, off) {
				continue
			}
			doubt := fmt.Sprintf("rule %s: it is off, and neither of the sets %s and %s has a rule of this name", off, Default, Article)
			if near := strictyaml.Nearest(off, known); near != "" {
				doubt += fmt.Sprintf("; did you mean %q?", near)
			}
			doubts = append(doubts, doubt)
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

// names are those of the rules in sets that come with the program.
func names(sets ...string) []string {
	var all []string
	for _, name := range sets {
		set, err := load(nil, []string{name})
		if err != nil {
			return nil
		}
		for _, rule := range set.Rules {
			all = append(all, rule.Name)
		}
	}
	return all
}
