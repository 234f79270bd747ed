package endpoint

import "strings"

// Name tells an endpoint from others of the same verb and kind.
type Name uint8

// The names. The table below has their paths.
const (
	Unnamed Name = iota

	Data
	Metadata
	Subkeys
	DeleteVersions
	DestroyVersions
	RestoreVersions
	EngineConfig

	Issue
	Decrypt
	Credentials
	Library

	CreateToken
	CreateOrphan
	LookupToken
	RenewToken
	RevokeOwnToken
	RevokeToken
	Accessors

	SecretID
	Role
	User

	EntityByID
	Entity
	Alias
	Group

	UI
	Capabilities
	CapabilitiesOfOthers
	Diagnostics
	AuditDevice
	Policy
	AuthMount
	EngineMount
	Plugin
	Namespace
	Snapshot
	GenerateRoot
	SendRootKey
	Seal
	StepDown
	RenewLease
	RevokeLease
	Wrap
	LookupWrap
	Unwrap
)

type named struct {
	engines  string
	prefixes []string // of the path below the mount
	name     Name
}

func call(engines, prefixes string, name Name) named {
	return named{engines, strings.Fields(prefixes), name}
}

// namesOf has the rows of each engine. The first that fits counts.
var namesOf = byEngine(func(n named) string { return n.engines }, []named{
	call("kv", "data", Data),
	call("kv", "metadata", Metadata),
	call("kv", "subkeys", Subkeys),
	call("kv", "delete", DeleteVersions),
	call("kv", "destroy", DestroyVersions),
	call("kv", "undelete", RestoreVersions),
	call("kv "+anyEngine, "config", EngineConfig),

	call("pki ssh", "issue sign creds", Issue),
	call("transit", "decrypt", Decrypt),
	call("dynamic", "creds sts static-creds", Credentials),
	call("dynamic", "library", Library),

	call("token", "create", CreateToken),
	call("token", "create-orphan", CreateOrphan),
	call("token", "lookup lookup-self lookup-accessor", LookupToken),
	call("token", "renew renew-self renew-accessor", RenewToken),
	call("token", "revoke-self", RevokeOwnToken),
	call("token", "revoke revoke-accessor revoke-orphan", RevokeToken),
	call("token", "accessors", Accessors),

	call("auth", "role/*/secret-id role/*/custom-secret-id", SecretID),
	call("auth", "role certs", Role),
	call("auth", "users", User),

	call("identity", "entity/id", EntityByID),
	call("identity", "entity", Entity),
	call("identity", "entity-alias alias", Alias),
	call("identity", "group group-alias", Group),

	call("sys", "internal/ui", UI),
	call("sys", "capabilities capabilities-self", Capabilities),
	call("sys", "capabilities-accessor", CapabilitiesOfOthers),
	call("sys", "audit-hash internal/counters/activity/export internal/inspect", Diagnostics),
	call("sys", "pprof monitor in-flight-req host-info config/state", Diagnostics),
	call("sys", "audit", AuditDevice),
	call("sys", "policies/acl", Policy),
	call("sys", "auth", AuthMount),
	call("sys", "mounts", EngineMount),
	call("sys", "plugins/catalog", Plugin),
	call("sys", "namespaces", Namespace),
	call("sys", "storage/raft/snapshot storage/raft/snapshot-force", Snapshot),
	call("sys", "generate-root/update", SendRootKey),
	call("sys", "generate-root", GenerateRoot),
	call("sys", "seal", Seal),
	call("sys", "step-down", StepDown),
	call("sys", "leases/renew", RenewLease),
	call("sys", "leases/revoke leases/revoke-prefix leases/revoke-force", RevokeLease),
	call("sys", "wrapping/wrap", Wrap),
	call("sys", "wrapping/lookup", LookupWrap),
	call("sys", "wrapping", Unwrap),
})

// byEngine lists rows under each of their engines, which have blanks between them.
func byEngine[R any](engines func(R) string, rows []R) map[Engine][]R {
	index := make(map[Engine][]R)
	for _, row := range rows {
		for engine := range strings.FieldsSeq(engines(row)) {
			index[Engine(engine)] = append(index[Engine(engine)], row)
		}
	}
	return index
}
