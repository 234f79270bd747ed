package vaultcluster

import (
	"context"
	"regexp"
	"slices"
	"strings"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/vault/vaultclient"
)

// Operation is what Vault calls a request in its audit log.
type Operation string

// The operations that are used.
const (
	Read   Operation = "read"
	Update Operation = "update"
	List   Operation = "list"
)

// The paths that our own token asks for, besides the login at an AppRole's mount. Its policy has to allow them.
const (
	LookupSelf     = "auth/token/lookup-self"
	RenewSelf      = "auth/token/renew-self"
	LookupAccessor = "auth/token/lookup-accessor"
	Capabilities   = "sys/capabilities-accessor"
	Accessors      = "auth/token/accessors"
	AuditDevices   = "sys/audit"     // for enrich check
	HAStatus       = "sys/ha-status" // for seals and drills
	LockedUsers    = "sys/locked-users"
	EntityByID     = "identity/entity/id"   // with an id behind it
	EntityByName   = "identity/entity/name" // with a name behind it
	Aliases        = "identity/entity-alias/id"
	AuthMounts     = "sys/auth"
	Mounts         = "sys/mounts"
	Policies       = "sys/policies/acl"
	GroupByID      = "identity/group/id" // with an id behind it
	AuditHash      = "sys/audit-hash"    // with a device behind it

	RevokeAccessor = "auth/token/revoke-accessor" // from here on with the responder's token alone
	LookupLease    = "sys/leases/lookup"

	SecretIDs       = "secret-id" // these three below the path of a role
	LookupSecretID  = "secret-id-accessor/lookup"
	DestroySecretID = "secret-id-accessor/destroy"
)

// Paths lists them, for metrics that start at zero.
func Paths() []string {
	return []string{LookupAccessor, EntityByID, GroupByID, Capabilities, LookupSelf, RenewSelf, Accessors, AuditHash, RevokeAccessor, LookupLease}
}

// kindOf cuts what names one object off a path, so that a metric has few labels.
func kindOf(operation Operation, path string) string {
	for _, prefix := range []string{EntityByID, EntityByName, GroupByID, AuditHash, Policies} {
		if strings.HasPrefix(path, prefix+"/") {
			return prefix
		}
	}
	if account.MatchString(path) {
		return "auth/+/role"
	}
	if below := belowRole.FindStringSubmatch(path); below != nil {
		return "auth/+/role/+/" + below[1]
	}
	if operation == List && !slices.Contains([]string{Accessors, Aliases, EntityByID, Policies}, path) {
		return "+" // a folder of secrets or of roles
	}
	return path
}

// account is a role or a user of an auth method.
var account = regexp.MustCompile(`^auth/.+/(role|certs|users)/[^/]+$`)

var belowRole = regexp.MustCompile(`^auth/.+/role/[^/]+/(secret-id.*)$`)

// Members gives the address that each unsealed node advertises, at most MaxList. It gives none if Vault does not
// answer.
func (c *Cluster) Members(ctx context.Context) (addresses []string) {
	answer, _ := c.Read(Needed(ctx), HAStatus)
	nodes, _ := answer["nodes"].([]any)
	for _, node := range nodes[:min(len(nodes), MaxList)] {
		fields, _ := node.(map[string]any)
		addresses = append(addresses, Fields(fields).Text("api_address"))
	}
	return addresses
}

// Hash gives the hash of a value as an audit device writes it.
func (c *Cluster) Hash(ctx context.Context, device, value string) (string, vaultclient.Failure) {
	answer, failure := c.Write(ctx, AuditHash+"/"+device, map[string]any{"input": value})
	hash := answer.Text("hash")
	if failure == vaultclient.None && !alert.Hashed(hash) {
		failure = vaultclient.BadAnswer
	}
	return hash, failure
}
