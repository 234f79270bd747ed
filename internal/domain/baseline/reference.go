package baseline

import (
	"cmp"
	"path"
	"strings"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/endpoint"
)

// Reference is one request beside the profiles that it is compared with. It is valid until the Baselines are next used.
type Reference struct {
	Origin   Origin
	Activity Feature // what the request does; zero for a login and for housekeeping
	Asset    Key     // the secret, role or key
	Folder   Feature
	Machine  bool // the identity is a program

	baselines                    *Baselines
	identity, role, method, site *entry
	record                       *alert.Record
	verb                         endpoint.Verb
	today                        day
}

// ReferenceFor finds the profiles of an authenticated request, and creates those that are missing. Reference.Learn must follow.
func (b *Baselines) ReferenceFor(cluster, subject string, record *alert.Record, request endpoint.Request, origin Origin) Reference {
	r := Reference{Origin: origin, baselines: b, record: record, verb: request.Verb, today: dayOf(record.Time)}
	if request.Verb != endpoint.Other && request.Verb != endpoint.Login {
		r.Activity = ActivityOf(request.Verb, request.Kind)
		r.Asset = keyOf(ofAsset, request.Asset)
		r.Folder = featureOf(ofFolder, request.Folder)
	}

	r.site = b.touch(cluster, theSite)
	r.site.wake(r.today, r.today)
	r.identity = b.touch(cluster, subject)
	r.identity.lastRequest = max(r.identity.lastRequest, record.Time.Unix())
	if r.identity.wake(r.today, r.site.First) {
		r.closeLastDay()
	}
	r.identity.describe(record, record.Actor())
	r.role = b.touch(cluster, r.identity.Role)
	r.method = b.touch(cluster, r.identity.Method)
	r.identity.Role = r.role.subject // one copy of the text for all members
	r.identity.Method = r.method.subject

	isUndescribedNewcomer := r.identity.Kind == "" && !r.identity.established()
	r.Machine = r.identity.machine() || (isUndescribedNewcomer && r.role.machine())
	r.role.wake(r.today, r.site.First)
	r.method.wake(r.today, r.site.First)
	return r
}

// HasOwnHistory reports whether the identity was active on two days before this one, and its first days are not held.
func (r *Reference) HasOwnHistory() bool { return r.identity.hasHistory(r.today) }

// RoleHasHistory reports the same for the identity's present role: its auth mount with its policies.
func (r *Reference) RoleHasHistory() bool { return r.role.hasHistory(r.today) }

// HasHistory reports whether the identity or its role can tell what is new.
func (r *Reference) HasHistory() bool { return r.HasOwnHistory() || r.RoleHasHistory() }

// SiteHasHistory reports whether the cluster was active on two days before this one.
func (r *Reference) SiteHasHistory() bool { return r.site.established() }

// IsPastFirstWeek reports whether the cluster's first week, in which everything is believed, is over.
func (r *Reference) IsPastFirstWeek() bool { return r.site.pastFirstWeek(r.today) }

// IsNewcomer reports whether the identity has no history, although the site had one when it first came.
func (r *Reference) IsNewcomer() bool {
	return !r.HasOwnHistory() && r.identity.First > r.site.First+firstDays
}

// IsFirstDay reports whether the identity was not seen before today.
func (r *Reference) IsFirstDay() bool { return r.identity.First == r.today }

// IsUsual reports whether a feature is usual for the identity: see profile.settled. The role covers a newcomer, and a person.
func (r *Reference) IsUsual(feature Key) bool {
	if r.identity.usual(feature, r.today) {
		return true
	}
	roleCovers := !r.Machine || !r.HasOwnHistory()
	return roleCovers && r.role.usual(feature, r.today)
}

// IsUsualForIdentity is IsUsual without the role.
func (r *Reference) IsUsualForIdentity(feature Key) bool { return r.identity.usual(feature, r.today) }

// IsInScope reports whether the request's folder is one in which the identity works. A person's role covers the folders
// that its members use on several days.
func (r *Reference) IsInScope() bool {
	switch {
	case r.isOwnFolder():
		return true
	case r.Machine:
		return r.IsUsual(r.Folder.Key)
	}
	return r.role.usual(r.Folder.Key, r.today) && r.role.often(r.Folder.Key)
}

// isOwnFolder reports whether the identity usually works in the request's folder, or in the one above it.
func (r *Reference) isOwnFolder() bool {
	if r.IsUsualForIdentity(r.Folder.Key) {
		return true
	}
	parent := path.Dir(strings.TrimSuffix(r.Folder.Name, "/"))
	isMount := !strings.Contains(parent, "/")
	return !isMount && r.IsUsualForIdentity(keyOf(ofFolder, parent+"/"))
}

// UsualPeak returns the largest usual amount of an activity. A person gets at least half of the role's.
func (r *Reference) UsualPeak(activity Feature) int {
	if !r.HasOwnHistory() {
		return max(r.OwnPeak(activity), r.role.most(activity.Key, r.today))
	}
	if r.Machine {
		return r.OwnPeak(activity)
	}
	return max(r.OwnPeak(activity), r.role.most(activity.Key, r.today)/2)
}

// UsualSessionReads returns the most secrets that one session usually reads. The instances of a service together read
// more than that. Release 0.2.0 counted only their sum, which stands in until a session's peak is learned.
func (r *Reference) UsualSessionReads() int {
	return cmp.Or(r.UsualPeak(readingInSession), r.UsualPeak(ReadingSecrets))
}

// OwnPeak is UsualPeak without the role.
func (r *Reference) OwnPeak(activity Feature) int { return r.identity.most(activity.Key, r.today) }

// ManyReaders is the count at which FolderReaders stops.
const ManyReaders = together

// FolderReaders returns how many identities use the request's folder, not counting bulk readers such as a backup. In the
// first week it returns ManyReaders, because too little is known.
func (r *Reference) FolderReaders() int {
	if !r.IsPastFirstWeek() {
		return ManyReaders
	}
	m := r.site.find(r.Folder.Key)
	switch {
	case m == nil && r.site.usual(r.Folder.Key, r.today): // the site has more folders than it can keep
		return ManyReaders
	case m == nil:
		return 0
	case m.Users == 0: // 0.2.0 did not count them
		return ManyReaders
	}
	return int(m.Users)
}

// Administers reports whether the identity usually reads Vault's settings or writes policies.
func (r *Reference) Administers() bool {
	return r.IsUsual(readingSettings.Key) || r.IsUsual(WritingPolicies.Key)
}

// IsUnusedAdminPolicy reports whether administrators use a policy, and the identity does not.
func (r *Reference) IsUnusedAdminPolicy(policy string) bool {
	return r.site.usual(adminPolicyKey(policy), r.today) && !r.IsUsual(policyUse(policy).Key)
}

// WasPolicyJustWritten reports whether a session without findings has written a policy today or yesterday.
func (r *Reference) WasPolicyJustWritten(policy string) bool {
	m := r.site.find(writtenPolicyKey(policy))
	return m != nil && m.Last+1 >= r.today
}

// ObservedFor returns for how long the cluster has been observed, in whole days.
func (r *Reference) ObservedFor() time.Duration {
	return r.today.time().Sub(r.site.First.time())
}

// Covers reports, without changing anything, whether the site has a history or the identity's last request was routine.
func (b *Baselines) Covers(cluster, subject string) bool {
	site := b.entries[entryKey{cluster, theSite}]
	identity := b.entries[entryKey{cluster, subject}]
	return (site != nil && site.established()) || (identity != nil && identity.Routine)
}
