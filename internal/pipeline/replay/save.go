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

// reportHead is what each report begins with.
var reportHead = regexp.MustCompile(`^\{\s*"v":`)

// MaySave lets a report take the place of nothing but another report. Whoever forgets its name before a pattern of
// files names the first of them.
func MaySave(report string) error {
	there, err := os.Stat(report)
	if report == "" || err != nil {
		return nil
	}
	if !there.Mode().IsRegular() {
		return fmt.Errorf("--report %s is no file", report)
	}
	file, err := os.Open(report)
	if err != nil {
		return fmt.Errorf("--report: %w", err)
	}
	defer func() { _ = file.Close() }() // it was only read
	if there.Size() > 0 && !reportHead.MatchReader(bufio.NewReader(file)) {
		return fmt.Errorf("--report %s would take the place of a file that is no report: name another one, or remove it", report)
	}
	return nil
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
