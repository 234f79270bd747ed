package cases

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// words are the values that the product's own files know, by the key of an alert.
type words map[string][]string

// The places where the product names its values.
var (
	ruleID = regexp.MustCompile(`<rule id="(\d+)"`)
	kind   = regexp.MustCompile(`<field name="custom_vault\.event">([^<]+)</field>`)
	state  = regexp.MustCompile(`<field name="custom_vault\.response\.state">([^<]+)</field>`)
	guard  = regexp.MustCompile(`(?m)^\| ([a-z-]+) \| `) // a row of the reference that the table of guards generates
)

// readWords reads the Wazuh rules and the reference of guards in the checkout, and the rules that a case brings along.
func readWords(repository, dir string) (words, error) {
	w := words{"action": {"record", "watch", "notify", "revoke", "disable", "seal"}}
	for _, pattern := range []string{filepath.Join(repository, "ossec-snippets", "rules", "*.xml"), filepath.Join(repository, "ossec-snippets", "declared", "*.xml"), filepath.Join(dir, "rules", "*.xml")} {
		files, err := filepath.Glob(pattern)
		if err != nil {
			return nil, err
		}
		for _, file := range files {
			text, err := os.ReadFile(file)
			if err != nil {
				return nil, err
			}
			w.add("rule", ruleID, text)
			w.add("event", kind, text)
			w.add("state", state, text)
		}
	}
	reference, err := os.ReadFile(filepath.Join(repository, "docs", "guards.md"))
	w.add("held_by", guard, reference)
	return w, err
}

func (w words) add(key string, pattern *regexp.Regexp, text []byte) {
	for _, found := range pattern.FindAllSubmatch(text, -1) {
		for word := range strings.SplitSeq(string(found[1]), "|") {
			w[key] = append(w[key], strings.Trim(word, "^$"))
		}
	}
}

// checkWords refuses a value that nothing can have: what must never be there would then never be found.
func (c *Case) checkWords(repository string) error {
	w, err := readWords(repository, c.dir)
	if err != nil {
		return err
	}
	for _, alert := range c.Never {
		for key, value := range map[string]Word{
			"rule": alert.Rule, "about_rule": alert.AboutRule, "event": alert.Event, "state": alert.State, "held_by": alert.HeldBy, "action": alert.Action,
		} {
			known := w[strings.TrimPrefix(key, "about_")]
			if value == "" || slices.Contains(known, string(value)) {
				continue
			}
			if key == "rule" || key == "about_rule" {
				return fmt.Errorf("%s: never: no rule that is installed has the id %s", filepath.Join(c.dir, expectFile), value)
			}
			return fmt.Errorf("%s: never: %s is never %q; %s", filepath.Join(c.dir, expectFile), key, value, nearest(string(value), known))
		}
	}
	return nil
}
