# Configuration of vault-seal, the active response that seals the Vault nodes of this host: /etc/vault-seal/vault-seal.yml
#
# It must belong to root, and nobody else may be able to write it (mode 0640), because vault-seal sends its token to the
# addresses in it. An unknown key is an error. vault-seal writes errors into report_file, too.

# Each Vault server of this host, with its own address. Do not use the address of a load balancer or of the active node:
# vault-seal asks each node itself whether it is sealed.
nodes:
  - name: vault-1 # the same name as in the manager's configuration
    address: https://127.0.0.1:8200
    # server_name: vault-1.example.com # the name in the certificate, if it differs from the host in the address
    # How vault-seal ends this Vault if Vault cannot be sealed: docs/install.md says when. It restarts the service, so that
    # Vault comes back sealed. It stops the service if Vault unseals itself (auto-unseal). unit is that of systemd.
    # service: {unit: vault}
    # Without systemd, name the programs. is_active has to end with exit code 0 while the service runs.
    # service: {restart: [/sbin/service, vault, restart], stop: [/sbin/service, vault, stop], is_active: [/sbin/service, vault, status]}

# The nodes of the same cluster on other hosts. vault-seal asks them who leads, and whether anybody still can. If the node
# that leads is not sealed within a second, vault-seal tells it to seal: an order to one host then stops the whole cluster.
# peers:
#   - address: https://vault-2.example.com:8200
#   - address: https://vault-3.example.com:8200

# The certificate of the authority that signed the nodes' certificates, in PEM. vault-seal always verifies TLS, and
# does not use the authorities of the system. If Vault's certificate is self-signed, name the certificate itself.
ca_file: /etc/vault-seal/vault-ca.pem

# The file with the token, on one line. It must belong to root and have mode 0600 or 0400. The token needs only the policy
# vault-policies/wazuh-seal.hcl. Make it an orphan with a period, and let vault-seal-renew.timer renew it.
token_file: /etc/vault-seal/token

# How vault-seal gets a new token if the one in token_file is dead. "vault-seal renew" writes it into token_file. The role needs
# the policy wazuh-seal and token_period. The file with the secret id must belong to root and have mode 0600 or 0400.
# approle:
#   role_id: 5f3c…
#   secret_id_file: /etc/vault-seal/secret-id
#   mount: approle

# How long vault-seal tries to seal all nodes, from 1s to 2m. With service, it restarts or stops Vault after half of it at
# the latest. Vault cannot seal a standby. vault-seal waits until it leads, which takes up to 17 s after a crash. After
# the first second it works in the background, so the agent can run other active responses.
# timeout: 20s

# The file into which vault-seal writes a line for each node. The path begins at the agent's home, /var/ossec.
# report_file: logs/active-responses.log

# The folder in which vault-seal notes the orders that it has carried out, so that it carries out no order twice. It
# belongs to root and has mode 0700. The path begins at the agent's home.
# memory_dir: var/vault-seal

# The public keys of the manager, which signs its orders. The file must belong to root, and nobody else may be able to
# write it. Without this file vault-seal obeys every order, signed or not.
# order_keys: /etc/vault-seal/order.pub

# What vault-seal does with an order without a signature if order.pub exists. Such orders come from Wazuh rules, and from
# people who use the API. accept: obey them. warn: obey them, and report it (rule 100691). refuse: do not obey them.
# unsigned: warn

# While this file exists, vault-seal obeys no order, and reports each (rule 100690).
# halt_file: /etc/vault-seal/halt

# The cluster of these nodes, as the manager's configuration names it. vault-seal refuses signed orders for another
# cluster. Without this key it compares only the id of the agent.
# cluster: production

# For "vault-seal serve" (vault-seal.service), which takes signed orders straight from the managers, without Wazuh. It needs
# cluster and order.pub. The certificate can be Vault's own. On the manager, name the port in clusters[].nodes[].direct.
# serve:
#   listen: ":8210"
#   cert_file: /opt/vault/tls/tls.crt
#   key_file: /opt/vault/tls/tls.key
