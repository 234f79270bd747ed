package notify

import (
	"cmp"
	"net/netip"
	"slices"
)

// observable is something that an analyst searches other logs for.
type observable struct {
	what  observed
	value string
	field string // of the event; empty: it is from the incident's view
}

type observed int

const (
	aUser observed = iota
	anAddress
	aResource
)

// maxAddresses is how many addresses of an incident a message names.
const maxAddresses = 5

// observables are the user, the addresses and the resource that an event and its incident name.
func (n Notice) observables() (all []observable) {
	t := n.main()
	if i := slices.IndexFunc(n.Items, Item.isAlert); i >= 0 {
		t = n.Items[i]
	}
	add := func(what observed, value, field string) {
		if _, err := netip.ParseAddr(value); value == "" || what == anAddress && err != nil {
			return
		}
		if !slices.ContainsFunc(all, func(o observable) bool { return o.what == what && o.value == value }) {
			all = append(all, observable{what, value, field})
		}
	}
	if t.Actor != nil {
		add(aUser, t.Actor.Name, "actor.name")
	}
	if r := t.Request; r != nil {
		add(anAddress, cmp.Or(r.ClientAddress, r.RemoteAddress), map[bool]string{true: "request.remote_address", false: "request.client_address"}[r.ClientAddress == ""])
		add(aResource, r.Path, "request.path")
	}
	if n.View == nil {
		return all
	}
	add(aUser, n.View.Actor.Name, "")
	addresses := addressesOf(n.View)
	for _, address := range addresses[:min(len(addresses), maxAddresses)] {
		add(anAddress, address, "")
	}
	return all
}
