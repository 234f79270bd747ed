package manager

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"custom-vault/internal/platform/smallfile"
)

// record lists what was installed last, below the manager's home, in the form of sha256sum(1). Only root can write it.
const record = "queue/custom-vault/ruleset.sha256"

// Placed is what Install has done in a manager's home. Paths begin there.
type Placed struct {
	Base    RuleBase
	Written []string // new, or other than before
	Beside  []string // new files that lie beside one that somebody has changed
	Aside   []string // files of before that Wazuh does not load any more, by their new names
	Article []string // files of the published article, which ours take the place of
}

// InstallRules puts our decoders and rules into the home of a manager. What is wanted is as in WriteRules.
//
// It writes over no file that somebody has changed since the last time: the new one lies beside it, and its name ends
// in .new. Wazuh loads only files whose names end in .xml.
func InstallRules(home string, wanted int, wantedVariant Variant) (Placed, error) {
	base, variant, declared, err := chosenFor(home, wanted, wantedVariant)
	if err != nil {
		return Placed{}, err
	}
	files, err := base.Files(variant, declared)
	if err != nil {
		return Placed{}, err
	}
	was, err := readRecord(home)
	if err != nil {
		return Placed{}, err
	}
	placed := Placed{Base: base}
	now := make(map[string]string)
	for _, file := range files {
		name := filepath.Join("etc", file.Name)
		now[name] = sum(file.Text)
		if err := placed.place(home, name, file.Text, was[name]); err != nil {
			return placed, fmt.Errorf("install the rules: %w", err)
		}
	}
	if err := placed.retire(home, was, now); err != nil {
		return placed, fmt.Errorf("take away rules of an earlier release: %w", err)
	}
	for _, name := range []string{filepath.Join("etc", decoderDir, articleDecoder), filepath.Join("etc", ruleDir, articleFile)} {
		if _, err := os.Lstat(filepath.Join(home, name)); err == nil {
			placed.Article = append(placed.Article, name)
		}
	}
	return placed, writeRecord(home, now)
}

// place writes one file, or lays it beside the one that is there. was is the sum of what was installed there last; it
// is empty where nobody knows it.
func (p *Placed) place(home, name string, text []byte, was string) error {
	path := filepath.Join(home, name)
	there, err := os.ReadFile(path)
	switch {
	case errors.Is(err, fs.ErrNotExist), err == nil && sum(there) == was && was != sum(text):
		p.Written = append(p.Written, name)
		return errors.Join(write(home, path, text), forget(path+".new"))
	case err != nil:
		return err
	case sum(there) == sum(text):
		return forget(path + ".new")
	case was == "" || len(RuleIDs(there)) > 0 && !slices.ContainsFunc(RuleIDs(there), p.Base.Has):
		// A file of before there was a record, or one whose rules have ids that the others have left.
		p.Written = append(p.Written, name)
		return errors.Join(p.putAside(home, name, there), write(home, path, text))
	case was == sum(text):
		return nil // somebody has changed the file of this very release, and knows it
	}
	p.Beside = append(p.Beside, name+".new")
	return write(home, path+".new", text)
}

// retire takes away what an earlier release has installed and this one does not: Wazuh would go on loading it.
func (p *Placed) retire(home string, was, now map[string]string) error {
	names := []string{filepath.Join("etc", ruleDir, declaredFile)} // needed only where the manager has the list of jobs
	for name := range was {
		names = append(names, name)
	}
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		path := filepath.Join(home, name)
		there, err := os.ReadFile(path)
		if _, needed := now[name]; needed || errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err == nil && sum(there) == was[name] {
			p.Written = append(p.Written, name)
			err = os.Remove(path)
		} else if err == nil {
			err = p.putAside(home, name, there)
		}
		if err = errors.Join(err, forget(path+".new")); err != nil {
			return err
		}
	}
	return nil
}

// putAside gives a file a name that Wazuh does not load, and that no other such file has.
func (p *Placed) putAside(home, name string, text []byte) error {
	aside := name + ".old-" + sum(text)[:8]
	p.Aside = append(p.Aside, aside)
	return os.Rename(filepath.Join(home, name), filepath.Join(home, aside))
}

func sum(text []byte) string { return fmt.Sprintf("%x", sha256.Sum256(text)) }

// forget removes a file that may not be there.
func forget(path string) error {
	if err := os.Remove(path); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// write replaces a file in one step, so that a manager that starts meanwhile reads it whole. Like the folder etc it
// belongs to Wazuh's user, who changes such files for the API.
func write(home, path string, text []byte) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o770); err != nil {
		return err
	}
	etc, err := os.Open(filepath.Join(home, "etc"))
	if err != nil {
		return err
	}
	defer etc.Close()
	return smallfile.ReplaceBy(path, func(fresh *os.File) error {
		_, err := fresh.Write(text)
		return errors.Join(err, fresh.Chmod(0o660), smallfile.Give(fresh, etc))
	})
}

// readRecord returns the sum of each file that was installed last; of a manager without a record none.
func readRecord(home string) (map[string]string, error) {
	text, err := os.ReadFile(filepath.Join(home, record))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("read which rules were installed: %w", err)
	}
	sums := make(map[string]string)
	for line := range strings.Lines(string(text)) {
		if sum, name, ok := strings.Cut(strings.TrimSpace(line), "  "); ok && filepath.IsLocal(name) {
			sums[name] = sum
		}
	}
	return sums, nil
}

func writeRecord(home string, sums map[string]string) error {
	var lines []string
	for name, sum := range sums {
		lines = append(lines, sum+"  "+name+"\n")
	}
	slices.Sort(lines)
	path := filepath.Join(home, record)
	err := os.MkdirAll(filepath.Dir(path), 0o750)
	if err == nil {
		err = smallfile.Replace(path, []byte(strings.Join(lines, "")))
	}
	if err != nil {
		return fmt.Errorf("write which rules were installed: %w", err)
	}
	return nil
}

// String says what an administrator has to know of it.
func (p Placed) String() string {
	var text strings.Builder
	if p.Base != PublishedBase {
		fmt.Fprintf(&text, "on this manager the rules of custom-vault have the ids %s: 100617, for example, is %d\n", p.Base, int(p.Base)+17)
	}
	for _, name := range p.Beside {
		fmt.Fprintf(&text, "%s was changed on this machine, and stays. The new file is %s: compare the two, and rename the new one to use it\n", strings.TrimSuffix(name, ".new"), name)
	}
	for _, name := range p.Aside {
		fmt.Fprintf(&text, "%s is a file of before, which Wazuh does not load any more. If you had changed it, take your changes over\n", name)
	}
	for _, name := range p.Article {
		fmt.Fprintf(&text, "remove %s: it comes from Wazuh's article about Vault. Wazuh loads it first, and then ignores the files of custom-vault as duplicates\n", name)
	}
	if len(p.Written) > 0 {
		text.WriteString("decoders and rules are new: Wazuh loads them when the manager is restarted\n")
	}
	return text.String()
}
