package endpoint

import "strings"

// row says what some requests are. The first row that fits counts, and without one a request is Other.
type row struct {
	engines  string
	ops      operations
	prefixes []string // of the path below the mount; none: any path
	verb     Verb
	kind     string
	grave    bool
}

func is(engines string, ops operations, prefixes string, verb Verb, kind string) row {
	return row{engines: engines, ops: ops, prefixes: strings.Fields(prefixes), verb: verb, kind: kind}
}

func grave(r row) row {
	r.grave = true
	return r
}

// Kinds that the code names.
const (
	secrets  = "secrets"
	tokens   = "tokens"
	orphans  = "orphan tokens"
	settings = "settings"
)

const anyEngine = "pki ssh transit transform gcpkms dynamic"

// Source: Vault's API documentation for 1.19 to 2.0. "dynamic" is every other secrets engine, plugins included. Version 1 of the
// key-value engine has no endpoints, so a secret there whose name begins like one of version 2 is taken for that.
var table = byEngine(func(r row) string { return r.engines }, []row{
	is("kv", list, "metadata detailed-metadata", List, secrets),
	is("kv", list, "", List, secrets),
	is("kv", read, "data", Take, secrets),
	is("kv", read, "metadata subkeys", Other, "metadata"),
	is("kv", read, "", Take, secrets),
	is("kv", write, "data", Write, secrets),
	is("kv", write, "delete destroy", Destroy, secrets),
	is("kv", write, "metadata undelete", Other, "metadata"),
	is("kv", write, "", Write, secrets),
	is("kv", remove, "data metadata", Destroy, secrets),
	is("kv", remove, "", Destroy, secrets),

	grave(is("pki", write, "root/sign-intermediate root/sign-self-issued issuer/*/sign-intermediate issuer/*/sign-self-issued "+
		"sign-verbatim issuer/*/sign-verbatim", Mint, "certificates without a role")),
	is("pki", write, "issue sign issuer/*/issue issuer/*/sign", Mint, "certificates"),
	is("pki", write, "revoke revoke-with-key", Destroy, "certificates"),
	is("pki", look|write, "ca ca_chain cert crl ocsp acme roles/*/acme issuer/*/pem issuer/*/der issuer/*/json issuer/*/crl tidy", Other, ""),
	is("ssh", write, "sign issue creds", Mint, "SSH credentials"),
	is("ssh", look|write, "public_key verify lookup", Other, ""),

	is("transit", read, "export/public-key export/certificate-chain", Other, ""),
	grave(is("transit", read, "export backup byok-export", Take, "keys")),
	is("transit transform gcpkms", write, "decrypt decode datakey/plaintext", Use, Decryptions),
	is("transit gcpkms", write, "sign hmac cmac", Use, Signatures),
	is("transit transform gcpkms", write, "encrypt encode rewrap reencrypt verify validate datakey hash random keys/*/rotate", Other, ""),
	is("transit", read, "keys", Other, ""), // clients ask for a key's version

	is("dynamic", read|write, "creds static-creds static-cred sts token key code roleset/*/token roleset/*/key static-account/*/token "+
		"static-account/*/key impersonated-account/*/token library/*/check-out", Mint, "credentials"),
	is("dynamic", write, "library/*/check-in", Other, ""),
	is(anyEngine, look, "", Survey, settings),
	is(anyEngine, change, "role roles static-role static-roles roleset", Grant, "roles of engines"),
	is(anyEngine, change, "", Configure, "engines"),

	is("token", look|write, "lookup-self renew-self revoke-self lookup renew", Other, ""),
	is("token", write, "create-orphan", Grant, orphans),
	is("token", write, "create", Other, tokens),
	is("token", write, "revoke revoke-accessor revoke-orphan", Destroy, "tokens of others"),
	is("token", change, "roles", Grant, "logins"),
	is("token", look|write, "accessors lookup-accessor roles", Survey, settings),

	is("auth", look|write, "oidc role/*/secret-id/lookup role/*/secret-id-accessor/lookup", Other, ""),
	is("auth", write, "role/*/secret-id/destroy role/*/secret-id-accessor/destroy tidy", Other, ""),
	is("auth", write, "role/*/secret-id role/*/custom-secret-id", Grant, "secret ids"),
	is("auth", change, "", Grant, "logins"),
	is("auth", look, "", Survey, settings),

	is("identity", look|write, "lookup oidc/token oidc/introspect oidc/.well-known oidc/provider/*/* mfa/method/*/generate", Other, ""),
	is("identity", change, "", Grant, "entities and groups"),
	is("identity", look, "", Survey, settings),

	grave(is("sys", read, "storage/raft/snapshot", Take, "snapshots")),
	grave(is("sys", look, "raw", Take, "raw storage")),
	is("sys", look|change, "internal/ui internal/specs capabilities capabilities-self wrapping tools leases/renew leases/lookup leases/revoke "+
		"mfa/validate control-group/request policies/password/*/generate health seal-status leader metrics", Other, ""),
	is("sys", write, "audit-hash capabilities-accessor", Survey, settings),
	is("sys", look, "", Survey, settings),
	is("sys", change, "policies", Grant, "policies"),
	is("sys", change, "audit config/auditing loggers", Hide, "audit settings"),
	is("sys", change, "leases/revoke-prefix leases/revoke-force", Destroy, "leases of others"),
	is("sys", change, "auth", Grant, "auth methods"),
	is("sys", change, "mounts remount", Configure, "mounts"),
	is("sys", change, "", Configure, settings),
})
