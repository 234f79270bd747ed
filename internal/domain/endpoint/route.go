package endpoint

import (
	"cmp"
	"slices"
	"strings"

	"custom-vault/internal/domain/alert"
)

// Route is where a request goes, whatever its operation.
type Route struct {
	Engine Engine
	Mount  string
	// Name is that of an endpoint which other packages tell apart; Unnamed for all others.
	Name Name
	// Prefix is the part of the path below the mount that gives the name, as the table has it. Rest follows it: the secret, the role or
	// the policy.
	Prefix, Rest string

	below string // the whole path below the mount
}

// Engine is the type of a mount, as finely as the tables tell them apart.
type Engine string

// The engines that other packages name.
const (
	KV         Engine = "kv"
	System     Engine = "sys"
	Identity   Engine = "identity"
	Cubbyhole  Engine = "cubbyhole"
	TokenStore Engine = "token"
	AuthMethod Engine = "auth"
)

// HasSecrets reports whether an engine is one that operators mount for secrets.
func (e Engine) HasSecrets() bool {
	return e != System && e != Identity && e != Cubbyhole && e != TokenStore && e != AuthMethod
}

// Is reports whether the endpoint has one of the names.
func (r Route) Is(names ...Name) bool { return slices.Contains(names, r.Name) }

// RouteOf finds the endpoint of a record, by the path that Vault has used.
func RouteOf(record *alert.Record) Route {
	r := unnamed(record)
	engine := r.Engine
	if engine == KV && record.MountType != "kv" { // only a mount that says so can have versions of secrets
		engine = "dynamic"
	}
	for _, row := range namesOf[engine] {
		for _, prefix := range row.prefixes {
			if rest, ok := cutPrefix(r.below, prefix); ok {
				r.Name, r.Prefix, r.Rest = row.name, prefix, rest
				return r
			}
		}
	}
	return r
}

func unnamed(record *alert.Record) (r Route) {
	used, _ := record.UsedPath()
	path := strings.TrimSuffix(alert.CleanPath(used), "/")
	r.Engine, r.Mount = engineOf(record, path)
	for mount := r.Mount; mount != ""; _, mount, _ = strings.Cut(mount, "/") { // a namespace may stand before it
		if below, ok := strings.CutPrefix(path, strings.TrimSuffix(mount, "/")); ok && (below == "" || below[0] == '/') {
			r.Mount, r.below = mount, strings.TrimPrefix(below, "/")
			r.Rest = r.below
			return r
		}
	}
	r.below, r.Rest = path, path
	return r
}

// engineOf names the rows that apply, and the mount. Records of old have no mount_point, and some no mount_type.
func engineOf(record *alert.Record, path string) (engine Engine, mount string) {
	first, rest, _ := strings.Cut(path, "/")
	if mount = path[:min(len(path), len(first)+1)]; mount == first {
		mount += "/"
	}
	switch {
	case first == "sys", first == "identity", first == "cubbyhole":
		return Engine(first), mount
	case strings.HasPrefix(path, "auth/token/"):
		return TokenStore, "auth/token/"
	case first == "auth" && record.MountPoint == "":
		method, _, _ := strings.Cut(rest, "/")
		return AuthMethod, "auth/" + method + "/"
	case first == "auth":
		return AuthMethod, record.MountPoint
	}
	switch mount = cmp.Or(record.MountPoint, mount); record.MountType {
	case "kv", "generic", "":
		return KV, mount
	case "pki", "ssh", "transit", "transform", "gcpkms":
		return Engine(record.MountType), mount
	}
	return "dynamic", mount
}

// cutPrefix compares whole segments. A * stands for any one.
func cutPrefix(path, prefix string) (rest string, ok bool) {
	if path == "" || prefix[0] != path[0] { // none begins with a *
		return "", false
	}
	for want := range strings.SplitSeq(prefix, "/") {
		var segment string
		if segment, path, _ = strings.Cut(path, "/"); segment == "" || want != "*" && want != segment {
			return "", false
		}
	}
	return path, true
}
