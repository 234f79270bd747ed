package lockouts

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/platform/wait"
)

const (
	listPath = "sys/locked-users"
	// askEvery is how often Vault is asked about one account. Each request is an audit record.
	askEvery    = time.Minute
	askPause    = 2 * time.Second // between two rounds
	askDeadline = 30 * time.Second
	// maxHashes bounds the role ids that one round has hashed to find those in the log.
	maxHashes = 100
)

// Vault answers about one cluster. It only reads.
type Vault interface {
	// LockedUsers lists the identifiers in sys/locked-users by their mounts' accessors. ok is false if that is not known.
	LockedUsers(ctx context.Context) (byMount map[string][]string, ok bool)
	// RoleNames gives the names of a mount's AppRoles that have ever logged in, by their role ids.
	RoleNames(ctx context.Context, namespace, mountAccessor string) map[string]string
	// AuditHashes gives a value as each configured audit device writes it.
	AuditHashes(ctx context.Context, value string) []string
}

func hashOf(text string) string {
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:])
}

// Run asks Vault about the accounts that may be locked out, until ctx ends. vaultOf returns nil for a cluster without a token.
func (t *Tracker) Run(ctx context.Context, vaultOf func(cluster string) Vault) {
	for ctx.Err() == nil {
		t.confirm(ctx, vaultOf, time.Now())
		wait.For(ctx, askPause)
		t.changed.Within(ctx, askEvery/4)
	}
}

func (t *Tracker) confirm(ctx context.Context, vaultOf func(cluster string) Vault, now time.Time) {
	for cluster, due := range t.due(now) {
		asking, cancel := context.WithTimeout(ctx, askDeadline)
		r := newRound(asking, vaultOf(cluster))
		for _, a := range due {
			r.identify(asking, &a)
			if ctx.Err() == nil {
				t.enter(a, now)
			}
		}
		cancel()
	}
}

// due returns copies of the accounts to ask about, by their clusters.
func (t *Tracker) due(now time.Time) map[string][]account {
	t.mu.Lock()
	defer t.mu.Unlock()
	due := make(map[string][]account)
	for _, a := range t.accounts {
		if !a.restored && a.isSuspect(now) && !now.Before(a.askAfter) {
			due[a.cluster] = append(due[a.cluster], *a)
		}
	}
	return due
}

func (t *Tracker) enter(answered account, now time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()
	a := t.accounts[keyOf(&answered)]
	if a == nil || a.restored {
		return
	}
	a.listing = answered.listing
	a.identifier = answered.identifier
	a.roleName = cmp.Or(a.roleName, answered.roleName)
	a.askAfter = now.Add(askEvery)
}

// round asks one cluster each question at most once.
type round struct {
	vault     Vault // nil: there is no token
	locked    map[string][]string
	hasList   bool
	roleNames map[string]map[string]string // by the mount's accessor
	hashes    map[string][]string          // by role id
}

func newRound(ctx context.Context, vault Vault) *round {
	r := &round{vault: vault, roleNames: make(map[string]map[string]string), hashes: make(map[string][]string)}
	if vault != nil {
		r.locked, r.hasList = vault.LockedUsers(ctx)
	}
	return r
}

// identify fills in what Vault says of an account.
func (r *round) identify(ctx context.Context, a *account) {
	locked := r.locked[a.mountAccessor]
	if a.isRole {
		r.identifyRole(ctx, a, locked)
	} else if at := slices.IndexFunc(locked, func(name string) bool { return strings.EqualFold(name, a.logged) }); at >= 0 {
		a.identifier = locked[at]
	}
	switch {
	case !r.hasList, a.mountAccessor == "":
		a.listing = unavailable
	case a.identifier != "" && slices.Contains(locked, a.identifier):
		a.listing = listed
	case a.isRole && a.identifier == "" && len(locked) > 0: // it may be one of them
		a.listing = unavailable
	default:
		a.listing = notListed
	}
}

func (r *round) identifyRole(ctx context.Context, a *account, locked []string) {
	if !alert.Hashed(a.logged) {
		a.identifier = a.logged
	}
	unlisted := r.hasList && len(locked) == 0
	if r.vault == nil || unlisted || (a.identifier != "" && a.roleName != "") {
		return
	}
	names, asked := r.roleNames[a.mountAccessor]
	if !asked {
		names = r.vault.RoleNames(ctx, a.namespace, a.mountAccessor)
		r.roleNames[a.mountAccessor] = names
	}
	candidates := slices.Clone(locked)
	for id, name := range names {
		if name == a.roleName || (a.roleName == "" && !r.hasList) {
			candidates = append(candidates, id)
		}
	}
	a.identifier = cmp.Or(a.identifier, r.findRoleID(ctx, a, candidates, names))
	a.roleName = cmp.Or(a.roleName, names[a.identifier])
}

// findRoleID returns the candidate that the log has hashed; empty: that is not known.
func (r *round) findRoleID(ctx context.Context, a *account, candidates []string, names map[string]string) string {
	canHash := false
	for _, id := range candidates {
		hashes, known := r.hashes[id]
		if !known && len(r.hashes) < maxHashes {
			hashes = r.vault.AuditHashes(ctx, id)
			r.hashes[id] = hashes
		}
		if slices.Contains(hashes, a.logged) {
			return id
		}
		canHash = canHash || len(hashes) > 0
	}
	if canHash {
		return ""
	}
	// No audit device is configured. A role is known by its name, or as the only one that is locked out when it is denied.
	for _, id := range candidates {
		if a.roleName != "" && names[id] == a.roleName {
			return id
		}
	}
	if locked := r.locked[a.mountAccessor]; len(locked) == 1 && a.denied && a.failures > 0 && a.roleName == "" {
		return locked[0]
	}
	return ""
}
