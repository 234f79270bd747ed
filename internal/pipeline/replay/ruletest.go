package replay

import (
	"context"
	"fmt"
	"io"
	"path/filepath"
	"regexp"

	"custom-vault/internal/domain/rules"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/smallfile"
	"custom-vault/internal/platform/strictyaml"
)

// maxAlerts bounds a file of recorded alerts, in bytes.
const maxAlerts = 256 << 20

// TestCounts is how many were tested, and how many failures there were.
type TestCounts struct{ Rules, Examples, Tests, Failures int }

func (c TestCounts) String() string {
	return fmt.Sprintf("%s, %s, %s, %s", display.Count(c.Rules, "rule"), display.Count(c.Examples, "example"), display.Count(c.Tests, "test"), display.Count(c.Failures, "failure"))
}

// RunTests tests sets, files of rules and files of tests, or the default set where none is named; of them only what has
// a name that matches. It writes each failure, and each part of a condition that no example looks at. The error is
// about a file that cannot be tested.
func RunTests(ctx context.Context, out io.Writer, only *regexp.Regexp, names []string) (TestCounts, error) {
	t := &tester{out: out, only: only}
	var sets []string
	for _, name := range names {
		text, isTests := testsIn(name)
		if !isTests {
			sets = append(sets, name)
		} else if err := t.file(ctx, name, text); err != nil {
			return t.TestCounts, err
		}
	}
	if len(names) == 0 {
		sets = []string{rules.Default}
	}
	if len(sets) == 0 {
		return t.TestCounts, nil
	}
	set, err := rules.Load(rules.ReadFile, sets...)
	if err != nil {
		return t.TestCounts, err
	}
	t.examples(set)
	return t.TestCounts, nil
}

// LintRules reads a set, a file of rules or a file of tests, and says how much is in it. Doubts are what is odd, and
// may be meant so. The file may refer to rules of the sets and files in beside.
func LintRules(name string, beside []string) (holds string, doubts []string, err error) {
	text, isTests := testsIn(name)
	if isTests {
		file, err := parseTestInput(name, text)
		return fmt.Sprintf("%d tests", len(file.Tests)), nil, err
	}
	set, err := rules.Load(rules.ReadFile, name)
	if err != nil {
		return "", nil, err
	}
	if unknown := set.UnknownReferences(rulesIn(beside)...); len(unknown) > 0 {
		return "", nil, fmt.Errorf("the rules are wrong:\n%w", unknown)
	}
	for _, odd := range rules.OddValues(text) {
		odd.File = name
		doubts = append(doubts, odd.String())
	}
	for _, doubt := range set.Doubts() {
		doubts = append(doubts, name+": "+doubt)
	}
	return display.Count(len(set.Rules), "rule"), doubts, nil
}

// rulesIn collects the rules of those sets and files that can be loaded.
func rulesIn(names []string) []rules.Rule {
	var all []rules.Rule
	for _, name := range names {
		if set, err := rules.Load(rules.ReadFile, name); err == nil {
			all = append(all, set.Rules...)
		}
	}
	return all
}

// testFile tells a file of tests from one of rules.
var testFile = regexp.MustCompile(`(?m)^tests:`)

func testsIn(name string) (text []byte, isTests bool) {
	text, err := rules.Source(rules.ReadFile, name)
	return text, err == nil && testFile.Match(text)
}

func parseTestInput(name string, text []byte) (TestFile, error) {
	file, err := ParseTests(text)
	if err != nil {
		return file, fmt.Errorf("the tests are wrong:\n%w", strictyaml.In(name, err))
	}
	return file, nil
}

// tester runs examples and tests, and counts them.
type tester struct {
	TestCounts
	out  io.Writer
	only *regexp.Regexp
}

func (t *tester) fail(text string) {
	t.Failures++
	fmt.Fprintln(t.out, "FAIL", display.VisibleLines(text))
}

func (t *tester) examples(set *rules.Set) {
	for _, rule := range set.Rules {
		if !t.only.MatchString(rule.Name) {
			continue
		}
		t.Rules, t.Examples = t.Rules+1, t.Examples+len(rule.Matches)+len(rule.Ignores)
		failures := rule.Try()
		for _, failure := range failures {
			t.fail(failure.String())
		}
		if len(failures) > 0 {
			continue
		}
		for _, clause := range rule.Uncovered() {
			fmt.Fprintf(t.out, "rule %s: no example looks at: %s\n", rule.Name, display.VisibleLines(clause))
		}
	}
}

// file takes recorded alerts through the pipeline. Files that a file of tests names are found beside it.
func (t *tester) file(ctx context.Context, name string, text []byte) error {
	file, err := parseTestInput(name, text)
	if err != nil {
		return err
	}
	beside := func(path string) string {
		if rules.IsShipped(path) || filepath.IsAbs(path) {
			return path
		}
		return filepath.Join(filepath.Dir(name), path)
	}
	sets := []string{rules.Default}
	if len(file.Rules) > 0 {
		sets = nil
	}
	for _, set := range file.Rules {
		sets = append(sets, beside(set))
	}
	set, err := rules.Load(rules.ReadFile, sets...)
	if err != nil {
		return err
	}
	for _, test := range file.Tests {
		if !t.only.MatchString(test.Name) {
			continue
		}
		t.Tests++
		alerts, err := smallfile.Read(beside(test.Alerts), smallfile.Want{What: "file of alerts", Most: maxAlerts})
		if err != nil {
			return err
		}
		tested, err := set.Expecting(test.Rule)
		if err != nil {
			return err
		}
		wrong, err := test.Run(ctx, tested.RuleSet, alerts)
		if err != nil {
			return fmt.Errorf("%s: %w", test.Alerts, err)
		}
		for _, text := range wrong {
			t.fail(name + ", " + test.Name + ": " + text)
		}
	}
	return nil
}
