package detector

import (
	"slices"
	"strings"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/baseline"
)

const (
	failuresWithin   = 3 * time.Hour
	identitiesWithin = 10 * time.Minute
	maxAttempts      = 64 // names or identities of one origin; the oldest goes first
)

// Logins counts the logins from one network with one client. It is stored with encoding/gob.
type Logins struct {
	Failed     []Attempt // by login name; a successful login takes its name out
	Identities []Attempt // machines for which the client is new

	// Findings about an origin belong to no identity, so their repeats are counted here.
	Reported []Report
}

// Attempt counts the logins with one name.
type Attempt struct {
	Name  baseline.Key
	Count int
	Last  time.Time
}

// Report is a finding that was reported about an origin.
type Report struct {
	Kind       Kind
	Confidence Confidence
	At         time.Time
}

// loginName returns the name in the path of a login, with its mount, or "" if the method has none.
func loginName(record *alert.Record) string {
	_, name, _ := strings.Cut(strings.TrimPrefix(record.Path, record.MountPoint), "login/")
	if name == "" {
		return ""
	}
	return record.Namespace + record.MountPoint + strings.ToLower(name)
}

func (l *Logins) expire(now time.Time) {
	l.Failed = slices.DeleteFunc(l.Failed, func(a Attempt) bool { return now.Sub(a.Last) > failuresWithin })
	l.Identities = slices.DeleteFunc(l.Identities, func(a Attempt) bool { return now.Sub(a.Last) > identitiesWithin })
	l.Reported = slices.DeleteFunc(l.Reported, func(r Report) bool { return now.Sub(r.At) > failuresWithin })
}

func addAttempt(attempts []Attempt, name string, now time.Time) []Attempt {
	key := baseline.NameKey(name)
	if i := slices.IndexFunc(attempts, func(a Attempt) bool { return a.Name == key }); i >= 0 {
		attempts[i].Count++
		attempts[i].Last = now
		return attempts
	}
	if len(attempts) == maxAttempts {
		attempts = slices.Delete(attempts, 0, 1)
	}
	return append(attempts, Attempt{Name: key, Count: 1, Last: now})
}

// FailedAfter returns how many names have failed after a time, and how often one of them has.
func (l *Logins) FailedAfter(since time.Time, name string) (names, failures int) {
	key := baseline.NameKey(name)
	for _, a := range l.Failed {
		if !a.Last.After(since) {
			continue
		}
		names++
		if a.Name == key {
			failures = a.Count
		}
	}
	return names, failures
}

func (l *Logins) forgive(name string) {
	key := baseline.NameKey(name)
	l.Failed = slices.DeleteFunc(l.Failed, func(a Attempt) bool { return a.Name == key })
}

// report notes a finding about the origin, and returns whether it is news.
func (l *Logins) report(f Finding) (isNews bool) {
	if slices.ContainsFunc(l.Reported, func(r Report) bool { return r.Kind == f.Kind && r.Confidence >= f.Confidence }) {
		return false
	}
	l.Reported = append(l.Reported, Report{Kind: f.Kind, Confidence: f.Confidence, At: f.Last})
	return true
}

func (l *Logins) isEmpty() bool { return len(l.Failed)+len(l.Identities)+len(l.Reported) == 0 }

func (l *Logins) clone() Logins {
	return Logins{Failed: slices.Clone(l.Failed), Identities: slices.Clone(l.Identities), Reported: slices.Clone(l.Reported)}
}
