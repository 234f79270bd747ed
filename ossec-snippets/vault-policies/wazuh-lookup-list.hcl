# The policy wazuh-lookup, and the right to list all accessors. Use it only if your audit device hashes accessors (hmac_accessor=true, Vault's default).
# To find the accessor behind a hash, the daemon has to hash every accessor. A device with hmac_accessor=false and the policy wazuh-lookup is better.
#
#   vault policy write wazuh-lookup-list wazuh-lookup-list.hcl
#   vault token create -orphan -no-default-policy -policy=wazuh-lookup-list -period=24h

path "auth/token/lookup-accessor" { capabilities = ["update"] }
path "sys/audit-hash/*"           { capabilities = ["update"] }
path "identity/entity/id/*"       { capabilities = ["read"] }
path "identity/group/id/*"        { capabilities = ["read"] }
path "sys/policies/acl/*"         { capabilities = ["read"] }
path "sys/capabilities-accessor"  { capabilities = ["update"] }
path "auth/token/lookup-self"     { capabilities = ["read"] }
path "auth/token/renew-self"      { capabilities = ["update"] }

# Finds out whom a name fits: in the section declared, and in commands. The token reads the settings of roles and users, and no password or secret id.
path "identity/entity/name/*"    { capabilities = ["read"] }
path "identity/entity-alias/id/" { capabilities = ["list"] }
path "sys/auth"                  { capabilities = ["read"] }
path "auth/+/role/+"             { capabilities = ["read"] }
path "auth/+/certs/+"            { capabilities = ["read"] }
path "auth/+/users/+"            { capabilities = ["read"] }
path "auth/+/+/role/+"           { capabilities = ["read"] }
path "auth/+/+/certs/+"          { capabilities = ["read"] }
path "auth/+/+/users/+"          { capabilities = ["read"] }

# Lists the audit devices and their options, for `enrich check`. Vault demands sudo for this list. The token cannot enable or disable a device: that is
# sys/audit/NAME. The daemon works without this line.
path "sys/audit" { capabilities = ["read", "sudo"] }

# Lists the nodes of the cluster. Without it, a seal or a drill does not notice a standby that the configuration lacks.
path "sys/ha-status" { capabilities = ["read"] }

# Confirms that a user or an AppRole is locked out. The token cannot unlock one. Without this line the daemon goes by the audit log alone.
path "sys/locked-users" { capabilities = ["read"] }

# Shows `enrich check` whether a rate limit could hold up a seal or a revocation. The daemon works without these lines.
path "sys/quotas/config"       { capabilities = ["read"] }
path "sys/quotas/rate-limit/"  { capabilities = ["list"] }
path "sys/quotas/rate-limit/+" { capabilities = ["read"] }

# The path of a LIST request ends with a slash. Vault demands sudo for this one.
path "auth/token/accessors/" { capabilities = ["list", "sudo"] }

# Namespaces in clusters[].namespaces (Vault Enterprise and OpenBao): add these lines for each, with its path in place of the +, such as team1/dev.
# The + itself stands for every namespace of the first level.
# path "+/auth/token/lookup-accessor" { capabilities = ["update"] }
# path "+/sys/capabilities-accessor"  { capabilities = ["update"] }
# path "+/auth/token/accessors/" { capabilities = ["list", "sudo"] }
# path "+/identity/entity/id/*"  { capabilities = ["read"] }
# path "+/identity/group/id/*"   { capabilities = ["read"] }
# Do the same with the lines for names, such as: path "+/identity/entity/name/*"
