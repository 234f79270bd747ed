// Package declared is what operators have told of their installation: networks, jobs, people, times. Rules and guards
// ask it about an alert. It is pure. What an attacker can choose, such as the name of a token, must never make him
// somebody that operators have named.
package declared

import (
	"cmp"
	"net/netip"
	"regexp"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/domain/lineage"
)

// Declared is the section of the configuration.
type Declared struct {
	Networks      []Network   `yaml:"networks" doc:"Known networks, from which users and machines access Vault. Rules then detect requests from elsewhere."`
	Balancers     []Addresses `yaml:"balancers" doc:"Load balancers and proxies in front of Vault, such as 10.0.0.5 or 10.0.0.0/29. Their X-Forwarded-For header is trusted if Vault audits it."`
	Jobs          []Job       `yaml:"jobs" doc:"Allowlisted machines that read or change a lot, such as a backup, Terraform or External Secrets. Matching requests are normal."`
	Protected     []Who       `yaml:"protected" doc:"Users and machines that are exempt from responses, such as a break-glass account: login names, roles, ids or names of entities, or accessors."`
	Responders    []Who       `yaml:"responders" doc:"Users whose job is to revoke tokens and disable accounts, written the same way."`
	Ceremonies    []Ceremony  `yaml:"ceremonies" doc:"Planned work with unseal keys or root tokens."`
	HoneyPaths    []Path      `yaml:"honey_paths" doc:"Decoys: secrets that no workload uses. A client that reads one is probably an attacker."`
	CriticalPaths []Path      `yaml:"critical_paths" doc:"Secrets that are worth a page when an identity reads one for the first time."`
	Policies      string      `yaml:"policies" doc:"Folder with the policies that were reviewed, such as a checkout of your repository: NAME.hcl for each, those of a namespace in folders of its name. Rules can then tell a policy that is written with another text. It takes clusters[].audit_devices."`
	Zone          Zone        `yaml:"zone" doc:"Time zone of the hours and days that conditions of rules name, such as Europe/Berlin; UTC if it is empty."`
	Windows       []Window    `yaml:"windows" doc:"Maintenance windows. Events are still sent, but no response is carried out."`

	Directory identity.Directory `yaml:"-"` // see With
}

// Network is addresses that belong together.
type Network struct {
	Name  string      `yaml:"name" doc:"Name of the network, as rules and jobs know it." required:"true"`
	CIDRs []Addresses `yaml:"cidrs" doc:"Its addresses, such as 10.20.0.0/16 or 10.20.0.5." required:"true"`
}

// Ceremony is planned work with unseal keys or root tokens.
type Ceremony struct {
	From     time.Time `yaml:"from" doc:"When it begins, such as 2026-12-24T09:00:00+01:00." required:"true"`
	Until    time.Time `yaml:"until" doc:"When it ends." required:"true"`
	Who      []Who     `yaml:"who" doc:"Who takes part, written as in protected."`
	Networks []string  `yaml:"networks" doc:"Networks from which they work. Requests with unseal keys or a new root token can be known by nothing else. Empty: these may come from any declared network. Name an older root token in who, by its accessor."`
	Why      string    `yaml:"why" doc:"A free-text note."`
}

// Known is what the declarations say of one alert's actor.
type Known struct {
	Job       string `expr:"job" doc:"Name of the allowlisted job that the request matches: entity or role, network, path and hours. Empty if none does."`
	Strayed   bool   `expr:"strayed" doc:"The actor belongs to an allowlisted job, but the request matches none."`
	Elsewhere bool   `json:",omitempty" expr:"elsewhere" doc:"The actor belongs to an allowlisted job, and comes from no known network that overlaps a network of one of its jobs."`
	Ceremony  bool   `expr:"ceremony" doc:"The request is part of an allowlisted ceremony."`
	Responder bool   `expr:"responder" doc:"The actor is an allowlisted responder."`
	Protected bool   `expr:"protected" doc:"The actor, or the creator of its token, is in declared.protected, and so exempt from responses."`
	Unnamed   bool   `json:",omitempty" expr:"unnamed" doc:"declared.protected lists names, and Vault has not said yet which name the actor's entity has."`
	Misnamed  string `json:",omitempty" expr:"misnamed" doc:"A name in declared.protected that matches no identity and resembles a name of the actor; empty if there is none."`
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

// IsDecoy reports whether HoneyPaths has a secret, which is named as Vault's CLI does.
func (d *Declared) IsDecoy(secret string) bool {
	return haveSecret(d.HoneyPaths, alert.CleanPath(secret))
}

// IsCritical reports whether a request is about a secret in CriticalPaths.
func (d *Declared) IsCritical(record *alert.Record) bool {
	if len(d.CriticalPaths) == 0 {
		return false
	}
	path, _ := record.UsedPath()
	return haveSecret(d.CriticalPaths, alert.CleanPath(path))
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

// LineageNetworks is how the credential graph tells which addresses belong together. As in SiteOf, a declared host is no network.
func (d *Declared) LineageNetworks() lineage.Networks {
	if len(d.Networks) == 0 {
		return lineage.Networks{}
	}
	return lineage.Networks{Name: func(address netip.Addr) string {
		return cmp.Or(d.networkOf(address, false), d.networkOf(address, true))
	}}
}

// networkOf is the network with the longest prefix that holds the address, with or without prefixes of single hosts.
func (d *Declared) networkOf(address netip.Addr, hosts bool) string {
	name, longest := "", -1
	for _, network := range d.Networks {
		for _, addresses := range network.CIDRs {
			if prefix := netip.Prefix(addresses); prefix.Contains(address) && prefix.Bits() > longest && (hosts || !prefix.IsSingleIP()) {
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
		Responder: d.among(d.Responders, who),
		Protected: d.Protects(who),
	}
	for _, ceremony := range d.Ceremonies {
		known.Ceremony = known.Ceremony || ceremony.at(record.Time) && d.includes(ceremony, who, d.attends(record, ceremony))
	}
	near := false
	for _, job := range d.Jobs {
		if !d.belongsTo(job, who) {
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
	if known.Protected = known.Protected || d.protectsMaker(maker); !known.Protected {
		known.Unnamed, known.Misnamed = d.unnamed(who), string(d.misnamed(who))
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
		if slices.ContainsFunc(network.CIDRs, func(a Addresses) bool { return d.overlap(names, netip.Prefix(a)) }) {
			all = append(all, network.Name)
		}
	}
	return all
}

func (d *Declared) overlap(names []string, prefix netip.Prefix) bool {
	return slices.ContainsFunc(d.Networks, func(n Network) bool {
		return slices.Contains(names, n.Name) && slices.ContainsFunc(n.CIDRs, func(a Addresses) bool { return prefix.Overlaps(netip.Prefix(a)) })
	})
}

func (c Ceremony) at(moment time.Time) bool { return !moment.Before(c.From) && moment.Before(c.Until) }

// includes goes by the network only for whom nothing else tells: requests with unseal keys, and root tokens. Colleagues
// at the same office take no part.
func (d *Declared) includes(c Ceremony, who identity.Identity, fromItsNetwork bool) bool {
	named := who.Entity != nil && who.Entity.ID != "" && len(c.Who) > 0
	return len(c.Who)+len(c.Networks) == 0 || !named && fromItsNetwork || d.among(c.Who, who)
}
