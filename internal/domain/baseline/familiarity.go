package baseline

// Familiarity is how well a network or a client is known, and so how much it says at this site.
type Familiarity uint8

// Only Novel is a sign by itself.
const (
	Unknown  Familiarity = iota // the log does not show it, or there is no history to compare it with
	Familiar                    // the identity has used it
	Shared                      // the identity's peers use it, or are moving to it
	Roaming                     // it is new, but the identity meets new ones all the time
	Novel
)

const (
	// together is how many identities of an auth method make a network or a client a shared one.
	together = 3
	// movingMachines is the same for machines that come to a new private network: the first one has been reported.
	movingMachines = 2
	// fixedEgress is how many public subnets the machines of an auth method can have, and still be known by them.
	fixedEgress = 3
)

// Place returns the familiarity of the request's network.
func (r *Reference) Place() Familiarity {
	place := r.Origin.Place().Key
	switch {
	case place == 0:
		return Unknown
	case r.isEstablishedAt(place):
		return Familiar
	case r.isSharedWithPeers(place):
		return Shared
	case !r.HasHistory():
		return Unknown
	case r.isRoaming():
		return Roaming
	}
	return Novel
}

// Client returns the familiarity of the request's client.
func (r *Reference) Client() Familiarity {
	client := r.Origin.Client.Key
	switch {
	case r.isEstablishedAt(client):
		return Familiar
	case r.isSharedWithPeers(client):
		return Shared
	case !r.HasHistory():
		return Unknown
	case r.nearestHistory().expectsNew(ofClient, r.today) && r.Machine:
		return Roaming
	}
	return Novel
}

// IsFirstUseOfClient reports whether the identity has not used the request's client before today.
func (r *Reference) IsFirstUseOfClient() bool {
	m := r.identity.find(r.Origin.Client.Key)
	return r.Origin.HasClient() && (m == nil || m.First == r.today)
}

// IsClientNewToSite reports whether no identity usually uses the request's client.
func (r *Reference) IsClientNewToSite() bool { return r.isNewToSite(r.Origin.Client.Key) }

// IsPlaceNewToSite reports whether no identity usually comes from the request's network.
func (r *Reference) IsPlaceNewToSite() bool { return r.isNewToSite(r.Origin.Place().Key) }

// isNewToSite needs a usual client as a proof that the site's origins were counted: 0.2.0 did not count them.
func (r *Reference) isNewToSite(feature Key) bool {
	return feature != 0 && !r.site.usual(feature, r.today) && r.site.usuals(ofClient, r.today) > 0
}

// TokensUsuallyMove reports whether tokens of the identity or of its peers change networks, as behind several gateways,
// or when people switch on a VPN.
func (r *Reference) TokensUsuallyMove() bool {
	if !r.Machine && r.method.usual(movingTokens.Key, r.today) {
		return true
	}
	return r.IsUsual(movingTokens.Key) || r.isSharedChange(movingTokens.Key)
}

// IsAtUsualOrigin reports whether the identity usually works from this network with this client.
func (r *Reference) IsAtUsualOrigin() bool {
	if !r.IsUsualForIdentity(r.Origin.Client.Key) {
		return false
	}
	network := r.Origin.Network.Key
	isRoamingMachine := r.Machine && r.Origin.IsPublic() && r.peersRoam()
	return r.IsUsualForIdentity(network) || r.isSharedChange(network) || isRoamingMachine
}

// isEstablishedAt reports whether a feature is usual, or came before yesterday and has not been held since.
func (r *Reference) isEstablishedAt(feature Key) bool {
	if r.IsUsualForIdentity(feature) {
		return true
	}
	m := r.identity.find(feature)
	return m != nil && m.First+1 < r.today && !m.Held
}

// isSharedWithPeers goes by the auth method. It takes several people to share a feature, because each has a home of their own.
func (r *Reference) isSharedWithPeers(feature Key) bool {
	m := r.method.find(feature)
	switch {
	case m == nil:
		return false
	case !r.method.settled(m.probation, r.today):
		return r.isSharedChange(feature)
	case !r.Machine:
		return m.Users >= together
	case feature.class() == ofClient: // each program has its own
		return !r.HasOwnHistory()
	}
	return true
}

// isSharedChange reports whether several identities of the auth method, this one included, have lately come to a feature.
func (r *Reference) isSharedChange(feature Key) bool {
	m := r.method.find(feature)
	if m == nil || m.Held || r.method.settled(m.probation, r.today) {
		return false
	}
	users := int(m.Users)
	if r.identity.find(feature) == nil {
		users++
	}
	if r.Machine && feature.class() == ofNetwork && !r.Origin.IsPublic() {
		return users >= movingMachines
	}
	return users >= together
}

// isRoaming reports whether a new place is to be expected.
func (r *Reference) isRoaming() bool {
	history := r.nearestHistory()
	if !r.Origin.IsPublic() {
		return history.usuals(ofSubnet, r.today) == 0 && history.expectsNew(ofNetwork, r.today)
	}
	if r.Machine && r.peersRoam() {
		return true
	}
	return history.usual(r.Origin.Network.Key, r.today) || history.expectsNew(ofSubnet, r.today)
}

// peersRoam reports whether the machines of the auth method come from many public subnets, as hosted CI runners do, or
// have begun to.
func (r *Reference) peersRoam() bool {
	return r.method.usuals(ofSubnet, r.today) > fixedEgress || r.isSharedChange(usingInternet.Key)
}

func (r *Reference) nearestHistory() *entry {
	if r.HasOwnHistory() {
		return r.identity
	}
	return r.role
}
