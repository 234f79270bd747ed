package watch

import (
	"os"
	"path/filepath"
	"sync"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/wazuh/manager"
)

// checkRulesEvery is how often the manager's rules are read again: somebody may install others while the daemon runs.
const checkRulesEvery = time.Minute

// InstalledRules knows which ids our rules have on the manager, and who else has one of them.
type InstalledRules struct {
	mu      sync.Mutex
	checked time.Time
	found   manager.InstalledRules
}

// Refresh reads the manager's rules, unless that was done lately.
func (r *InstalledRules) Refresh(cfg config.Config, now time.Time) (clashes []string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.checked.IsZero() || now.Sub(r.checked) >= checkRulesEvery {
		r.checked = now
		if found, err := manager.RulesAt(cfg.Wazuh.Home); err == nil || found.There {
			r.found = found // else what was known before is still the best guess
		}
	}
	return Clashes(r.found)
}

// Report adds the rules of others that have an id of ours.
func (r *InstalledRules) Report(to *catalog.Report, cfg config.Config) {
	if clashes := r.Refresh(cfg, to.Now); len(clashes) > 0 {
		to.Add(catalog.RuleIDsTaken, "", "other rules have the same ids as rules of custom-vault (%d); %s", len(clashes), clashes[0])
	}
}

// Meaning is the id in docs/detections.md of a rule of this manager.
func (r *InstalledRules) Meaning(rule string) string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.found.Base.Meaning(rule)
}

// Tuned reports whether the operator has changed a frequency rule, or made exceptions to it.
func (r *InstalledRules) Tuned(rule string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.found.Tuned(rule)
}

// DeclaredJobs is the list of declared jobs for Wazuh, and the names of those that Wazuh cannot know.
func DeclaredJobs(cfg config.Config) (list string, unknown []string) {
	jobs := make([]manager.Job, len(cfg.Declared.Jobs))
	for i, job := range cfg.Declared.Jobs {
		jobs[i] = manager.Job{Name: job.Name, Entity: string(job.Entity)}
	}
	return manager.JobListOf(jobs)
}

// CheckJobList warns where the manager has another list of declared jobs than the configuration.
func CheckJobList(cfg config.Config, warn func(string)) {
	conf, err := os.ReadFile(filepath.Join(cfg.Wazuh.Home, "etc", "ossec.conf"))
	if err != nil || !manager.DeclaresJobList(conf) {
		return // which is as good
	}
	path := filepath.Join(cfg.Wazuh.Home, manager.JobList)
	there, err := os.ReadFile(path)
	if list, _ := DeclaredJobs(cfg); err != nil || string(there) != list {
		warn(path + " is not what declared.jobs says: write it again with enrich ruleset list, then restart the manager")
	}
}

// Clashes says who else has ids of ours. Where our rules are not installed nobody is in their way.
func Clashes(found manager.InstalledRules) (clashes []string) {
	if !found.There {
		return nil
	}
	for _, clash := range found.Clashes {
		clashes = append(clashes, clash.String())
	}
	return clashes
}
