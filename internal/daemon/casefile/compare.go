package casefile

import (
	"slices"

	"custom-vault/internal/domain/baseline"
)

// Comparison is an incident against what is usual for its actor today.
type Comparison struct {
	Days         int      `json:"days"`          // on which the actor was active
	Secrets      int      `json:"secrets"`       // read here
	UsualSecrets int      `json:"usual_secrets"` // the most at a time
	Traits       []Traits `json:"traits"`
}

// Traits are the networks, addresses, clients or folders of an incident, beside the usual ones.
type Traits struct {
	Class   string   `json:"class"`
	Unusual []string `json:"unusual"` // seen here, and not usual
	Known   []string `json:"known"`   // seen here, and usual
	Usual   []string `json:"usual"`   // the most frequent first
}

// maxTraits bounds each list.
const maxTraits = 100

// compare is pure.
func compare(n *Incident, requests []request, usual baseline.View) *Comparison {
	c := &Comparison{Days: usual.Days, Secrets: n.Requests.Secrets, UsualSecrets: usual.MostSecrets(), Traits: []Traits{}}
	classes := make(map[string]*Traits)
	for _, class := range []string{"network", "address", "client", "folder"} {
		c.Traits = append(c.Traits, Traits{Class: class, Unusual: []string{}, Known: []string{}, Usual: []string{}})
	}
	for i := range c.Traits {
		classes[c.Traits[i].Class] = &c.Traits[i]
	}
	classes["subnet"] = classes["network"]
	add := func(list *[]string, name string) {
		if len(*list) < maxTraits && !slices.Contains(*list, name) {
			*list = append(*list, name)
		}
	}
	isUsual := make(map[baseline.Item]bool)
	for _, item := range usual.Items {
		if t := classes[item.Class]; t != nil && item.State == baseline.Usual {
			isUsual[baseline.Item{Class: item.Class, Name: item.Name}] = true
			add(&t.Usual, item.Name)
		}
	}
	for i := range requests {
		in := &requests[i].in
		for _, item := range usual.Traits(in.Alert.Record, in.Place.Network) {
			if t := classes[item.Class]; isUsual[item] {
				add(&t.Known, item.Name)
			} else {
				add(&t.Unusual, item.Name)
			}
		}
	}
	c.Traits = slices.DeleteFunc(c.Traits, func(t Traits) bool { return len(t.Unusual)+len(t.Known) == 0 })
	return c
}
