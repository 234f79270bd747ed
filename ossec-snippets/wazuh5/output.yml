# The output for Wazuh 5. Copy it to /var/wazuh-manager/etc/outputs/default/custom-vault.yml on every manager, and restart the
# manager. If there is a folder etc/outputs/custom, copy it there instead: that folder replaces default.
#
# The engine names the file after the space and the channel: logs/custom-vault/custom-vault.json.
name: output/custom-vault/0
enabled: true
metadata:
  module: custom-vault
  title: Vault's events for custom-vault
  description: Copies the events of decoder/custom-vault/0 to a file.
outputs:
  - first_of:
      - check: string_equal($event.module, "vault")
        then:
          - file: vault
