# The chart's default has no TLS, and custom-vault talks to Vault over TLS only. Only `upgrade.sh install` uses this file.
# It replaces Vault's whole configuration: add your seal stanza and other settings, and do not use it with other storage.
# The Secret {{.Chart.TLSSecret}} needs tls.crt, tls.key and ca.crt, for *.{{.Chart.Domain}}, 127.0.0.1 and your clients' names.
global:
  tlsDisable: false
server:
  extraVolumes:
    - {type: secret, name: "{{.Chart.TLSSecret}}", defaultMode: 288} # 0440
  extraEnvironmentVars:
    VAULT_CACERT: /vault/userconfig/{{.Chart.TLSSecret}}/ca.crt
  ha:
    enabled: true
    replicas: {{.Chart.Replicas}}
    apiAddr: https://$(VAULT_K8S_POD_NAME).{{.Chart.Domain}}:8200
    raft:
      enabled: true
      config: |
        ui = true
        disable_mlock = true
        listener "tcp" {
          address         = "[::]:8200"
          cluster_address = "[::]:8201"
          tls_cert_file   = "/vault/userconfig/{{.Chart.TLSSecret}}/tls.crt"
          tls_key_file    = "/vault/userconfig/{{.Chart.TLSSecret}}/tls.key"
        }
        storage "raft" {
          path = "/vault/data"
{{- range .Cluster.Nodes}}
          retry_join {
            leader_api_addr     = "{{.Address}}"
            leader_ca_cert_file = "/vault/userconfig/{{$.Chart.TLSSecret}}/ca.crt"
          }
{{- end}}
        }
        service_registration "kubernetes" {}
