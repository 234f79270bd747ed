package alert

import "strings"

// synonyms are paths for which Vault has a second, older name (vault: logical_system_paths.go). A rule that knows one
// of them would be passed by the other.
var synonyms = []struct{ old, path string }{
	{"sys/policy", "sys/policies/acl"},
	{"sys/revoke-prefix", "sys/leases/revoke-prefix"},
	{"sys/revoke-force", "sys/leases/revoke-force"},
	{"sys/revoke", "sys/leases/revoke"},
	{"sys/renew", "sys/leases/renew"},
}

// CleanPath is a path as it is compared: without empty segments and dots, and of several names for one thing always the
// same. Vault took percent-encoded dots until 1.21.4, and resolved them behind the check of policies.
func CleanPath(path string) string {
	path = withoutDots(path)
	if !strings.HasPrefix(path, "sys/") {
		return path
	}
	// The settings of an auth method can be read and written in two places.
	if mount, ok := strings.CutPrefix(path, "sys/mounts/auth/"); ok && strings.HasSuffix(mount, "/tune") {
		return "sys/auth/" + mount
	}
	for _, s := range synonyms {
		if rest, ok := strings.CutPrefix(path, s.old); ok && (rest == "" || rest[0] == '/') {
			return s.path + rest
		}
	}
	return path
}

// UsedPath is the path that Vault has used, without dots, empty segments, and for a secret without a slash at its end.
// unclean says that Vault has checked its policies for another one: Path, as the request had it, once decoded. A name
// that was encoded twice keeps its percent signs, in Vault as here, but only an attacker encodes dots.
func (r *Record) UsedPath() (path string, unclean bool) {
	path = withoutDots(r.Path)
	if r.MountType == "kv" && r.Operation != "list" && r.Operation != "scan" && path != r.MountPoint {
		path = strings.TrimSuffix(path, "/")
	}
	return path, path != r.Path || strings.Contains(path, "%") && strings.Contains(strings.ToLower(path), "%2e")
}

// plainSegments reports whether no segment begins with a dot, and none but the last is empty.
func plainSegments(path string) bool {
	for i := range len(path) {
		if (path[i] == '/' || path[i] == '.') && (i == 0 || path[i-1] == '/') {
			return false
		}
	}
	return true
}

func withoutDots(path string) string {
	if plainSegments(path) {
		return path
	}
	var kept []string
	segments := strings.Split(path, "/")
	for _, segment := range segments {
		switch segment {
		case "", ".":
		case "..":
			kept = kept[:max(0, len(kept)-1)]
		default:
			kept = append(kept, segment)
		}
	}
	clean := strings.Join(kept, "/")
	if last := segments[len(segments)-1]; clean != "" && (last == "" || last == "." || last == "..") {
		clean += "/" // a folder, as in a list
	}
	return clean
}
