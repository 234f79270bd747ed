package event

import (
	"slices"
	"strings"

	"custom-vault/internal/domain/alert"
)

// Auth methods by what a refused login can mean. A record without a mount type may be of any.
var (
	passwordMethods = []string{"userpass", "ldap", "okta", "radius", ""}
	lockoutMethods  = []string{"userpass", "ldap", "approle", ""}
	roleMethods     = []string{"approle", "kubernetes", "jwt", "oidc", "saml", "aws", "azure", "gcp", "alicloud", "oci", "cf"}
)

func hasPasswords(record *alert.Record) bool {
	return record == nil || slices.Contains(passwordMethods, record.MountType)
}

const passwordGuessing = "an attacker may be guessing passwords"

// refusedLoginMeaning says what failed logins can mean with the record's auth method.
func refusedLoginMeaning(record *alert.Record) string {
	if hasPasswords(record) {
		return passwordGuessing
	}
	return "a client's credentials or role do not match the auth method, or an attacker is trying stolen ones"
}

// failedLoginStep says what to do about the client at source, whose logins fail.
func failedLoginStep(record *alert.Record, source string) Step {
	const lockedUsers = "vault read sys/locked-users"
	var step Step
	switch {
	case !hasPasswords(record):
		step = advise("Identify the client, and compare its credentials with the auth method's settings")[0]
		step.Note = "The client's own log has Vault's reason"
		if mount := record.Namespace + record.MountPoint; slices.Contains(roleMethods, record.MountType) && pasteable.MatchString(mount) {
			step.Commands = []string{"vault list " + strings.TrimSuffix(mount, "/") + "/role"}
		}
	case record.Client.Balancer != "" && record.Client.Address == "":
		return advise("Check which users are locked out, and make Vault log the addresses behind the load balancer",
			lockedUsers, "vault write sys/config/auditing/request-headers/x-forwarded-for hmac=false")[0]
	default:
		step = blockStep(source)
		step.Note = "Search Wazuh for a successful login from there"
	}
	if slices.Contains(lockoutMethods, record.MountType) {
		step.Text += ", and check which users are locked out"
		step.Commands = append(step.Commands, lockedUsers)
	}
	return step
}
