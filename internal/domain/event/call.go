package event

import (
	"slices"
	"strings"

	"custom-vault/internal/domain/alert"
)

// How a request ended.
const (
	CallAllowed = "allowed"
	CallDenied  = "denied"
	CallFailed  = "failed"
	CallUnknown = "unknown"
)

// Call is what was asked of Vault once, in the words of events: alice <Did> <Path>, or alice tried to <Do> <Path>.
type Call struct {
	Did, Do, Path string
	Ended         string

	record *alert.Record
	rule   string // id of Wazuh's rule
}

// CallOf tells of the request of an alert that has an audit record.
func CallOf(about *alert.Alert) Call {
	a := actOf(about.Record)
	switch {
	case about.Record.Login():
		a.done, a.do = "logged in at", "log in at"
	case a.done == "":
		a.done, a.do = "sent a request to", "send a request to"
	}
	return Call{Did: a.done, Do: a.do, Path: a.on, Ended: outcomeOf(about.Record), record: about.Record, rule: about.Rule.ID}
}

// ReadsSecret says whether a request is for a secret, or for one that is made for it.
func (r *Call) ReadsSecret() bool { return asksForSecret(r.record, r.Path) }

// GivesSecret says whether a record shows that Vault has allowed somebody to read a secret.
func GivesSecret(record *alert.Record) bool {
	return asksForSecret(record, record.Path) && outcomeOf(record) == CallAllowed
}

func outcomeOf(r *alert.Record) string {
	switch r.Outcome() {
	case alert.Done:
		return CallAllowed
	case alert.Denied:
		return CallDenied
	case alert.Failed:
		return CallFailed
	case alert.Asked:
		if r.Auth.Judged && r.Auth.Allowed && !r.Login() && !r.Cut {
			return CallAllowed
		}
	}
	return CallUnknown
}

// noSecrets are mounts that have none.
var noSecrets = []string{"sys/", "auth/", "identity/", "cubbyhole/"}

func asksForSecret(record *alert.Record, path string) bool {
	if record.Operation != "read" || slices.ContainsFunc(noSecrets, func(mount string) bool { return strings.HasPrefix(path, mount) }) {
		return false
	}
	inMount := strings.TrimPrefix(path, record.MountPoint)
	return !strings.HasPrefix(inMount, "metadata/") && inMount != "config"
}

// Below says whether the path begins with one of these.
func (r *Call) Below(paths ...string) bool {
	path := alert.CleanPath(r.Path)
	return slices.ContainsFunc(paths, func(begin string) bool { return strings.HasPrefix(path, begin) })
}

// Writes says whether the request changes something.
func (r *Call) Writes() bool { return r.record.Writes() }

// Secret names a secret in one way, whether its data or its metadata was asked for (KV version 2).
func (r *Call) Secret() string {
	record := r.record
	rest, below := strings.CutPrefix(r.Path, record.MountPoint)
	if record.MountType != "kv" || !below {
		return r.Path
	}
	if rest == "config" {
		return record.MountPoint
	}
	for _, folder := range []string{"data/", "metadata/", "subkeys/"} {
		if name, ok := strings.CutPrefix(rest, folder); ok {
			return record.MountPoint + name
		}
	}
	return r.Path
}
