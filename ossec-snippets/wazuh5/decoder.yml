# The decoder for Wazuh 5. It takes Vault's audit records, its server log and the reports of vault-seal, and leaves each line
# whole in event.original. output.yml then copies the event to the file that custom-vault reads.
#
# It names no parent, so the engine puts it below the root decoder of the space. Never make it the root: a space has only one.
name: decoder/custom-vault/0
enabled: true
metadata:
  title: HashiCorp Vault and OpenBao
  author: custom-vault
  description: Takes the lines of Vault's logs, and keeps them whole in event.original.

# A line is taken if its file is named after Vault, if its syslog header names Vault or vault-seal, or if it looks like an audit
# record. The first test also takes a record that was cut, and a format that custom-vault does not understand.
check: >-
  regex_match($wazuh.protocol.location, '(?i)(^|[/._@-])(vaultd?|openbao|bao)([/._@-]|$)')
  OR regex_match($event.original, '^[^{]{0,80} ([^ ]*[/._@-])?(vaultd?|openbao|bao)([/._@-][^ ]*)?([[][0-9]+[]])?: ')
  OR regex_match($event.original, 'hmac-sha256:|"namespace":[{]"id":"root"')

# These fields are for searches in the dashboard. All are keywords, because the indexer drops an event with a value of the wrong
# type. An entry whose value is missing is skipped.
normalize:
  - map:
      - event.kind: event
      - event.module: vault
      - service.type: vault
      - _record_text: regex_extract($event.original, '([{].*)')
      - _record: parse_json($_record_text)
  - check: exists($_record.request.path)
    map:
      - event.dataset: vault.audit
      - event.id: $_record.request.id
      - event.code: $_record.type
      - event.action: $_record.request.operation
      - event.reason: $_record.error
      - file.path: $_record.request.path
      - user.name: $_record.auth.display_name
      - user.id: $_record.auth.entity_id
      - source.address: $_record.request.remote_address
