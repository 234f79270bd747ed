package manager

import (
	"bytes"
	"path"
	"regexp"
	"slices"
	"strconv"

	snippets "custom-vault/ossec-snippets"
)

var (
	thresholds = regexp.MustCompile(`(?:frequency|timeframe)\s*=\s*["']\d+["']`)
	parents    = regexp.MustCompile(`(?is)<if_sid>(.*?)</if_sid>`)
	numbers    = regexp.MustCompile(`\d{1,6}`)
)

// Tuned reports whether the operator has changed when a frequency rule of the first file fires: by editing it, by a
// rule that overwrites it, or by a child rule, which is how Wazuh makes exceptions. rule is its id in
// docs/detections.md.
func (i InstalledRules) Tuned(rule string) bool {
	return i.thresholds || slices.ContainsFunc(i.named, func(id int) bool { return i.Base.Meaning(strconv.Itoa(id)) == rule })
}

func thresholdsEdited(installed []byte) bool {
	shipped, _ := snippets.Files.ReadFile(path.Join(ruleDir, firstFile)) // it is built in
	in := func(text []byte) [][]byte { return thresholds.FindAll(comments.ReplaceAll(text, nil), -1) }
	return !slices.EqualFunc(in(installed), in(shipped), bytes.Equal)
}

// namedIn lists the ids that the rules of a file overwrite, or are children of.
func namedIn(text []byte) (ids []int) {
	for _, element := range elements.FindAllSubmatch(comments.ReplaceAll(text, nil), -1) {
		named := bytes.Join(parents.FindAll(element[2], -1), []byte(" "))
		if id := idOf.Find(element[1]); overwrites.Match(element[1]) {
			named = slices.Concat(named, id)
		}
		for _, number := range numbers.FindAll(named, -1) {
			id, _ := strconv.Atoi(string(number)) // six digits at the most
			ids = append(ids, id)
		}
	}
	return ids
}
