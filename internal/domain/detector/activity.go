package detector

import (
	"slices"
	"time"

	"custom-vault/internal/domain/baseline"
)

const (
	// An activity ends after a pause, unless it has findings: a slow attacker gets a day.
	activityIdle  = time.Hour
	activityLasts = 24 * time.Hour
	// maxSeen bounds the names that one activity tells apart. Beyond it, every request counts as another one.
	maxSeen = 4096
)

// Activity counts what a session, or all sessions of an identity, have done lately. It is stored with encoding/gob, so its
// fields must keep their names. Counts are of different secrets, folders or paths, not of requests.
type Activity struct {
	Began, Last time.Time
	Seen        []uint64 // sorted keys, each with an action in its low bits

	Reads    Reads
	Changes  Changes
	Search   Search
	NewRoles int    // for dynamic credentials, that the identity does not use
	Rates    []Rate // of the activities that have no count above

	Abrupt       bool // the token was used at home shortly before it first came here
	Alternations int  // how often it was used at home between two requests from here

	Findings Findings

	// These are set only for the sum of an identity.
	LastRequest baseline.Key // a second audit device repeats each record
	Watched     bool         // one of its sessions has a finding that pages
}

// Reads counts the secrets that were read.
type Reads struct {
	Secrets, Folders int
	Unfamiliar       int // that the identity does not usually read
	OutOfScope       int // unfamiliar, and in a folder where it does not usually work
	Weight           int // of those out of scope, by how few identities use their folders
	Critical         int // in declared.critical_paths, and not usual for the identity itself
	NewlyGranted     int // out of scope, and allowed by a policy that an operator has just written
	Escalated        int // allowed by a right that the identity has just gained
	EscalatedBy      string
	ThisWeek         int // that it has added to the person's count of the week
	Pace             Pace
}

// Changes counts the secrets that were changed.
type Changes struct {
	Created, Overwritten int
	Deleted              int // and not written in this activity
	OutOfScope           int // overwritten or deleted in a folder where the identity does not usually work
	DeletedSettings      int
}

// Written counts new and overwritten secrets.
func (c Changes) Written() int { return c.Created + c.Overwritten }

// Search counts the signs that a client does not know its way.
type Search struct {
	Folders        int // that were listed
	Denied         int // paths
	DeniedSettings int
	Pace           Pace // of the lists
}

// Pace counts the requests that came faster than a person can click or type.
type Pace struct {
	Quick int
	Last  time.Time
}

func (p *Pace) add(now time.Time, quickWithin time.Duration) {
	if now.Sub(p.Last) < quickWithin {
		p.Quick++
	}
	p.Last = now
}

// Rate counts one kind of request within an hour.
type Rate struct {
	Activity baseline.Key
	Since    time.Time
	Count    int
}

// action is what was done to a secret, a folder or a policy.
type action uint64

const (
	read action = iota
	listed
	written
	deleted
	denied
	minted
	policyWritten

	actionMask = 0xf
)

func seenEntry(name baseline.Key, what action) uint64 { return uint64(name)&^actionMask | uint64(what) }

func (a *Activity) hasSeen(name baseline.Key, what action) bool {
	_, found := slices.BinarySearch(a.Seen, seenEntry(name, what))
	return found
}

// markSeen reports whether the activity has not done this before.
func (a *Activity) markSeen(name baseline.Key, what action) (isFirst bool) {
	entry := seenEntry(name, what)
	i, found := slices.BinarySearch(a.Seen, entry)
	if !found && len(a.Seen) < maxSeen {
		a.Seen = slices.Insert(a.Seen, i, entry)
	}
	return !found
}

func (a *Activity) addToRate(activity baseline.Key, amount int, now time.Time) {
	i := slices.IndexFunc(a.Rates, func(r Rate) bool { return r.Activity == activity })
	if i < 0 {
		i = len(a.Rates)
		a.Rates = append(a.Rates, Rate{Activity: activity})
	}
	if now.Sub(a.Rates[i].Since) > time.Hour {
		a.Rates[i] = Rate{Activity: activity, Since: now}
	}
	a.Rates[i].Count += amount
}

// Amount returns how much of an activity was done, in the unit in which the baseline keeps its peaks.
func (a *Activity) Amount(activity baseline.Feature) int {
	switch activity.Key {
	case baseline.ReadingSecrets.Key:
		return a.Reads.Secrets
	case baseline.ListingSecrets.Key:
		return a.Search.Folders
	case baseline.WritingSecrets.Key:
		return a.Changes.Overwritten
	case baseline.DeletingSecrets.Key:
		return a.Changes.Deleted
	}
	for _, rate := range a.Rates {
		if rate.Activity == activity.Key {
			return rate.Count
		}
	}
	return 0
}

func (a *Activity) isOver(now time.Time) bool {
	if now.Sub(a.Began).Abs() > activityLasts {
		return true
	}
	return now.Sub(a.Last) > activityIdle && len(a.Findings) == 0 && !a.Watched
}

// update merges what a detector has returned into the finding of its kind. Confidence never falls.
func (a *Activity) update(next Finding) (current Finding, changed bool) {
	i := a.Findings.indexOf(next.Kind)
	if i < 0 {
		a.Findings = append(a.Findings, next)
		return next, true
	}
	old := a.Findings[i]
	if next.Confidence < old.Confidence {
		return old, false
	}
	next.First = old.First
	next.Repeats = old.Repeats
	next.AlertOnly = next.AlertOnly || (old.AlertOnly && old.Repeats)
	a.Findings[i] = next
	return next, next.Confidence > old.Confidence || next.Observed != old.Observed || next.Basis != old.Basis
}

// updateQuietly is update for a finding that a more confident sum stands for.
func (a *Activity) updateQuietly(next Finding) {
	if next.Confidence != None {
		a.update(next)
	}
}

func (a *Activity) confidenceOf(kind Kind) Confidence {
	if i := a.Findings.indexOf(kind); i >= 0 {
		return a.Findings[i].Confidence
	}
	return None
}

func (a *Activity) clone() Activity {
	copied := *a
	copied.Seen = slices.Clone(a.Seen)
	copied.Rates = slices.Clone(a.Rates)
	copied.Findings = slices.Clone(a.Findings)
	return copied
}
