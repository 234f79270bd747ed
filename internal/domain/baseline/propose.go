package baseline

import (
	"cmp"
	"net/netip"
	"slices"
	"strings"
)

// Proposal is what could be declared, by what is usual.
type Proposal struct {
	Networks []Network
	Jobs     []Job
}

// Network is a private network that is usual for some identities.
type Network struct {
	Prefix           netip.Prefix
	People, Machines int
	Days             int // the most on which one of them came from there
}

// Job is a machine that usually reads many secrets, and only from private networks.
type Job struct {
	Name, Entity string
	Networks     []netip.Prefix
	Mounts       []string // the first part of the paths that it reads: secret/
	ReadOnly     bool
	Days, Most   int // on which it was active, and secrets at a time
}

// Propose goes by what is usual, so that nothing is proposed that came with an alarm.
func (b *Baselines) Propose() (p Proposal) {
	for _, v := range b.Find("") {
		job := Job{Name: v.Name, Days: v.Days, ReadOnly: true}
		var isEntity, public bool
		job.Entity, isEntity = strings.CutPrefix(v.Subject, "entity:")
		for _, item := range v.Items {
			prefix, _ := netip.ParsePrefix(item.Name)
			mount, _, _ := strings.Cut(item.Name, "/")
			switch {
			case item.State != Usual:
			case item.Class == classNames[ofSubnet]:
				public = true
			case item.Class == classNames[ofNetwork] && (prefix.Addr().IsPrivate() || sharedSpace.Contains(prefix.Addr())):
				p.addNetwork(prefix, v.Kind, item.Days)
				job.Networks = append(job.Networks, prefix)
			case item.Class == classNames[ofFolder] && !slices.Contains(job.Mounts, mount+"/"):
				job.Mounts = append(job.Mounts, mount+"/")
			case item.Class == classNames[ofActivity] && item.Name == ReadingSecrets.Name:
				job.Most = item.Most
			case item.Class == classNames[ofActivity]:
				job.ReadOnly = job.ReadOnly && (strings.HasPrefix(item.Name, "reads") || strings.HasPrefix(item.Name, "lists"))
			}
		}
		if isEntity && v.Kind == Machine && !public && len(job.Networks) > 0 && job.Most >= bulkReaderSecrets {
			slices.Sort(job.Mounts)
			p.Jobs = append(p.Jobs, job)
		}
	}
	slices.SortFunc(p.Networks, func(a, b Network) int { return a.Prefix.Addr().Compare(b.Prefix.Addr()) })
	slices.SortStableFunc(p.Jobs, func(a, b Job) int { return cmp.Compare(b.Most, a.Most) })
	return p
}

func (p *Proposal) addNetwork(prefix netip.Prefix, kind string, days int) {
	i := slices.IndexFunc(p.Networks, func(n Network) bool { return n.Prefix == prefix })
	if i < 0 {
		i, p.Networks = len(p.Networks), append(p.Networks, Network{Prefix: prefix})
	}
	n := &p.Networks[i]
	if n.Days = max(n.Days, days); kind == Machine {
		n.Machines++
	} else {
		n.People++
	}
}
