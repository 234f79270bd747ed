# Policy for the token of the daemon (`enrich serve`). The token can read identities and policies. It cannot change anything or read a secret.
#
#   vault policy write wazuh-lookup wazuh-lookup.hcl
#   vault token create -orphan -no-default-policy -policy=wazuh-lookup -period=24h
#
# The token is an orphan, so that it does not end with the token that made it. The daemon renews it.

path "auth/token/lookup-accessor" { capabilities = ["update"] }

# Asks Vault for the hash of one text. If you collect only one audit device, you can allow sys/audit-hash/DEVICE only.
path "sys/audit-hash/*" { capabilities = ["update"] }

path "identity/entity/id/*" { capabilities = ["read"] }
path "identity/group/id/*"  { capabilities = ["read"] }
path "sys/policies/acl/*"   { capabilities = ["read"] }

# Namespaces in clusters[].namespaces (Vault Enterprise and OpenBao): add these lines for each, with its path in place of the +, such as team1/dev.
# The + itself stands for every namespace of the first level.
# path "+/auth/token/lookup-accessor" { capabilities = ["update"] }
# path "+/sys/capabilities-accessor"  { capabilities = ["update"] }
# path "+/identity/entity/id/*" { capabilities = ["read"] }
# path "+/identity/group/id/*"  { capabilities = ["read"] }
# Do the same with the lines for names, such as: path "+/identity/entity/name/*"

path "sys/capabilities-accessor" { capabilities = ["update"] }

# Without lookup-self the daemon cannot tell whether its token has ended or may not do something.
path "auth/token/lookup-self" { capabilities = ["read"] }
path "auth/token/renew-self"  { capabilities = ["update"] }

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
