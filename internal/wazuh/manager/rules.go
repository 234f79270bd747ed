package manager

import (
	"cmp"
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	snippets "custom-vault/ossec-snippets"
)

// rule is what of a rule in a file can be in another one's way.
type rule struct {
	id          int
	description string
}

// Wazuh's rule files are not quite XML, so they are read as text.
var (
	comments   = regexp.MustCompile(`(?s)<!--.*?-->`)
	elements   = regexp.MustCompile(`(?is)<rule\s([^>]*)>(.*?)</rule>`)
	idOf       = regexp.MustCompile(`(?i)(?:^|\s)id\s*=\s*["'](\d{1,6})["']`)
	overwrites = regexp.MustCompile(`(?i)(?:^|\s)overwrite\s*=\s*["']yes["']`)
	describes  = regexp.MustCompile(`(?is)<description>\s*(.*?)\s*</description>`)
)

// rulesIn are the rules of a file. One that overwrites another is meant to have its id.
func rulesIn(text []byte) []rule {
	var rules []rule
	for _, element := range elements.FindAllSubmatch(comments.ReplaceAll(text, nil), -1) {
		id := idOf.FindSubmatch(element[1])
		if id == nil || overwrites.Match(element[1]) {
			continue
		}
		r := rule{}
		r.id, _ = strconv.Atoi(string(id[1])) // six digits at the most
		if description := describes.FindSubmatch(element[2]); description != nil {
			r.description = string(description[1])
		}
		rules = append(rules, r)
	}
	return rules
}

// The folders of ossec-snippets, and its first file of rules.
const (
	decoderDir  = "decoders"
	ruleDir     = "rules"
	declaredDir = "declared"
	firstFile   = "vault_rules.xml"

	declaredFile = "vault_rules_declared.xml" // of declaredDir
)

// The files of the published article. Ours take their place, and the ids of its rules.
const (
	articleFile    = "vault_audit.xml"
	articleDecoder = "vault_decoder.xml"
)

// ours are our rules by id, each with the file that it stands in.
func ours() (map[int]string, error) {
	files := make(map[int]string)
	for _, dir := range []string{ruleDir, declaredDir} {
		names, err := fs.Glob(snippets.Files, path.Join(dir, "*.xml"))
		if err != nil {
			return nil, err
		}
		for _, name := range names {
			text, err := snippets.Files.ReadFile(name)
			if err != nil {
				return nil, err
			}
			for _, r := range rulesIn(text) {
				files[r.id] = path.Base(name)
			}
		}
	}
	return files, nil
}

// Clash is a rule of somebody else with an id that one of ours has. Wazuh loads the files in the order of their names,
// and keeps the first of the two.
type Clash struct {
	ID          int
	File        string
	Description string
	OursIsLost  bool
}

func (c Clash) String() string {
	lost := "it is not loaded"
	if c.OursIsLost {
		lost = "the rule of custom-vault is not loaded"
	}
	return fmt.Sprintf("rule %d is also in %s (%.60q): %s", c.ID, c.File, c.Description, lost)
}

// InstalledRules is how our rules stand on a manager.
type InstalledRules struct {
	Base RuleBase
	Variant
	There   bool // they are installed
	Clashes []Clash
	taken   []int // ids of all others

	named      []int // ids that rules of others overwrite or build on
	thresholds bool  // a frequency or a timeframe in our first file was edited
}

// InspectRules reads a manager's folder etc/rules. What it has found stands beside the error about a file that it could
// not read.
func InspectRules(rules fs.FS) (InstalledRules, error) {
	found := InstalledRules{Base: PublishedBase, Variant: Variant{QuietLevels, Full}}
	names, err := fs.Glob(rules, "*.xml")
	if err != nil {
		return found, err
	}
	own, err := ours()
	if err != nil {
		return found, err
	}
	files := make(map[string]bool)
	for _, file := range own {
		files[file] = true
	}
	others := make(map[string][]rule)
	var unread error
	for _, name := range names {
		text, err := fs.ReadFile(rules, name)
		if err != nil {
			unread = cmp.Or(unread, fmt.Errorf("read a rule file of the manager: %w", err))
			continue
		}
		switch in := rulesIn(text); {
		case name == firstFile && len(in) > 0:
			found.Base, found.Variant, found.There = RuleBase(in[0].id), Variant{levelsIn(text), profileIn(text)}, true
			found.thresholds = thresholdsEdited(text)
		case !files[name]:
			others[name] = in
			found.named = append(found.named, namedIn(text)...)
		}
	}
	found.compare(own, others)
	return found, unread
}

// compare finds the others' rules that have an id of ours.
func (i *InstalledRules) compare(own map[int]string, others map[string][]rule) {
	for name, rules := range others {
		for _, r := range rules {
			if name != articleFile {
				i.taken = append(i.taken, r.id)
			}
			if file, clashes := own[r.id-int(i.Base)+int(PublishedBase)]; clashes {
				i.Clashes = append(i.Clashes, Clash{r.id, name, r.description, strings.Compare(name, file) < 0})
			}
		}
	}
	slices.SortFunc(i.Clashes, func(a, b Clash) int { return a.ID - b.ID })
}

// RuleIDs are the ids of the rules in a text, without those of rules that overwrite another one.
func RuleIDs(text []byte) []int {
	var ids []int
	for _, r := range rulesIn(text) {
		ids = append(ids, r.id)
	}
	return ids
}
