package replay

import (
	"bufio"
	"bytes"
	"fmt"
	"os"
	"regexp"

	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/smallfile"
)

// JSONHead is what each report and each file of decisions begins with.
var JSONHead = regexp.MustCompile(`^\{\s*"v":`)

// MayReplace lets an output take the place of no file but one that begins alike. Whoever forgets its name before a pattern of files
// names the first of their logs.
func MayReplace(flag, path string, head *regexp.Regexp) error {
	there, err := os.Stat(path)
	if err != nil || !there.Mode().IsRegular() || there.Size() == 0 {
		return nil
	}
	file, err := os.Open(path)
	if err != nil {
		return fmt.Errorf("%s: %w", flag, err)
	}
	defer file.Close()
	if !head.MatchReader(bufio.NewReader(file)) {
		return fmt.Errorf("%s %s would take the place of a file that is no report: name another one, or remove it", flag, path)
	}
	return nil
}

// MaySave is MayReplace for Save, which makes a new file in any case.
func MaySave(report string) error {
	if there, err := os.Stat(report); err == nil && !there.Mode().IsRegular() {
		return fmt.Errorf("--report %s is no file", report)
	}
	return MayReplace("--report", report, JSONHead)
}

// Save writes the report into a file, as JSON; an empty path is none.
func (r Report) Save(path string) error {
	if path == "" {
		return nil
	}
	var text bytes.Buffer
	if err := display.WriteJSON(&text, r); err != nil {
		return err
	}
	return smallfile.Replace(path, text.Bytes())
}
