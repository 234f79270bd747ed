package manager

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	snippets "custom-vault/ossec-snippets"
)

// RuleFile is one of our files, as it is on a manager. Its name is below etc/ there.
type RuleFile struct {
	Name string
	Text []byte
}

// Variant is what an operator chooses of our rules, besides their ids. An empty part stays as the manager has it.
type Variant struct {
	Levels  Levels
	Profile Profile
}

// Files are our decoders and rules with the ids and the variant that they have on a manager. The rules for declared jobs are
// among them where the manager has their list.
func (b RuleBase) Files(v Variant, declared bool) ([]RuleFile, error) {
	var files []RuleFile
	for _, from := range []string{decoderDir, ruleDir, declaredDir} {
		to := from
		if from == declaredDir {
			if !declared {
				continue
			}
			to = ruleDir
		}
		entries, err := fs.ReadDir(snippets.Files, from)
		if err != nil {
			return nil, err
		}
		for _, entry := range entries {
			text, err := snippets.Files.ReadFile(from + "/" + entry.Name())
			if err != nil {
				return nil, err
			}
			files = append(files, RuleFile{Name: to + "/" + entry.Name(), Text: b.move(v.Profile.set(v.Levels.set(text)))})
		}
	}
	return files, nil
}

// Write writes our files below a folder, for whoever installs them: decoders/ and rules/.
func (b RuleBase) Write(dir string, v Variant, declared bool) error {
	files, err := b.Files(v, declared)
	for _, file := range files {
		to := filepath.Join(dir, file.Name)
		if err = errors.Join(err, os.MkdirAll(filepath.Dir(to), 0o755)); err == nil {
			err = os.WriteFile(to, file.Text, 0o644)
		}
	}
	if err != nil {
		return fmt.Errorf("write the rules: %w", err)
	}
	return nil
}
