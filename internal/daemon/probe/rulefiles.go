package probe

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/wazuh/manager"
	"custom-vault/internal/wazuh/ossecconf"
)

// ourDecoders is the first file that Wazuh loads, by its name.
const ourDecoders = "0000-vault_decoders.xml"

// Limits of Wazuh's rules (rules.c:2258), and the level from which it writes alerts.
const (
	maxIDDigits = 6
	maxLevel    = 16
	alertLevel  = 3
)

// The files of Wazuh's article about Vault.
var article = map[string]bool{"vault_decoder.xml": true, "vault_audit.xml": true}

// ruleFile is a file of decoders or rules.
type ruleFile struct {
	path  string
	roots []*ossecconf.Element
}

func (f ruleFile) rules() (all []*ossecconf.Element) {
	for _, group := range f.roots {
		for _, rule := range group.Children {
			if rule.Name == "rule" {
				all = append(all, rule)
			}
		}
	}
	return all
}

// rule finds the rule that defines an id, or gives nil.
func (f ruleFile) rule(id string) *ossecconf.Element {
	for _, rule := range f.rules() {
		if attribute(rule, "id") == id && attribute(rule, "overwrite") != "yes" {
			return rule
		}
	}
	return nil
}

// at is where an element stands, for a command.
func (f ruleFile) at(e *ossecconf.Element) catalog.With {
	return catalog.With{"file": f.path, "line": strconv.Itoa(e.Line), "dir": filepath.Dir(f.path), "name": filepath.Base(f.path)}
}

func attribute(e *ossecconf.Element, name string) string {
	value, _ := e.Attribute(name)
	return value
}

// alerts reports whether a rule that matches raises an alert. A level that is a variable counts as high enough.
func alerts(rule *ossecconf.Element) bool {
	level, err := strconv.Atoi(attribute(rule, "level"))
	return (err != nil || level >= alertLevel) && attribute(rule, "noalert") != "1" &&
		!slices.ContainsFunc(rule.Children, func(e *ossecconf.Element) bool { return e.Name == "options" && e.Text == "no_log" })
}

func parentsOf(rule *ossecconf.Element) string {
	return rule.Value("if_sid") + "," + rule.Value("if_matched_sid")
}

var number = regexp.MustCompile(`\d+`)

func defines(files []ruleFile, id string) bool {
	return slices.ContainsFunc(files, func(f ruleFile) bool { return f.rule(id) != nil })
}

// readRules reads the files that Wazuh loads from a folder below etc. It finds those that Wazuh cannot or should not
// load.
func (i *Installation) readRules(dir string) (files []ruleFile, found []catalog.Finding) {
	entries, err := os.ReadDir(i.home("etc", dir))
	if errors.Is(err, fs.ErrPermission) {
		return nil, i.unreadable(i.home("etc", dir))
	}
	for _, entry := range entries {
		path := i.home("etc", dir, entry.Name())
		info, err := os.Stat(path)
		if err != nil || !info.Mode().IsRegular() || filepath.Ext(path) != ".xml" || i.excluded(entry.Name()) {
			continue
		}
		with := catalog.With{"file": path, "user": i.wazuh.user, "group": i.wazuh.group}
		text, unread := os.ReadFile(path)
		roots, err := ossecconf.ParseRules(text)
		switch broken := new(ossecconf.Error); {
		case !i.wazuh.may(info, mayRead):
			found = append(found, fault(catalog.RulesUnreadable, path, with, "user %s, as whom wazuh-analysisd runs, may not read %s", i.wazuh.user, path)...)
		case unread != nil && ourFile.MatchString(path):
			found = append(found, i.unreadable(path)...)
		case unread != nil: // Wazuh keeps it to itself
		case errors.As(err, &broken):
			with["line"] = strconv.Itoa(broken.Line)
			found = append(found, fault(catalog.RulesBroken, path, with, "%s, %s", path, broken)...)
		case article[entry.Name()]:
			found = append(found, fault(catalog.ArticleInstalled, path, with, "%s is a file of Wazuh's article", path)...)
		default:
			files = append(files, ruleFile{path, roots})
		}
	}
	for _, path := range newFiles(i.home("etc", dir)) {
		old := withoutEnding(path)
		found = append(found, fault(catalog.RulesNewBeside, old, catalog.With{"file": path, "old": old}, "%s is new, and %s is still in use", path, old)...)
	}
	return files, found
}

