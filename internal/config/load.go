package config

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"custom-vault/internal/platform/smallfile"
	"custom-vault/internal/platform/strictyaml"
)

// maxFile is the largest configuration that is read, in bytes.
const maxFile = 1 << 20

// Load reads, checks and completes a configuration file. Errors name the file, and where they can the line, with a
// caret below the place.
func Load(path string) (Config, error) {
	file, err := Open(path)
	if err != nil {
		return Config{}, err
	}
	cfg, err := file.Check(nil)
	if err != nil {
		return Config{}, err
	}
	return cfg, nil
}

// File is a configuration file that was read, and not understood yet.
type File struct {
	Name    string
	Text    []byte
	Changed time.Time // zero: not known
}

// Open reads a configuration file.
func Open(path string) (File, error) {
	text, err := readChecked(path)
	if err != nil {
		return File{}, err
	}
	file := File{Name: path, Text: text}
	if info, err := os.Stat(path); err == nil {
		file.Changed = info.ModTime()
	}
	return file, nil
}

// FromStdin reads a configuration file that stands on stdin.
func FromStdin(stdin io.Reader) (File, error) {
	text, err := io.ReadAll(io.LimitReader(stdin, maxFile))
	if err != nil {
		return File{}, fmt.Errorf("read stdin: %w", err)
	}
	return File{Name: "stdin", Text: bytes.TrimPrefix(text, []byte("\ufeff"))}, nil
}

// Check tells all that is wrong with a file at once, each mistake with its place, what look finds outside of the file
// included. look may be nil. Beside an error there is the configuration as far as it could be read.
func (f File) Check(inspect func(Config) []Problem) (Config, error) {
	cfg, err := parse(f.Text, inspect)
	sum := sha256.Sum256(f.Text)
	cfg.Changed, cfg.Sum = f.Changed, hex.EncodeToString(sum[:])
	if err != nil {
		return cfg, fmt.Errorf("the configuration is wrong:\n%w", strictyaml.In(f.Name, err))
	}
	return cfg, nil
}

// readChecked refuses a file that somebody other than root and the user of this process could have written: whoever
// writes it arms the seal.
func readChecked(path string) ([]byte, error) { return ReadGuarded("configuration", path) }

// ReadGuarded reads a file that decides what is done. It refuses one that somebody other than root and the user of this
// process could have written.
func ReadGuarded(what, path string) ([]byte, error) {
	return smallfile.Read(path, smallfile.Want{What: what, Most: maxFile, Guard: smallfile.Protected})
}

// parse reads a configuration from YAML: unknown and doubled keys, wrong types and values out of bounds are errors, all
// told at once, and so is what look finds. An empty document is the default.
func parse(text []byte, inspect func(Config) []Problem) (Config, error) {
	cfg := Default()
	document, err := strictyaml.ReadExtra(text, &cfg, extraKeys(), "yaml")
	if document == nil { // it is no YAML
		return cfg, err
	}
	if cfg.Wazuh.Is5() && cfg.Wazuh.Home == Default().Wazuh.Home {
		cfg.Wazuh.Home = Wazuh5Home
	}
	if !cfg.Wazuh.HasHook() {
		cfg.Wazuh.Journal = filepath.Join(cfg.Store.Dir, "journal")
		if cfg.Log.File == Default().Log.File {
			cfg.Log.File = ""
		}
	}
	reported := make(map[string]bool)
	for _, p := range cfg.problemsBeside(document.Unread) {
		document.Fail(p.Path, p.Text)
		reported[p.Path] = true
	}
	if inspect != nil {
		for _, p := range inspect(cfg) {
			if !reported[p.Path] { // a path that is wrong leads to no file
				document.Fail(p.Path, p.Text)
			}
		}
	}
	return cfg, document.Err()
}

// Problem is a value that is wrong for a reason that its type cannot express.
type Problem struct {
	Path string // YAML path, such as $.clusters[0].name
	Text string
}

func (p Problem) Error() string { return strings.TrimPrefix(p.Path, "$.") + ": " + p.Text }
