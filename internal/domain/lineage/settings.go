package lineage

import (
	"slices"
	"strings"

	"custom-vault/internal/domain/alert"
)

// settingFolders hold what decides who may log in, and with which rights.
var settingFolders = []string{"identity/", "sys/policies/", "sys/policy/", "sys/auth/", "sys/mounts/auth/", "auth/token/roles/"}

// queryFolders are below settingFolders, and take writes that change nothing.
var queryFolders = []string{"identity/lookup/", "identity/oidc/introspect/"}

// providerCalls are what the clients of an OIDC provider ask at each login.
var providerCalls = []string{"authorize", "token", "userinfo"}

// authFolders are the settings of an auth method, below its mount.
var authFolders = []string{"config/", "groups/", "map/"}

// setting reads a change that is no credential, but can give more rights to one that the attacker has.
func (r reading) setting(maker string) (Edge, bool) {
	if !r.changesSetting() {
		return Edge{}, false
	}
	e := r.edge(maker, Setting.id(r.request), Setting)
	e.Path, e.Request = alert.CleanPath(r.Path), r.request
	return e, true
}

func (r reading) changes() bool {
	return r.writes() || r.Operation == "patch" || r.Operation == "delete"
}

func (r reading) changesSetting() bool {
	if !r.changes() {
		return false
	}
	path := strings.TrimSuffix(alert.CleanPath(r.Path), "/")
	if isBelow(path, settingFolders) {
		return !isBelow(path, queryFolders) && !isProviderCall(path)
	}
	if !strings.HasPrefix(r.MountPoint, "auth/") || r.MountType == "token" {
		return false
	}
	return isBelow(strings.TrimPrefix(path, r.MountPoint), authFolders) || r.changesPartOfAccount()
}

// changesPartOfAccount reports whether the request writes one field of a user or a role, such as its policies. Passwords and secret
// ids have edges of their own.
func (r reading) changesPartOfAccount() bool {
	for _, folder := range [...]string{"role/", "users/"} {
		_, field := r.named(folder)
		field, _, _ = strings.Cut(field, "/")
		if field != "" && !slices.Contains(credentialFields, field) {
			return true
		}
	}
	return false
}

var credentialFields = []string{"password", "secret-id", "custom-secret-id", "secret-id-accessor"}

func isBelow(path string, folders []string) bool {
	return slices.ContainsFunc(folders, func(folder string) bool { return strings.HasPrefix(path+"/", folder) })
}

func isProviderCall(path string) bool {
	below, ok := strings.CutPrefix(path, "identity/oidc/provider/")
	_, call, _ := strings.Cut(below, "/")
	return ok && slices.Contains(providerCalls, call)
}
