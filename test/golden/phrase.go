package golden

import (
	"os"
	"path/filepath"
)

// phraseFolder is relative to the root of the module.
const phraseFolder = "lab/testbed/phrase/testdata"

// CheckPhrases compares constants of the product, by name, with the golden files from which the lab reads them. With
// -update it writes these files.
func CheckPhrases(t T, phrases map[string]string) {
	t.Helper()
	for name, text := range phrases {
		path := filepath.Join(moduleRoot(), phraseFolder, name+".golden")
		if *update {
			if err := os.WriteFile(path, []byte(text+"\n"), 0o644); err != nil {
				t.Errorf("%v", err)
			}
		}
		if saved, err := os.ReadFile(path); string(saved) != text+"\n" {
			t.Errorf("phrase %s is %q, and the lab has %q (%v); if intended, run with -update", name, text, saved, err)
		}
	}
}

func moduleRoot() string {
	dir := filepath.Dir(wording.path)
	for dir != filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
			break
		}
		dir = filepath.Dir(dir)
	}
	return dir
}
