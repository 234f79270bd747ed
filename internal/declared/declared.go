// Package declared is what operators have told of their installation: networks, jobs, people, times. Rules and guards
// ask it about an alert. It is pure, and may import the standard library and the packages alert and identity. What an
// attacker can choose, such as the name of a token, must never make him somebody that operators have named.
package declared

import (
	"net/netip"
	"regexp"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/alert"
	"custom-vault/internal/identity"
)

// Declared is the section of the configuration.
type Declared struct {
	Networks   []Network   `yaml:"networks" doc:"Networks from which people and machines use Vault. Rules then notice requests from elsewhere."`
	Balancers  []Addresses `yaml:"balancers" doc:"Load balancers and proxies before Vault, such as 10.0.0.5 or 10.0.0.0/29. Their header X-Forwarded-For is believed, where Vault audits it."`
	Jobs       []Job       `yaml:"jobs" doc:"Machines that read or change much, such as a backup, Terraform or External Secrets. What fits the declaration is normal."`
	Protected  []Who       `yaml:"protected" doc:"People and machines that custom-vault must not stop, such as the account for emergencies: ids or names of entities, or accessors."`
	Responders []Who       `yaml:"responders" doc:"People whose work it is to revoke tokens and disable accounts, written in the same way."`
	Ceremonies []Ceremony  `yaml:"ceremonies" doc:"Planned work with unseal keys or root tokens."`
	HoneyPaths []Path      `yaml:"honey_paths" doc:"Secrets that nobody needs for work. Whoever reads one is probably an attacker."`
	Policies   string      `yaml:"policies" doc:"Folder with the policies that were reviewed, such as a checkout of your repository: NAME.hcl for each, those of a namespace in folders of its name. Rules can then tell a policy that is written with another text. It takes clusters[].audit_devices."`
	Zone       Zone        `yaml:"zone" doc:"Time zone of the hours and days that conditions of rules name, such as Europe/Berlin; UTC if it is empty."`
	Windows    []Window    `yaml:"windows" doc:"Times of maintenance. Events come as ever, and nobody is stopped and nothing is sealed."`
}

// Network is addresses that belong together.
type Network struct {
	Name  string         `yaml:"name" doc:"Name of the network, as rules and jobs know it." required:"true"`
	CIDRs []netip.Prefix `yaml:"cidrs" doc:"Its addresses, such as 10.20.0.0/16." required:"true"`
}

// Job is what a machine does as a matter of course.
type Job struct {
	Name     string   `yaml:"name" doc:"Name of the job, as events show it." required:"true"`
	Entity   string   `yaml:"entity" doc:"Id or name of the entity that does it."`
	Role     string   `yaml:"role" doc:"Or the role by which it logs in, with the mount: approle/backup."`
	Networks []string `yaml:"networks" doc:"Names of the networks that it comes from; empty: any."`
	Paths    []Path   `yaml:"paths" doc:"What it uses; empty: anything. As in policies a + stands for one part of a path, and a * at the end for all that follows."`
	ReadOnly bool     `yaml:"read_only" doc:"The job only reads and lists. A write or a deletion with its identity does not fit."`
	Hours    Hours    `yaml:"hours" doc:"When it runs, such as 02:00-04:30; empty: always."`
	Zone     Zone     `yaml:"zone" doc:"Time zone of hours, such as Europe/Berlin; UTC if it is empty."`
}

// Ceremony is planned work with unseal keys or root tokens.
type Ceremony struct {
	From     time.Time `yaml:"from" doc:"When it begins, such as 2026-12-24T09:00:00+01:00." required:"true"`
	Until    time.Time `yaml:"until" doc:"When it ends." required:"true"`
	Who      []Who     `yaml:"who" doc:"Who takes part: ids or names of entities, or accessors."`
	Networks []string  `yaml:"networks" doc:"Networks from which they work. Requests with unseal keys or a new root token can be known by nothing else. Empty: these may come from any declared network. Name an older root token in who, by its accessor."`
	Why      string    `yaml:"why" doc:"For people who look it up."`
}

// Who is the id or the name of an entity, or an accessor. All of these Vault keeps unique; login names it does not.
type Who string

// The forms in which Vault makes them. The id of a namespace may follow.
var (
	entityID = regexp.MustCompile(`^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}(\.\w+)?$`)
	accessor = regexp.MustCompile(`^[0-9A-Za-z]{24}(\.\w+)?$`)
)

// IsEntityID reports whether it has the form of an entity's id, which each audit record shows.
func (w Who) IsEntityID() bool { return entityID.MatchString(string(w)) }

// IsAccessor reports whether it has the form of an accessor.
func (w Who) IsAccessor() bool { return accessor.MatchString(string(w)) }

