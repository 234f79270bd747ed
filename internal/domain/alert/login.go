package alert

import "strings"

// mfaPath is where a login ends that asks for a second factor.
const mfaPath = "sys/mfa/validate"

// Login reports whether the record is of an attempt to log in: it then has no actor but the one that it makes. Most
// auth methods log in with a write to login, or below it, on their mount. OIDC does with a read of its callback. A
// client of SAML, or of OpenBao's OIDC, polls for its token: only the answer that brings one is a login, and SAML
// refuses at its callback. A login elsewhere in the path is a name that somebody gave: a user or a role called login
// has an actor who changed it. Rule 100850 has the same paths.
func (r *Record) Login() bool {
	writes := r.Operation == "update" || r.Operation == "create" // which a plugin can make of it
	if r.Path == mfaPath {
		return writes
	}
	mount := r.mount()
	if !strings.HasPrefix(mount, "auth/") || mount == "auth/token/" || r.MountType == "token" {
		return false
	}
	switch endpoint := strings.TrimPrefix(r.Path, mount); endpoint {
	case "oidc/callback":
		return r.Operation == "read"
	case "oidc/poll", "token":
		return writes && r.Response.AuthAccessor+r.Response.AuthDisplayName != ""
	case "callback":
		return writes && (r.Error != "" || r.Response.Failed)
	default:
		return writes && (endpoint == "login" || strings.HasPrefix(endpoint, "login/"))
	}
}
