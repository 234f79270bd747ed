package event

import (
	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/endpoint"
)

const destroyedAllVersions = "permanently destroyed all versions of"

// versionActs are requests that say in their path what they do with the versions of a secret (KV version 2).
var versionActs = []struct {
	operation string
	at        endpoint.Name
	done, do  string
}{
	{"update", endpoint.DestroyVersions, "permanently destroyed versions of", "permanently destroy versions of"},
	{"delete", endpoint.Metadata, destroyedAllVersions, "permanently destroy all versions of"},
	{"update", endpoint.DeleteVersions, "deleted versions of", "delete versions of"},
	{"update", endpoint.RestoreVersions, "restored versions of", "restore versions of"},
}

// act is what a request does, as people say it: bob <done> <on>, or bob tried to <do> <on>.
type act struct{ done, do, on string }

// actOf tells what a request does; done is empty where Vault's operation is not known.
func actOf(record *alert.Record) act {
	path, _ := record.UsedPath()
	route := endpoint.RouteOf(record)
	for _, a := range versionActs {
		if route.Name == a.at && route.Rest != "" && record.Operation == a.operation {
			return act{a.done, a.do, route.Mount + route.Rest}
		}
	}
	do := record.Operation
	switch {
	case do == "help":
		do = "ask for help on"
	case do == "delete" && route.Name == endpoint.AuditDevice:
		return act{"disabled the audit device", "disable the audit device", path}
	}
	return act{done: verbs[record.Operation], do: do, on: path}
}
