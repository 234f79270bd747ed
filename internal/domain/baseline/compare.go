package baseline

import (
	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/endpoint"
)

// Traits are what a request shows of those things that a View lists: where it came from, with which client, and in which folder it
// read or wrote a secret. They have Class and Name only.
func (v View) Traits(record *alert.Record, declaredNetwork string) []Item {
	origin := sourceOf(record, declaredNetwork).origin()
	all := []Feature{origin.Place(), origin.Client}
	if v.Kind == Machine {
		all = append(all, origin.Address)
	}
	request := endpoint.Of(record)
	if activity := ActivityOf(request.Verb, request.Kind); activity == ReadingSecrets || activity == WritingSecrets {
		all = append(all, featureOf(ofFolder, request.Folder))
	}
	var traits []Item
	for _, n := range all {
		if n.Key != 0 {
			traits = append(traits, Item{Class: classNames[n.Key.class()], Name: clip(n.Name)})
		}
	}
	return traits
}

// MostSecrets is how many secrets the identity usually reads at a time, at most; 0: it reads none, or nothing is learned yet.
func (v View) MostSecrets() int {
	for _, item := range v.Items {
		if item.Class == classNames[ofActivity] && item.Name == ReadingSecrets.Name {
			return item.Most
		}
	}
	return 0
}

// Of shows the baseline of one identity.
func (b *Baselines) Of(cluster, subject string) (v View, ok bool) {
	e := b.entries[entryKey{cluster, subject}]
	if e == nil || !e.isIdentity() {
		return v, false
	}
	return e.view(), true
}
