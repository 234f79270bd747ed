# Optional second policy for the daemon's token. With it, `enrich unused` also names what was never used, and `enrich secret` also evaluates
# policies that no token has shown. It lists names, and cannot read a secret.
#
#   vault policy write wazuh-inventory wazuh-inventory.hcl
#   vault token create -orphan -no-default-policy -policy=wazuh-lookup -policy=wazuh-inventory -period=24h

path "sys/mounts"          { capabilities = ["read"] }
path "sys/policies/acl/"   { capabilities = ["list"] }
path "identity/entity/id/" { capabilities = ["list"] }
path "auth/+/role/"        { capabilities = ["list"] }
path "auth/+/certs/"       { capabilities = ["list"] }

# The accessors of secret ids. An accessor cannot log in.
path "auth/+/role/+/secret-id" { capabilities = ["list"] }

# KV version 2, mounted at the top level.
path "+/metadata/*" { capabilities = ["list"] }

# Add a line for each other KV mount. Never add read: on version 1 it returns the value.
# path "team/kv/metadata/*" { capabilities = ["list"] }   # version 2
# path "legacy/*"           { capabilities = ["list"] }   # version 1
