package lockouts

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/platform/display"
)

// maxReported bounds the lockouts of each kind that are reported one by one: password spraying locks out hundreds of users.
const maxReported = 20

// others stands in the place of an account's key for all beyond that bound.
const others = "further accounts"

// Reports reports whether a health check is one of this package's.
func Reports(code catalog.Code) bool {
	return code == catalog.AppRoleLockedOut || code == catalog.UserLockedOut
}

// Report adds the accounts that are locked out.
func (t *Tracker) Report(r *catalog.Report) {
	t.mu.Lock()
	defer t.mu.Unlock()
	var keys []string
	for key, a := range t.accounts {
		switch {
		case a.restored && a.isSuspect(r.Now), a.listing == notAsked && a.isSuspect(r.Now):
			r.Undecided(key, catalog.AppRoleLockedOut, catalog.UserLockedOut)
		case a.isLocked(r.Now):
			keys = append(keys, key)
		}
	}
	slices.Sort(keys)
	counts := make(map[catalog.Code]int)
	for _, key := range keys {
		a := t.accounts[key]
		counts[a.code()]++
		if counts[a.code()] <= maxReported {
			r.Add(a.code(), key, "%s", a.describe()).With = a.commandParts()
		}
	}
	for _, code := range slices.Sorted(maps.Keys(counts)) {
		if more := counts[code] - maxReported; more > 0 {
			r.Add(code, others, "%d more are locked out: vault read %s lists them", more, listPath)
		}
	}
}

func (a *account) code() catalog.Code {
	if a.isRole {
		return catalog.AppRoleLockedOut
	}
	return catalog.UserLockedOut
}

func (a *account) describe() string {
	who := "user " + display.Word(a.logged, maxName)
	switch {
	case a.isRole && a.roleName != "":
		who = "AppRole " + display.Word(a.roleName, maxName)
	case a.isRole:
		who = "an AppRole"
	}
	state := "is locked out"
	if a.listing != listed {
		state = "appears to be locked out"
	}
	text := fmt.Sprintf("%s at %s of cluster %s %s", who, display.Word(a.namespace+a.mount, maxName), a.cluster, state)
	if a.failedFrom != "" {
		text += fmt.Sprintf(" after %s, the last from %s", display.Count(a.failures, "failed login"), display.Word(a.failedFrom, maxName))
	}
	return text
}

// commandParts fill the command that unlocks the account. Where the role's name is known, the command reads the role id from Vault,
// so that events do not carry it.
func (a *account) commandParts() catalog.With {
	prefix := a.namespace + listPath + "/" + a.mountAccessor + "/unlock/"
	with := catalog.With{}
	switch {
	case a.mountAccessor == "":
	case !a.isRole:
		with["unlock"] = prefix + cmp.Or(a.identifier, a.logged)
	case a.roleName != "":
		with["prefix"] = prefix
		with["role"] = a.namespace + a.mount + "role/" + a.roleName + "/role-id"
	case a.identifier != "":
		with["unlock"] = prefix + a.identifier
	}
	for _, part := range with {
		if part != display.Visible(part) || part[0] == '-' { // a terminal would act on it, or vault take it for a flag
			return nil
		}
	}
	return with
}
