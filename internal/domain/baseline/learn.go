package baseline

import (
	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/endpoint"
)

// bulkReaderSecrets is the usual peak from which an identity counts as a bulk reader, such as a backup.
const bulkReaderSecrets = 40

// Observation is what a request teaches besides its own features.
type Observation struct {
	Amount       int    // of the request's activity, by the identity, since it was last idle
	SessionReads int    // secrets that the request's session has read
	TokenMoved   bool   // the token has changed its network
	Policy       string // that the request writes
	Crawling     bool   // a program reads what it has listed
	Routine      bool
	// Suspicious requests teach the role, the auth method and the site nothing, and what they teach the identity is held.
	// In the first week they count as any other: a false positive would leave a nightly job without a baseline.
	Suspicious bool
}

// Learn adds the request to the profiles.
func (r *Reference) Learn(o Observation) {
	trusted := !o.Suspicious || !r.IsPastFirstWeek()
	r.identity.Routine = o.Routine
	r.learnOrigin(o, trusted)
	if r.Activity.Key != 0 && r.record.Outcome() != alert.Denied {
		r.learnActivity(o, trusted)
	}
	if !trusted {
		r.identity.hold(r.today)
		r.role.holdLike(&r.identity.profile, r.today)
		r.method.holdLike(&r.identity.profile, r.today)
	}
	r.baselines.account(r.site, r.method, r.role, r.identity)
}

func (r *Reference) learnOrigin(o Observation, trusted bool) {
	features := make([]Feature, 0, 6)
	features = append(features, r.Origin.Network, r.Origin.Subnet, r.Origin.Client, Feature{Key: hourKeys[r.record.Time.UTC().Hour()]})
	if o.TokenMoved {
		features = append(features, movingTokens)
	}
	if r.Machine && r.Origin.IsPublic() {
		features = append(features, usingInternet)
	}
	for _, feature := range features {
		if feature.Key == 0 {
			continue
		}
		isFirstUse := r.identity.note(feature.Key, feature.Name, r.today)
		if trusted {
			r.role.note(feature.Key, feature.Name, r.today)
			r.method.noteUser(feature, isFirstUse, r.today)
		}
	}
	if r.Machine && r.Origin.Address.Key != 0 {
		r.identity.note(r.Origin.Address.Key, r.Origin.Address.Name, r.today)
	}
	if trusted {
		r.learnSiteOrigin()
	}
}

// learnSiteOrigin leaves out the subnets of hosted runners, which would fill the site's profile.
func (r *Reference) learnSiteOrigin() {
	r.site.note(r.Origin.Client.Key, "", r.today)
	place := r.Origin.Place().Key
	isRunner := r.Machine && r.Origin.IsPublic() && len(r.method.marksOf(ofSubnet)) > fixedEgress
	if place != 0 && !isRunner {
		r.site.note(place, "", r.today)
	}
}

func (r *Reference) learnActivity(o Observation, trusted bool) {
	isNewFolder := r.learnInto(&r.identity.profile, o)
	if r.verb == endpoint.Mint { // trusted or not: a new signing role would otherwise page for each of its users
		r.site.noteUser(Feature{Key: r.Folder.Key}, isNewFolder, r.today)
	}
	if !trusted {
		return
	}
	r.learnInto(&r.role.profile, o)
	r.learnPolicies(o.Policy)
	if r.putsFolderToUse(o) {
		r.site.noteUser(Feature{Key: r.Folder.Key}, isNewFolder, r.today)
	}
}

// learnInto reports whether the folder is new to the profile.
func (r *Reference) learnInto(p *profile, o Observation) (isNewFolder bool) {
	p.note(r.Activity.Key, r.Activity.Name, r.today)
	if o.Amount > 0 {
		p.raise(r.Activity.Key, o.Amount, r.today)
	}
	reads := r.Activity.Key == ReadingSecrets.Key
	if reads {
		p.note(r.Asset, "", r.today)
		p.raise(readingInSession.Key, o.SessionReads, r.today)
	}
	if reads || r.Activity.Key == WritingSecrets.Key || r.verb == endpoint.Mint {
		return p.note(r.Folder.Key, r.Folder.Name, r.today)
	}
	return false
}

// putsFolderToUse reports whether the request shows that its folder is needed for work. A backup does not, and neither do the
// first reads of an unused folder, which would otherwise hide the reads that follow.
func (r *Reference) putsFolderToUse(o Observation) bool {
	if r.Activity.Key != ReadingSecrets.Key {
		return r.Activity.Key == WritingSecrets.Key
	}
	if o.Crawling || r.UsualPeak(ReadingSecrets) >= bulkReaderSecrets {
		return false
	}
	return r.FolderReaders() > 0 || r.IsUsualForIdentity(r.Folder.Key)
}

// learnPolicies marks the policies of administrators, who uses them, and which policy the request writes.
func (r *Reference) learnPolicies(written string) {
	if written != "" {
		r.site.note(writtenPolicyKey(written), "", r.today)
	}
	changesSettings := r.verb == endpoint.Grant || r.verb == endpoint.Configure || r.verb == endpoint.Hide
	for _, policy := range r.record.Auth.GrantingPolicies {
		key := adminPolicyKey(policy)
		if changesSettings {
			r.site.note(key, "", r.today)
		}
		if r.site.find(key) != nil {
			use := policyUse(policy)
			r.identity.note(use.Key, use.Name, r.today)
			r.role.note(use.Key, use.Name, r.today)
		}
	}
}

// noteUser marks a feature, and counts the identities that have come to it.
func (p *profile) noteUser(feature Feature, isNewUser bool, today day) {
	isNewMark := p.note(feature.Key, feature.Name, today)
	if !isNewUser && !isNewMark {
		return
	}
	if m := p.find(feature.Key); m != nil && m.Users < together {
		m.Users++
	}
}

// holdLike holds what an identity has taught its peers before its session became suspicious.
func (p *profile) holdLike(identity *profile, today day) {
	for i := range p.Marks {
		m := &p.Marks[i]
		if m.Last != today || m.Users >= together || p.settled(m.probation, today) {
			continue
		}
		if own := identity.find(m.Key); own != nil && own.Held {
			m.Held = true
		}
	}
	for i := range p.Peaks {
		if p.Peaks[i].First == today {
			p.Peaks[i].Held = true
		}
	}
}
