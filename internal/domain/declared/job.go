package declared

import (
	"slices"
	"strings"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/identity"
)

// Job is what a machine does as a matter of course.
type Job struct {
	Name     string   `yaml:"name" doc:"Name of the job, as events show it." required:"true"`
	Entity   Who      `yaml:"entity" doc:"Who does it: a login name, or the id or name of an entity."`
	Role     Who      `yaml:"role" doc:"Or the role by which it logs in, best with the mount: approle/backup. Tokens that it creates belong to the job."`
	Networks []string `yaml:"networks" doc:"Names of the networks that it comes from; empty: any."`
	Paths    []Path   `yaml:"paths" doc:"What it uses; empty: anything. As in policies a + stands for one part of a path, and a * at the end for all that follows. A KV secret may be named without data/."`
	ReadOnly bool     `yaml:"read_only" doc:"The job only reads and lists. A write or a deletion by its identity does not match."`
	Hours    Hours    `yaml:"hours" doc:"When it runs, such as 02:00-04:30; empty: always."`
	Zone     Zone     `yaml:"zone" doc:"Time zone of hours, such as Europe/Berlin; UTC if it is empty."`
}

func (d *Declared) belongsTo(j Job, who identity.Identity) bool {
	return d.Directory.Fits(j.Entity, who) || j.Role != "" && d.Directory.FitsRole(j.Role, who)
}

// housekeeping is what the client of any job asks beside its work. Terraform's provider creates a child token first.
var housekeeping = []Path{"auth/token/lookup-self", "auth/token/renew-self", "auth/token/revoke-self", "auth/token/create", "sys/internal/ui/mounts*"}

func (j Job) fits(record *alert.Record) bool {
	path, unclean := record.UsedPath()
	if unclean || !j.Hours.hold(record.Time.In(j.Zone.location())) { // no honest job goes around a policy
		return false
	}
	path = alert.CleanPath(path)
	if record.Login() || slices.ContainsFunc(housekeeping, func(p Path) bool { return p.has(path) }) {
		return true
	}
	writes := slices.Contains([]string{"create", "update", "patch", "delete"}, record.Operation)
	has := func(p Path) bool {
		if record.Namespace != "" {
			p = Path(strings.TrimPrefix(string(p), record.Namespace))
		}
		return p.has(path) || p.hasSecret(record, path, writes)
	}
	return (!j.ReadOnly || !writes) && (len(j.Paths) == 0 || slices.ContainsFunc(j.Paths, has))
}

// hasSecret compares a request to a KV engine of version 2. A path without an endpoint, as the CLI and enrich incident
// show write it, has the secret at every endpoint. A path with data/ also has reads of the secret's metadata.
func (p Path) hasSecret(record *alert.Record, path string, writes bool) bool {
	inMount, ok := strings.CutPrefix(path, record.MountPoint)
	endpoint, secret, _ := strings.Cut(inMount, "/")
	if !ok || record.MountType != "kv" || !slices.Contains(endpoints, endpoint) {
		return false
	}
	if named, _, _ := strings.Cut(strings.TrimPrefix(string(p), record.MountPoint), "/"); !slices.Contains(endpoints, named) && p.has(record.MountPoint+secret) {
		return true
	}
	return !writes && endpoint == "metadata" && p.has(record.MountPoint+"data/"+secret)
}
