package alert

import (
	"slices"
	"strings"
)

// Asset names the KV secret or the certificate that a request is about; empty: neither. The request that takes it and
// the request that replaces it give the same name. An audit device hashes a serial number alike in both.
func (r *Record) Asset() string {
	switch {
	case r.MountType == "kv":
		path, _ := r.UsedPath()
		return r.Namespace + path
	case r.Serial == "":
		return ""
	case Hashed(r.Serial):
		return r.Namespace + r.MountPoint + " " + r.Serial
	}
	return r.Namespace + r.MountPoint + " " + strings.ReplaceAll(strings.ToLower(r.Serial), "-", ":") // Vault takes both forms
}

// Writes reports whether the request sends data to Vault.
func (r *Record) Writes() bool {
	return slices.Contains([]string{"create", "update", "patch"}, r.Operation)
}

// Replaces reports whether Vault has stored a new version of the record's Asset, or has revoked it.
func (r *Record) Replaces() bool {
	if r.Cut || !r.Writes() || r.Outcome() != Done {
		return false
	}
	return r.MountType == "kv" || r.Serial != "" && strings.HasPrefix(r.Path, r.MountPoint+"revoke")
}