// excluded reports whether ossec.conf keeps Wazuh from loading a local file.
func (i *Installation) excluded(name string) bool {
	return i.ossec != nil && slices.ContainsFunc(i.ossec.Blocks("ruleset"), func(block *ossecconf.Element) bool {
		return slices.ContainsFunc(block.Children, func(e *ossecconf.Element) bool {
			return strings.HasSuffix(e.Name, "_exclude") && filepath.Base(strings.TrimSpace(e.Text)) == name && !strings.Contains(e.Text, "ruleset/")
		})
	})
}

// hasOwnJSONDecoder reports whether a local file defines the decoder json.
func (i *Installation) hasOwnJSONDecoder() bool {
	files, _ := i.readRules("decoders") // what cannot be read is a fault of its own
	return slices.ContainsFunc(files, func(f ruleFile) bool {
		return slices.ContainsFunc(f.roots, func(d *ossecconf.Element) bool { return attribute(d, "name") == "json" && d.Child("parent") == nil })
	})
}

// judgeDecoders finds local decoders that take Vault's lines or our events.
func judgeDecoders(files []ruleFile) (found []catalog.Finding) {
	var children []catalog.Finding
	decodes := false // a child of json does what json itself no longer does
	for _, file := range files {
		for _, decoder := range file.roots {
			name, parent := attribute(decoder, "name"), decoder.Value("parent")
			takesVault := strings.Contains(strings.ToLower(decoder.Value("prematch")+decoder.Value("program_name")), "vault")
			switch {
			case parent == "json":
				decodes = decodes || decoder.Child("plugin_decoder") != nil && (decoder.Child("prematch") == nil || len(decoder.Value("prematch")) <= len(`^{\s*"`))
				children = fault(catalog.JSONDecoderBroken, file.path, file.at(decoder), "decoder %q in %s has the parent json", name, file.path)
			case parent == "" && takesVault && filepath.Base(file.path) < ourDecoders:
				found = append(found, fault(catalog.DecoderInTheWay, file.path, file.at(decoder), "decoder %q in %s takes lines of Vault, and is loaded before %s", name, file.path, ourDecoders)...)
			}
		}
	}
	if decodes {
		return found
	}
	return append(found, children...)
}

// judgeRules finds rules that Wazuh refuses, and local rules that replace or silence one of ours.
func judgeRules(files []ruleFile, base manager.RuleBase) (found []catalog.Finding) {
	ours, in := make(map[string]*ossecconf.Element), make(map[string]string) // by id: the rule, and its file
	for _, file := range files {
		for _, rule := range file.rules() {
			if id, _ := strconv.Atoi(attribute(rule, "id")); base.Has(id) && ourFile.MatchString(file.path) && attribute(rule, "overwrite") != "yes" {
				ours[attribute(rule, "id")], in[attribute(rule, "id")] = rule, file.path
			}
		}
	}
	for at, file := range files {
		for _, rule := range file.rules() {
			add := func(code catalog.Code, format string, args ...any) {
				found = append(found, fault(code, file.path, file.at(rule), "the rule in %s, line %d, %s", file.path, rule.Line, fmt.Sprintf(format, args...))...)
			}
			id := attribute(rule, "id")
			level, _ := strconv.Atoi(attribute(rule, "level")) // it may be a variable
			overwrites := attribute(rule, "overwrite") == "yes" && ours[id] != nil
			parents := number.FindAllString(parentsOf(rule), -1)
			// Others may have a rule of their own with an id of ours, which is another fault.
			loaded := func(parent string) bool { return in[parent] <= file.path || defines(files[:at+1], parent) }
			switch {
			case len(number.FindString(id)) > maxIDDigits || level < 0 || level > maxLevel:
				add(catalog.RuleBeyondLimits, "has the id %.20s and the level %d", id, level)
			case badFrequency(rule):
				add(catalog.RuleBeyondLimits, "has the frequency %.20s", attribute(rule, "frequency"))
			case ours[id] == nil && silencesGroup(rule) && filepath.Base(file.path) > "vault_rules.xml":
				add(catalog.RuleCannotFire, "takes every match of the group vault, and raises no alert")
			case overwrites && !loaded(id), len(parents) > 0 && !slices.ContainsFunc(parents, loaded) && !ourFile.MatchString(file.path):
				add(catalog.RuleTooEarly, "needs a rule of custom-vault that Wazuh loads later")
			case overwrites && alerts(ours[id]) && !alerts(rule):
				add(catalog.RuleCannotFire, "overwrites rule %s of custom-vault, and raises no alert", id)
			case overwrites:
				add(catalog.RulesOverwritten, "overwrites rule %s of custom-vault", id)
			case ours[id] == nil && !alerts(rule) && attribute(rule, "noalert") != "1" && unconditional(rule):
				for _, parent := range number.FindAllString(rule.Value("if_sid"), -1) {
					if ours[parent] != nil && (level == 0 || alerts(ours[parent])) { // Wazuh tries level 0 before all others
						add(catalog.RuleCannotFire, "takes every match of rule %s of custom-vault, and raises no alert", parent)
					}
				}
			}
		}
	}
	return found
}

