# Policy for the token with which the daemon revokes tokens, destroys secret ids and disables entities. Without this token custom-vault does none of that.
# The token cannot read a secret, and cannot give anybody a right. But whoever steals it can lock out everybody, administrators too: docs/threat-model.md says more.
#
#   vault policy write wazuh-respond wazuh-respond.hcl
#   vault token create -orphan -no-default-policy -policy=wazuh-respond -period=24h

path "auth/token/revoke-accessor" { capabilities = ["update"] }

# Disables an entity, and enables it again when the time is over. No other change of an entity is allowed.
path "identity/entity/id/+" {
  capabilities       = ["update"]
  allowed_parameters = { "disabled" = [true, false] }
}

# Finds a secret id by the hash in the audit log, and destroys it. The list shows accessors, and no secret id.
path "auth/+/role/+/secret-id/"                    { capabilities = ["list"] }
path "auth/+/role/+/secret-id-accessor/lookup"     { capabilities = ["update"] }
path "auth/+/role/+/secret-id-accessor/destroy"    { capabilities = ["update"] }
path "auth/+/+/role/+/secret-id/"                  { capabilities = ["list"] }
path "auth/+/+/role/+/secret-id-accessor/lookup"   { capabilities = ["update"] }
path "auth/+/+/role/+/secret-id-accessor/destroy"  { capabilities = ["update"] }

# Finds tokens that the audit log shows late, or in a record that was cut. Vault demands sudo for this list.
path "auth/token/accessors/" { capabilities = ["list", "sudo"] }

# Namespaces in clusters[].namespaces (Vault Enterprise and OpenBao): add these lines for each, with its path in place of the +, such as team1/dev.
# The + itself stands for every namespace of the first level.
# path "+/auth/token/revoke-accessor" { capabilities = ["update"] }
# path "+/sys/leases/lookup"          { capabilities = ["update"] }
# path "+/identity/entity/id/+" {
#   capabilities       = ["update"]
#   allowed_parameters = { "disabled" = [true, false] }
# }
# Do the same with the lines for secret ids and accessors.

# Shows whether the lease of a revoked token is gone, such as an account in a database.
path "sys/leases/lookup" { capabilities = ["update"] }

path "auth/token/lookup-self" { capabilities = ["read"] }
path "auth/token/renew-self"  { capabilities = ["update"] }
