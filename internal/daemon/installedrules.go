package daemon

import (
	"os"
	"path/filepath"
	"sync"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/wazuh/manager"
)

// checkRulesEvery is how often the manager's rules are read again: somebody may install others while the daemon runs.
const checkRulesEvery = time.Minute

// installedRules knows which ids our rules have on the manager, and who else has one of them.
type installedRules struct {
	mu      sync.Mutex
	checked time.Time
	found   manager.InstalledRules
}

// refresh reads the manager's rules, unless that was done lately.
func (r *installedRules) refresh(cfg config.Config, now time.Time) (clashes []string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.checked.IsZero() || now.Sub(r.checked) >= checkRulesEvery {
		r.checked = now
		if found, err := manager.RulesAt(cfg.Wazuh.Home); err == nil || found.There {
			r.found = found // else what was known before is still the best guess
		}
	}
	return clashesOf(r.found)
}

// meaning is the id in docs/detections.md of a rule of this manager.
func (r *installedRules) meaning(rule string) string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.found.Base.Meaning(rule)
}

func (r *installedRules) tuned(rule string) bool {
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

// checkList warns where the manager has another list of declared jobs than the configuration.
func checkList(cfg config.Config, warn func(string)) {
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

// clashesOf says who else has ids of ours. Where our rules are not installed nobody is in their way.
func clashesOf(found manager.InstalledRules) (clashes []string) {
	if !found.There {
		return nil
	}
	for _, clash := range found.Clashes {
		clashes = append(clashes, clash.String())
	}
	return clashes
}
