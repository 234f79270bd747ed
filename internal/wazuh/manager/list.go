package manager

import (
	"fmt"
	"regexp"
	"strings"
)

// JobList is the CDB list of declared jobs, below the manager's home.
const JobList = "etc/lists/vault-declared-jobs"

// listed finds the list among those that a manager loads.
var listed = regexp.MustCompile(`(?i)<list>\s*` + regexp.QuoteMeta(JobList) + `(?:\.cdb)?\s*</list>`)

// DeclaresJobList reports whether a manager's ossec.conf has the list of declared jobs.
func DeclaresJobList(ossecConf []byte) bool { return listed.Match(comments.ReplaceAll(ossecConf, nil)) }

// entityID is what Vault writes into each record of an entity.
var entityID = regexp.MustCompile(`^[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}$`)

// Job is a declared job, and who does it.
type Job struct{ Name, Entity string }

// JobListOf writes the list. Wazuh can only compare the ids of entities; the names of the other jobs are returned.
func JobListOf(jobs []Job) (text string, unknown []string) {
	var out strings.Builder
	for _, job := range jobs {
		if !entityID.MatchString(job.Entity) {
			unknown = append(unknown, job.Name)
			continue
		}
		fmt.Fprintf(&out, "%s:%s\n", job.Entity, job.Name)
	}
	return out.String(), unknown
}
