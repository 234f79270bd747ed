// Package lockouts finds the users and AppRoles that Vault has locked out after too many failed logins. It must never unlock one.
//
// Neither source is enough by itself (Vault 2.0.1). The audit log shows a locked login as "permission denied", as it does a disabled
// entity, and hashes the role id. sys/locked-users goes on listing an account after its lockout has expired. So the log says when an
// account is turned away and when it logs in again, and the list confirms the cause where the token may read it.
package lockouts

import (
	"cmp"
	"slices"
	"strings"
	"sync"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/wait"
)

const (
	// Vault's defaults, which each mount can change.
	defaultThreshold = 5
	defaultDuration  = 15 * time.Minute

	// likelyFailures is how many failed logins before a denied one show a lockout where the list cannot be read.
	likelyFailures = 3
	// maxAccounts bounds the accounts with failed logins, and apart from them the role names that are remembered.
	maxAccounts = 10_000
	// maxName bounds a name in a message, in bytes.
	maxName = 200
)

const appRole = "approle"

// lockingMethods are the auth methods that have a lockout.
var lockingMethods = []string{appRole, "userpass", "ldap"}

// account is a user or an AppRole since its last successful login.
type account struct {
	cluster, namespace   string
	mount, mountAccessor string // mount is auth/approle/
	isRole               bool
	logged               string // the user name in lower case, or the role id as the log has it
	roleName             string // empty: not known
	identifier           string // as sys/locked-users has it; empty: not known

	failures   int
	failedFrom string // the address of the last one
	denied     bool   // a login was denied since the last failure
	last       time.Time

	listing  listing
	askAfter time.Time
	restored bool // the process before has reported it, and no record has come since
}

// listing is what sys/locked-users says of an account.
type listing int

const (
	notAsked listing = iota
	unavailable
	listed
	notListed
)

// isSuspect reports whether the log alone gives a reason to ask Vault.
func (a *account) isSuspect(now time.Time) bool {
	return now.Sub(a.last) < defaultDuration && (a.denied || a.failures >= defaultThreshold)
}

func (a *account) isLocked(now time.Time) bool {
	likely := a.listing == unavailable && a.denied && a.failures >= likelyFailures
	return a.isSuspect(now) && (a.listing == listed || likely)
}

// Tracker follows the logins of all clusters. It is safe for concurrent use.
type Tracker struct {
	changed wait.Signal

	mu        sync.Mutex
	accounts  map[string]*account // by keyOf
	roleNames map[string]string   // by keyOf, from successful logins
}

// NewTracker takes the keys of the lockouts that the process before has reported. Each lasts until its account logs in, or for
// Vault's default duration.
func NewTracker(reported []string, now time.Time) *Tracker {
	t := &Tracker{changed: wait.NewSignal(), accounts: make(map[string]*account), roleNames: make(map[string]string)}
	for _, key := range reported {
		t.accounts[key] = &account{restored: true, failures: defaultThreshold, last: now}
	}
	return t
}

// shownHash is how much of a hashed role id tells roles apart, in hexadecimal digits.
const shownHash = 12

// keyOf names an account in health checks. It has no role id, which is half of a credential.
func keyOf(a *account) string {
	name := a.logged
	if a.isRole {
		name = hashOf(name)[:shownHash]
	}
	return a.cluster + "/" + display.Line(a.namespace+a.mount+name, maxName)
}

// Note takes a record of a cluster, at the time of its alert.
func (t *Tracker) Note(cluster string, record *alert.Record, at time.Time) {
	if record == nil || record.Type != "response" {
		return
	}
	if rest, isUnlock := strings.CutPrefix(record.Path, listPath+"/"); isUnlock && record.Outcome() == alert.Done {
		mountAccessor, identifier, _ := strings.Cut(rest, "/unlock/")
		t.noteUnlock(cluster, mountAccessor, identifier)
	} else if seen, ok := accountOf(cluster, record); ok {
		t.noteLogin(seen, record, at)
	}
}

func accountOf(cluster string, record *alert.Record) (a account, ok bool) {
	if !slices.Contains(lockingMethods, record.MountType) || !record.Login() {
		return a, false
	}
	a = account{
		cluster: cluster, namespace: record.Namespace, mount: record.MountPoint, mountAccessor: record.MountAccessor,
		isRole: record.MountType == appRole, logged: record.RoleID,
	}
	if !a.isRole {
		_, name, _ := strings.Cut(strings.TrimPrefix(record.Path, record.MountPoint), "login/")
		a.logged = strings.ToLower(name)
	}
	return a, a.logged != ""
}

func (t *Tracker) noteLogin(seen account, record *alert.Record, at time.Time) {
	key := keyOf(&seen)
	t.mu.Lock()
	defer t.mu.Unlock()
	a := t.accounts[key]
	if a != nil && !a.restored && at.Before(a.last) { // it was read late
		return
	}
	switch {
	case record.Outcome() == alert.Done:
		delete(t.accounts, key)
		t.rememberRole(key, record.Auth.Metadata["role_name"], seen.isRole)
		return
	case record.Error != "invalid credentials" && record.Error != "permission denied": // Vault counts no other failure
		return
	case a == nil:
		t.makeRoom(at)
		a = &seen
	case a.restored:
		seen.failures = a.failures
		a = &seen
	}
	t.accounts[key] = a
	a.roleName = cmp.Or(a.roleName, t.roleNames[key])
	a.last = at
	if record.Error == "permission denied" {
		a.countDenial()
	} else {
		a.countFailure(record.From())
	}
	if a.isSuspect(at) && a.askAfter.IsZero() {
		t.changed.Give()
	}
}

func (a *account) countDenial() {
	if !a.denied { // an answer from before may be out of date
		a.askAfter = time.Time{}
	}
	a.denied = true
}

func (a *account) countFailure(from string) {
	if a.denied { // Vault checks credentials again, so the lockout is over
		a.denied = false
		a.failures = 0
		a.listing = notAsked
		a.askAfter = time.Time{}
	}
	a.failures++
	a.failedFrom = from
}

func (t *Tracker) rememberRole(key, name string, isRole bool) {
	if !isRole || name == "" {
		return
	}
	if len(t.roleNames) >= maxAccounts { // roles in use come back at their next login
		clear(t.roleNames)
	}
	t.roleNames[key] = name
}

// makeRoom forgets all accounts but the locked ones when there are too many: guessed names must not push a lockout out.
func (t *Tracker) makeRoom(now time.Time) {
	if len(t.accounts) < maxAccounts {
		return
	}
	kept := 0
	for key, a := range t.accounts {
		if (a.restored || a.isLocked(now)) && kept < maxAccounts/2 {
			kept++
		} else {
			delete(t.accounts, key)
		}
	}
}

// noteUnlock ends a lockout that an operator has lifted. One whose role id is not known ends at its next login.
func (t *Tracker) noteUnlock(cluster, mountAccessor, identifier string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for key, a := range t.accounts {
		sameMount := a.cluster == cluster && a.mountAccessor == mountAccessor
		if sameMount && identifier != "" && identifier == cmp.Or(a.identifier, a.logged) {
			delete(t.accounts, key)
		}
	}
}
