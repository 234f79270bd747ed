# For all pods: each vault-seal is told its own node, and takes the others as peers.
cluster: "{{.Cluster.Name}}"
nodes:
{{- range .Cluster.Nodes}}
  - {name: "{{.Name}}", address: "{{.Address}}"}
{{- end}}
ca_file: /etc/vault-seal/vault-ca.pem
order_keys: /etc/vault-seal/order.pub
token_file: /run/secrets/token
memory_dir: /var/lib/vault-seal
unsigned: refuse
serve: {listen: ":8210", cert_file: /run/tls/tls.crt, key_file: /run/tls/tls.key}
