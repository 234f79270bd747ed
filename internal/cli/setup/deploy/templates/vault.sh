# Prepares Vault: policies, an audit device that does not hash accessors, and the tokens, which it writes beside itself.
# Run it with VAULT_ADDR, VAULT_CACERT and an administrator's token. It does only what is missing: to replace a token, delete its file.
# With the argument "respond" it also makes the token that can revoke tokens and disable entities.
set -euo pipefail
cd "$(dirname "$0")"
umask 077

# token POLICY PERIOD FILE
token() {
  vault policy write "$1" "vault-policies/$1.hcl"
  [ ! -s "$3" ] || return 0
  vault token create -orphan -no-default-policy -policy="$1" -period="$2" -field=token >"$3.new"
  mv -f "$3.new" "$3"
}

[[ $(vault audit list -format=json 2>/dev/null) == *'"wazuh/"'* ]] ||
  vault audit enable -path=wazuh file file_path="${AUDIT_LOG:-{{.AuditLog}}}" mode=0600 hmac_accessor=false elide_list_responses=true
token wazuh-lookup 24h secrets/vault-token
{{- if .Chart}}
token wazuh-seal 720h vault/token
{{- else}}{{range .Cluster.Nodes}}
token wazuh-seal 720h nodes/{{.Name}}/token
{{- end}}{{end}}
[ "${1-}" != respond ] || token wazuh-respond 24h secrets/vault-responder-token
