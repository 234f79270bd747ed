package probe

import (
	"bytes"
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/wazuh/manager"
)

// ruleset looks at the files of decoders and rules that Wazuh loads.
func (i *Installation) ruleset(context.Context) ([]catalog.Finding, error) {
	installed, err := i.manager.Rules, i.rulesErr
	decoders, found := i.readRules("decoders")
	rules, unread := i.readRules("rules")
	if found = append(found, unread...); err != nil && !installed.There {
		return found, err
	}
	if installed.There {
		if all := installed.Clashes; len(all) > 0 {
			with := make(catalog.With)
			if base, ok := installed.Free(); ok {
				with["free"] = strconv.Itoa(int(base))
			}
			found = append(found, fault(catalog.RuleIDsTaken, "", with, "other rules have the same ids as rules of custom-vault (%d); %s", len(all), all[0])...)
		}
	}
	return slices.Concat(found, i.ourFiles(installed, rules), judgeDecoders(decoders), judgeRules(rules, installed.Base)), nil
}

// ourFiles compare our files with those of this release.
func (i *Installation) ourFiles(installed manager.InstalledRules, rules []ruleFile) (found []catalog.Finding) {
	declared := i.ossec != nil && manager.DeclaresJobList(i.ossec.Text())
	files, err := installed.Base.Files(installed.Variant, declared)
	if err != nil {
		return nil
	}
	var missing []string
	for _, file := range files {
		path := i.home("etc", file.Name)
		found = append(found, copies(path, rules)...)
		text, err := os.ReadFile(path)
		switch {
		case errors.Is(err, fs.ErrNotExist):
			missing = append(missing, file.Name)
		case err != nil, string(text) == string(file.Text): // what cannot be read is a fault of its own
		case lacksRules(text, file.Text):
			found = append(found, fault(catalog.RulesIncomplete, path, catalog.With{"file": path}, "%s lacks rules of this release", path)...)
		case strings.HasPrefix(file.Name, "decoders") && !bytes.Contains(text, []byte(`"vault-audit"`)):
			found = append(found, fault(catalog.RulesIncomplete, path, catalog.With{"file": path}, "%s has no decoder for the audit log", path)...)
		default:
			if strings.HasPrefix(file.Name, "decoders") {
				found = append(found, fault(catalog.DecodersChanged, path, catalog.With{"file": path}, "%s is not the file of this release, and the audit log does not arrive", path)...)
			}
			found = append(found, changedRules(path, file.Text, rules)...)
			found = append(found, fault(catalog.RulesDiffer, path, catalog.With{"file": path}, "%s is not the file of this release", path)...)
		}
	}
	if len(missing) > 0 {
		found = append(found, fault(catalog.RulesMissing, "", nil, "%s lacks %d of %s with decoders and rules: %s", i.home("etc"), len(missing), display.Count(len(files), "file"), strings.Join(missing, ", "))...)
	}
	return found
}

// lacksRules reports whether a changed file has not all rules of the one of this release any more.
func lacksRules(text, ours []byte) bool {
	there := manager.RuleIDs(text)
	return slices.ContainsFunc(manager.RuleIDs(ours), func(id int) bool { return !slices.Contains(there, id) })
}

// installedFiles are the paths of our decoders and rules.
func (i *Installation) installedFiles() []string {
	rules, _ := filepath.Glob(i.home("etc", "rules", "vault_rules*.xml")) // then there are none
	return append(rules, i.home("etc", "decoders", ourDecoders))
}

// jobs compares Wazuh's list of declared jobs with the configuration.
func (i *Installation) jobs(context.Context) ([]catalog.Finding, error) {
	if i.ossec == nil || !manager.DeclaresJobList(i.ossec.Text()) {
		return nil, nil
	}
	jobs := make([]manager.Job, len(i.Config.Declared.Jobs))
	for at, job := range i.Config.Declared.Jobs {
		jobs[at] = manager.Job{Name: job.Name, Entity: string(job.Entity)}
	}
	want, _ := manager.JobListOf(jobs)
	path := i.home(manager.JobList)
	if text, err := os.ReadFile(path); err != nil || string(text) != want {
		return fault(catalog.JobsListOld, "", catalog.With{"file": path}, "%s is not what declared.jobs says", path), nil
	}
	return nil, nil
}
