package baseline

import (
	"cmp"
	"slices"
	"strings"
	"time"
)

// What people ask of the baselines.

// View is the baseline of an identity, as of its last active day. Its JSON form is a contract.
type View struct {
	Cluster string    `json:"cluster"`
	Subject string    `json:"subject"`
	Name    string    `json:"name"`
	Kind    string    `json:"kind"` // person or machine, as it is judged
	Role    string    `json:"role"` // the auth mount and the policies
	Since   time.Time `json:"since"`
	Last    time.Time `json:"last"`
	Days    int       `json:"days"`    // on which it was active
	Secrets int       `json:"secrets"` // that are usual
	Items   []Item    `json:"items"`
	Hours   [24]int   `json:"hours"` // on how many days it was active in each hour (UTC) that is usual
}

// Item is something that an identity was seen with.
type Item struct {
	Class string `json:"class"` // network, subnet, address, client, activity, folder
	Name  string `json:"name"`
	State string `json:"state"` // usual, pending or held
	Days  int    `json:"days"`
	Most  int    `json:"most,omitempty"` // of an activity: its usual peak
}

var classNames = map[class]string{
	ofNetwork: "network", ofSubnet: "subnet", ofAddress: "address", ofClient: "client", ofActivity: "activity", ofFolder: "folder",
}

// Usual is the state of an Item that is learned.
const Usual = "usual"

func (e *entry) isIdentity() bool { return e.Role != "" }

func (e *entry) view() View {
	v := View{
		Cluster: e.cluster, Subject: e.subject, Name: e.Name, Kind: Person, Role: strings.TrimPrefix(e.Role, aRole),
		Since: e.First.time(), Last: e.Last.time(), Days: int(e.Days), Secrets: e.usuals(ofAsset, e.Last), Items: []Item{},
	}
	if e.machine() {
		v.Kind = Machine
	}
	marks := slices.SortedFunc(slices.Values(e.Marks), func(a, b mark) int {
		return cmp.Or(cmp.Compare(a.Key.class(), b.Key.class()), cmp.Compare(b.Days, a.Days), cmp.Compare(a.Name, b.Name))
	})
	for _, m := range marks {
		item := Item{Class: classNames[m.Key.class()], Name: m.Name, State: "pending", Days: int(m.Days), Most: e.most(m.Key, e.Last)}
		if e.settled(m.probation, e.Last) {
			item.State = Usual
		} else if m.Held {
			item.State = "held"
		}
		if hour := slices.Index(hourKeys[:], m.Key); hour >= 0 && item.State == Usual {
			v.Hours[hour] = item.Days
		}
		if item.Class != "" {
			v.Items = append(v.Items, item)
		}
	}
	return v
}

// Find shows the identities that have a name, with or without the auth mount before it, or a subject, an entity id or an accessor.
// The empty name means all.
func (b *Baselines) Find(name string) (found []View) {
	var entries []*entry
	for _, e := range b.entries {
		_, id, _ := strings.Cut(e.subject, ":")
		mount := strings.TrimPrefix(e.Method, aMethod) + "-"
		if e.isIdentity() && (name == "" || name == e.subject || name == id || name == e.Name || name == strings.TrimPrefix(e.Name, mount)) {
			entries = append(entries, e)
		}
	}
	for _, e := range sorted(entries) {
		found = append(found, e.view())
	}
	return found
}

// Reset forgets what was learned of an identity, and returns its row. It is a newcomer again, which its role covers.
func (b *Baselines) Reset(cluster, subject string) []Row {
	return []Row{b.replace(cluster, subject, entry{V: rowVersion}).row()}
}

// Progress is how far the learning of a cluster is. Its JSON form is a contract.
type Progress struct {
	Cluster     string `json:"cluster"`
	Days        int    `json:"days"`  // with activity
	Ready       bool   `json:"ready"` // its first week is over
	Identities  int    `json:"identities"`
	Established int    `json:"established"` // that are judged by a baseline of their own
}

// Progress tells of each cluster that was heard from, by name.
func (b *Baselines) Progress() []Progress {
	var all []Progress
	for _, e := range b.entries {
		i := slices.IndexFunc(all, func(p Progress) bool { return p.Cluster == e.cluster })
		if i < 0 {
			i, all = len(all), append(all, Progress{Cluster: e.cluster})
		}
		switch p := &all[i]; {
		case e.subject == theSite:
			p.Days, p.Ready = int(e.Days), e.pastFirstWeek(e.Last)
		case e.isIdentity():
			if p.Identities++; e.established() {
				p.Established++
			}
		}
	}
	slices.SortFunc(all, func(a, b Progress) int { return cmp.Compare(a.Cluster, b.Cluster) })
	return all
}
