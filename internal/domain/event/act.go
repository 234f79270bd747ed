package event

import (
	"strings"

	"custom-vault/internal/domain/alert"
)

// versionActs are requests that say in their path what they do with the versions of a secret (KV version 2).
var versionActs = []struct{ operation, folder, done, do string }{
	{"update", "destroy/", "permanently destroyed versions of", "permanently destroy versions of"},
	{"delete", "metadata/", "permanently destroyed all versions of", "permanently destroy all versions of"},
	{"update", "delete/", "deleted versions of", "delete versions of"},
	{"update", "undelete/", "restored versions of", "restore versions of"},
}

// act is what a request does, as people say it: bob <done> <on>, or bob tried to <do> <on>.
type act struct{ done, do, on string }

// actOf tells what a request does; done is empty where Vault's operation is not known.
func actOf(record *alert.Record) act {
	path, _ := record.UsedPath()
	if record.MountType == "kv" {
		for mount := record.MountPoint; mount != ""; _, mount, _ = strings.Cut(mount, "/") { // a namespace may stand before it
			rest, below := strings.CutPrefix(path, mount)
			for _, a := range versionActs {
				if secret, fits := strings.CutPrefix(rest, a.folder); below && fits && secret != "" && record.Operation == a.operation {
					return act{a.done, a.do, mount + secret}
				}
			}
		}
	}
	do := record.Operation
	switch {
	case do == "help":
		do = "ask for help on"
	case do == "delete" && strings.HasPrefix(path, "sys/audit/"):
		return act{"switched off the audit log", "switch off the audit log", path}
	}
	return act{done: verbs[record.Operation], do: do, on: path}
}