// Known is what the declarations say of one alert's actor.
type Known struct {
	Job       string `expr:"job" doc:"Name of the declared job that the request fits: entity or role, network, path and hours. Empty if it fits none."`
	Strayed   bool   `expr:"strayed" doc:"The actor belongs to a declared job, and the request fits no declared job."`
	Elsewhere bool   `json:",omitempty" expr:"elsewhere" doc:"The actor belongs to a declared job, and comes from no declared network that overlaps a network of one of its jobs."`
	Ceremony  bool   `expr:"ceremony" doc:"The request is part of a declared ceremony."`
	Responder bool   `expr:"responder" doc:"The actor is a declared responder."`
	Protected bool   `expr:"protected" doc:"The actor is in declared.protected, or the maker of its token is there by id or accessor: custom-vault must not stop it."`
	Unnamed   bool   `json:",omitempty" expr:"unnamed" doc:"declared.protected lists names, and Vault has not said yet which name the actor's entity has."`
}

// Place is what they say of where a request came from and went to, whoever it was.
type Place struct {
	Network string // empty: none
	Outside bool   // networks are declared, and the address is in none of them
	Honey   bool
	Zone    Zone `json:",omitzero"` // of whoever reads a clock there
}

// PlaceOf looks at a record's address and path.
func (d *Declared) PlaceOf(record *alert.Record) Place {
	if record == nil {
		return Place{Zone: d.Zone}
	}
	path, _ := record.UsedPath()
	place := Place{Zone: d.Zone, Honey: haveSecret(d.HoneyPaths, alert.CleanPath(path))}
	if address, err := netip.ParseAddr(record.From()); err == nil {
		place.Network = d.networkOf(address.Unmap(), true)
		place.Outside = place.Network == "" && len(d.Networks) > 0 && !address.IsLoopback()
	}
	return place
}

// SiteOf is the network by which uses of a token are told apart. A single address that is declared, such as the host of
// a job, is no other place than the network around it.
func (d *Declared) SiteOf(record *alert.Record) string {
	if record == nil || len(d.Networks) == 0 {
		return ""
	}
	address, err := netip.ParseAddr(record.From())
	if err != nil {
		return ""
	}
	if name := d.networkOf(address.Unmap(), false); name != "" {
		return name
	}
	return d.networkOf(address.Unmap(), true)
}

// networkOf is the network with the longest prefix that holds the address, with or without prefixes of single hosts.
func (d *Declared) networkOf(address netip.Addr, hosts bool) string {
	name, longest := "", -1
	for _, network := range d.Networks {
		for _, prefix := range network.CIDRs {
			if prefix.Contains(address) && prefix.Bits() > longest && (hosts || !prefix.IsSingleIP()) {
				name, longest = network.Name, prefix.Bits()
			}
		}
	}
	return name
}

// Of looks at who did what when.
func (d *Declared) Of(who identity.Identity, record *alert.Record) Known {
	if record == nil {
		return Known{}
	}
	known := Known{
		Responder: slices.ContainsFunc(d.Responders, func(w Who) bool { return w.Is(who) }),
		Protected: d.Protects(who),
	}
	for _, ceremony := range d.Ceremonies {
		known.Ceremony = known.Ceremony || ceremony.at(record.Time) && ceremony.includes(who, d.attends(record, ceremony))
	}
	near := false
	for _, job := range d.Jobs {
		if !job.does(who) {
			continue
		}
		if (len(job.Networks) == 0 || d.comesFrom(record, job.Networks)) && job.fits(record) {
			known.Job, known.Strayed = job.Name, false
			break
		}
		known.Strayed = true
		near = near || len(job.Networks) == 0 || record.From() == "" || d.comesFrom(record, d.overlapping(job.Networks))
	}
	known.Elsewhere = known.Strayed && !near
	return known
}

// attends reports whether a request came from where a ceremony takes place. One that names no network has the requests
// with unseal keys and new root tokens that do not come from outside: no name could tie these to it. An older root
// token can be named by its accessor.
func (d *Declared) attends(record *alert.Record, c Ceremony) bool {
	if len(c.Networks) > 0 {
		return d.comesFrom(record, c.Networks)
	}
	made := record.Auth.IssueTime
	newRoot := slices.Contains(record.Auth.Policies, "root") && (made.IsZero() || !made.Before(c.From))
	return (keyPaths.MatchString(record.Path) || newRoot) && !d.PlaceOf(record).Outside
}

// keyPaths are where unseal keys and recovery keys are used: the paths of rows B3 and B4 in docs/detections.md.
var keyPaths = regexp.MustCompile(`^sys/(namespaces/.+/)?(generate-root(-token)?|generate-recovery-token|` +
	`replication/dr/secondary/generate-operation-token|rekey(-recovery-key)?|rotate/(root|recovery))(/|$)`)

// keyWork begins the lines of the server's log about work with unseal keys.
var keyWork = []string{"root generation ", "rekey ", "security barrier rekeyed", "rotation initialized", "root key rotated"}