// badFrequency reports whether Wazuh refuses the frequency of a rule (rules.c:2295). It may be a variable.
func badFrequency(rule *ossecconf.Element) bool {
	n, err := strconv.Atoi(attribute(rule, "frequency"))
	return err == nil && (n < 2 || n > 9999)
}

// silencesGroup reports whether a rule follows all rules about Vault, and raises no alert.
func silencesGroup(rule *ossecconf.Element) bool {
	return !alerts(rule) && attribute(rule, "noalert") != "1" && unconditional(rule) && rule.Child("if_sid") == nil &&
		slices.Contains(strings.Split(strings.Trim(rule.Value("if_group"), " ,"), "|"), "vault")
}

// inVaultGroup reports whether a file has rules of the group by which hook and daemon know alerts about Vault.
func inVaultGroup(roots []*ossecconf.Element) bool {
	return slices.ContainsFunc(roots, func(group *ossecconf.Element) bool {
		return slices.Contains(strings.Split(attribute(group, "name"), ","), "vault")
	})
}

// copies finds other files that have nothing but rules of one of our files.
func copies(ours string, files []ruleFile) (found []catalog.Finding) {
	at := slices.IndexFunc(files, func(f ruleFile) bool { return f.path == ours })
	if at < 0 {
		return nil
	}
	foreign := func(rule *ossecconf.Element) bool {
		same := files[at].rule(attribute(rule, "id"))
		return same == nil || attribute(rule, "overwrite") == "yes" || same.Value("description") != rule.Value("description")
	}
	for _, file := range files {
		if rules := file.rules(); file.path != ours && len(rules) > 0 && !slices.ContainsFunc(rules, foreign) {
			found = append(found, fault(catalog.RulesCopied, file.path, catalog.With{"file": file.path}, "%s is a copy of %s", file.path, ours)...)
		}
	}
	return found
}

// unconditional reports whether a rule matches whatever its parent matches.
func unconditional(rule *ossecconf.Element) bool {
	return !slices.ContainsFunc(rule.Children, func(e *ossecconf.Element) bool {
		return !slices.Contains([]string{"if_sid", "if_group", "description", "group", "options", "info", "mitre"}, e.Name)
	})
}

// changedRules finds a rule that cannot fire any more in a file of ours that somebody has changed.
func changedRules(path string, released []byte, files []ruleFile) []catalog.Finding {
	roots, _ := ossecconf.ParseRules(released) // tests load these files
	at := slices.IndexFunc(files, func(f ruleFile) bool { return f.path == path })
	if at < 0 {
		return nil
	}
	if inVaultGroup(roots) && !inVaultGroup(files[at].roots) {
		return fault(catalog.RuleCannotFire, path, catalog.With{"ours": path}, "the rules in %s are not in the group vault any more", path)
	}
	for _, was := range (ruleFile{roots: roots}).rules() {
		id := attribute(was, "id")
		if now := files[at].rule(id); now != nil {
			if why := whyDead(was, now, files[:at+1]); why != "" {
				return fault(catalog.RuleCannotFire, path, catalog.With{"ours": path}, "rule %s in %s, line %d, %s", id, path, now.Line, why)
			}
		}
	}
	return nil
}

// whyDead compares a rule with its released form. Wazuh skips a rule whose parent it has not loaded before.
func whyDead(was, now *ossecconf.Element, loaded []ruleFile) string {
	const firstLocalID = 100000 // lower ones are Wazuh's own
	known := func(parent string) bool {
		id, _ := strconv.Atoi(parent) // too long a number is the greatest one
		return id < firstLocalID || defines(loaded, parent)
	}
	switch {
	case alerts(was) && !alerts(now):
		return "raises no alert any more"
	case parentsOf(now) != parentsOf(was) && parentsOf(now) != "," && !slices.ContainsFunc(number.FindAllString(parentsOf(now), -1), known):
		return "follows no rule that Wazuh loads before it"
	case now.Value("decoded_as") != was.Value("decoded_as"):
		return "names another decoder"
	}
	for _, field := range now.Children {
		if field.Name == "field" && strings.HasPrefix(attribute(field, "name"), "data.") {
			return "names a field with data. before it, which only alerts have"
		}
		if field.Name == "field" && attribute(field, "type") == "" && (field.Text == ".+" || strings.Contains(field.Text, "(?")) {
			return `has a pattern that needs type="pcre2"`
		}
	}
	return ""
}
