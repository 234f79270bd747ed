# The daemon's configuration. It is yours to edit: enrich setup does not write it again. Every key: enrich config reference.
wazuh:
  sidecar: true
  api:
    order_key_file: /run/secrets/order.key
{{- if .API}}
    addresses: ["https://{{.APIHost}}:55000"]
    ca_file: /etc/custom-vault/wazuh-api.pem
    server_name: "{{.APIName}}"
    user: vault-seal
    password_file: /run/secrets/wazuh-api-password
{{- end}}

clusters:
  - name: "{{.Cluster.Name}}"
    ca_file: /etc/custom-vault/vault-ca.pem
    token_file: /run/secrets/vault-token
    responder_token_file: /run/secrets/vault-responder-token # required to revoke tokens and disable entities
    nodes:
{{- range .Cluster.Nodes}}
      - {name: "{{.Name}}", address: "{{.Address}}"{{with .Agent}}, agent: "{{.}}"{{end}}{{with .Direct}}, direct: "{{.}}"{{end}}}
{{- end}}
    sources: # only Vault may have write access to an audit log
{{- range .Cluster.Sources}}
      - {{"{"}}{{with .Agent}}agent: "{{.}}"{{else}}agent_name: "{{.AgentName}}"{{end}}, location: "{{.Location}}", kind: {{.Kind}}}
{{- end}}
    audit_devices:
      - {name: wazuh/, hashed: false}
{{- if .Scales}}
    kubernetes: {statefulset: "{{.Chart.StatefulSet}}", namespace: "{{.Chart.Namespace}}", scale_to_zero: true}
{{- end}}

decide:
  rules: default
  seal: observe
  halt_file: /var/lib/custom-vault/halt

store:
  dir: /var/lib/custom-vault/state
{{- if .Shared}}
  url: "{{or .StoreURL "postgres://custom_vault@custom-vault-db:5432/custom_vault"}}"
  password_file: /run/secrets/store-password
  ca_file: /etc/custom-vault/store-ca.pem
{{- end}}

metrics: {listen: ":9464", expose: true}
{{- if .ConsoleURL}}

console:
  url: "{{.ConsoleURL}}"
  listen: 0.0.0.0:8443
  cert_file: /run/secrets/console.pem
  key_file: /run/secrets/console.key
  people: # name your own users, and run: enrich console invite NAME
    - {name: on-call, may: [close, silence, halt, resume]}
{{- end}}

# Every command in the container runs as this user, and can read its secrets.
access:
  people:
    - {user: custom-vault, may: [halt, resume, silence, close, seal, revoke, drill, secrets, invite], approve: seal}
