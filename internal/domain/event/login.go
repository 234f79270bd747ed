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

// refusedLoginMeaning says what failed logins can mean with the record's auth method.
func refusedLoginMeaning(record *alert.Record) string {
	if hasPasswords(record) {
		return "somebody may be guessing passwords"
	}
	return "a client's credentials or role do not fit the auth method, or somebody tries stolen ones"
}

// refusedLoginAdvice says what to do about the client at source, whose logins fail.
func refusedLoginAdvice(record *alert.Record, source string) string {
	advice := "block " + source + " at the firewall, and search Wazuh for a login from there that worked"
	if !hasPasswords(record) {
		advice = "find out which client this is, and compare its credentials with the settings of the auth method; its own log has Vault's reason"
		if slices.Contains(roleMethods, record.MountType) && pasteable.MatchString(record.Namespace+record.MountPoint) {
			advice += "; this lists the roles: `vault list " + record.Namespace + strings.TrimSuffix(record.MountPoint, "/") + "/role`"
		}
	}
	if slices.Contains(lockoutMethods, record.MountType) {
		advice += "; this shows whom Vault has locked out: `vault read sys/locked-users`"
	}
	return advice
}
