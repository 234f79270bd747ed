# Configuration of enrich. Every key with its meaning: enrich config reference. Check it with: enrich config check.
# Nothing is armed as long as decide.seal, decide.revoke and decide.disable are all observe. enrich status shows them.

wazuh:
  home: /var/ossec
  # api:
  #   addresses: ["https://localhost:55000"]
  #   ca_file: /etc/custom-vault/wazuh-api.pem
  #   user: vault-seal
  #   password_file: /etc/custom-vault/secrets/wazuh-api-password

# clusters:
#   - name: production
#     ca_file: /etc/custom-vault/vault-ca.pem
#     token_file: /etc/custom-vault/secrets/vault-token
#     nodes:
#       - {name: vault-1, address: "https://vault-1.example.com:8200", agent: "001"}
#     sources: # without them custom-vault never seals this cluster
#       - {agent: "001", location: /var/log/vault_audit.log, kind: audit}
#       - {agent: "001", location: /var/log/vault/vault.log, kind: server}
#     audit_devices:
#       - {name: wazuh/, hashed: false} # the device of docs/install.md

decide:
  rules: default
  seal: observe # observe, approve or armed; each of the three is armed separately
  # revoke: observe  # these two need a second Vault token: docs/install.md
  # disable: observe

# notify: # people and other systems besides Wazuh: docs/notify.md
#   - {name: chat, kind: slack, url_file: /etc/custom-vault/secrets/slack-url}