// OfAlert is Of with what no audit record says. maker is the subject that made the actor's token, or empty. A line of
// the server's log names nobody, so only its time ties it to a ceremony.
func (d *Declared) OfAlert(a *alert.Alert, who identity.Identity, maker string) Known {
	known := d.Of(who, a.Record)
	if _, id, _ := strings.Cut(maker, ":"); id != "" && slices.Contains(d.Protected, Who(id)) {
		known.Protected = true
	}
	if n := who.Entity; !known.Protected && n != nil && n.Name == "" && !n.Confirmed && !n.Gone && who.MayImprove() {
		known.Unnamed = slices.ContainsFunc(d.Protected, func(w Who) bool { return !w.IsEntityID() })
	}
	if line := a.Operational; line != nil && slices.ContainsFunc(keyWork, func(words string) bool { return strings.HasPrefix(line.Message, words) }) {
		known.Ceremony = slices.ContainsFunc(d.Ceremonies, func(c Ceremony) bool { return c.at(a.Timestamp) })
	}
	return known
}

// comesFrom reports whether a request came from one of the named networks, even if a narrower one has its address, too.
func (d *Declared) comesFrom(record *alert.Record, names []string) bool {
	address, err := netip.ParseAddr(record.From())
	address = address.Unmap()
	return err == nil && d.overlap(names, netip.PrefixFrom(address, address.BitLen()))
}

// overlapping names the networks that share an address with one of the named ones.
func (d *Declared) overlapping(names []string) (all []string) {
	for _, network := range d.Networks {
		if slices.ContainsFunc(network.CIDRs, func(p netip.Prefix) bool { return d.overlap(names, p) }) {
			all = append(all, network.Name)
		}
	}
	return all
}

func (d *Declared) overlap(names []string, prefix netip.Prefix) bool {
	return slices.ContainsFunc(d.Networks, func(n Network) bool {
		return slices.Contains(names, n.Name) && slices.ContainsFunc(n.CIDRs, prefix.Overlaps)
	})
}

// Protects reports whether somebody must not be stopped, whatever he does.
func (d *Declared) Protects(who identity.Identity) bool {
	return slices.ContainsFunc(d.Protected, func(w Who) bool { return w.Is(who) })
}

// Is reports whether it names somebody.
func (w Who) Is(who identity.Identity) bool {
	if w == "" {
		return false
	}
	return string(w) == who.Accessor || who.Entity != nil && (string(w) == who.Entity.ID || string(w) == who.Entity.Name)
}

func (j Job) does(who identity.Identity) bool {
	return Who(j.Entity).Is(who) || j.Role != "" && j.Role == roleOf(who)
}

// roleOf is the role by which a token was made. The metadata of a child token its maker has chosen, so only that of a
// login counts, and only Vault says which it was.
func roleOf(who identity.Identity) string {
	rest, ok := strings.CutPrefix(who.Token.Path, "auth/")
	if !ok || strings.HasPrefix(rest, "token/") || who.Confidence != identity.Confirmed {
		return ""
	}
	mount, _, _ := strings.Cut(rest, "/login")
	for _, key := range []string{"role_name", "role"} {
		if role := who.Token.Metadata[key]; role != "" {
			return mount + "/" + role
		}
	}
	return ""
}

// housekeeping is what the client of any job asks beside its work.
var housekeeping = []Path{"auth/token/lookup-self", "auth/token/renew-self", "auth/token/revoke-self", "sys/internal/ui/mounts*"}

func (j Job) fits(record *alert.Record) bool {
	path, unclean := record.UsedPath()
	if unclean || !j.Hours.hold(record.Time.In(j.Zone.location())) { // no honest job goes around a policy
		return false
	}
	path = alert.CleanPath(path)
	writes := slices.Contains([]string{"create", "update", "patch", "delete"}, record.Operation)
	has := func(p Path) bool { return p.has(path) || !writes && p.has(dataOf(record, path)) }
	if record.Login() || slices.ContainsFunc(housekeeping, has) {
		return true
	}
	return (!j.ReadOnly || !writes) && (len(j.Paths) == 0 || slices.ContainsFunc(j.Paths, has))
}

// dataOf is the path of the secrets whose metadata a request asks for. Any other path stays as it is.
func dataOf(record *alert.Record, path string) string {
	if rest, ok := strings.CutPrefix(path, record.MountPoint+"metadata/"); ok && record.MountType == "kv" {
		return record.MountPoint + "data/" + rest
	}
	return path
}

func (c Ceremony) at(moment time.Time) bool { return !moment.Before(c.From) && moment.Before(c.Until) }

// includes goes by the network only for whom nothing else tells: requests with unseal keys, and root tokens. Colleagues
// at the same office take no part.
func (c Ceremony) includes(who identity.Identity, fromItsNetwork bool) bool {
	named := who.Entity != nil && who.Entity.ID != "" && len(c.Who) > 0
	return len(c.Who)+len(c.Networks) == 0 || !named && fromItsNetwork || slices.ContainsFunc(c.Who, func(w Who) bool { return w.Is(who) })
}
