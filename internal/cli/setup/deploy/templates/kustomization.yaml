# custom-vault beside wazuh-kubernetes. Name this folder under "components" in the kustomization.yml of your environment.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
{{- if or .OwnDatabase .Scales .ConsoleURL}}

resources:
{{- if .OwnDatabase}}
  - database.yaml
{{- end}}
{{- if .Scales}}
  - account.yaml
{{- end}}
{{- if .ConsoleURL}}
  - console.yaml
{{- end}}
{{- end}}

patches:
  - path: master.yaml
  - path: worker.yaml
  # A pod is not ready while any of its containers is down. A fault of ours must not cut agents off from Wazuh.
  - target: {kind: Service, name: wazuh-workers|wazuh-cluster}
    patch: '[{"op": "add", "path": "/spec/publishNotReadyAddresses", "value": true}]'

configMapGenerator:
  - name: custom-vault
    namespace: wazuh
    files: [config/config.yml, config/vault-ca.pem, config/store-ca.pem{{if .API}}, config/wazuh-api.pem{{end}}]
  - name: custom-vault-install
    namespace: wazuh
    files: [install-rules.sh]
  - name: custom-vault-decoders
    namespace: wazuh
    files:
{{- range .Rules}}{{if prefix .Name "decoders/"}}
      - {{.Name}}
{{- end}}{{end}}
  - name: custom-vault-rules
    namespace: wazuh
    files:
{{- range .Rules}}{{if prefix .Name "rules/"}}
      - {{.Name}}
{{- end}}{{end}}

secretGenerator:
  - name: custom-vault
    namespace: wazuh
    options: {disableNameSuffixHash: true} # the daemon reads a new secret without a restart of Wazuh
    files:
      - secrets/vault-token
      - secrets/order.key
      - secrets/order.pub
      - secrets/store-password
{{- if .API}}
      - secrets/wazuh-api-password
{{- end}}
{{- if .ConsoleURL}}
      - secrets/console.pem
      - secrets/console.key
{{- end}}
{{- if .Responds}}
      - secrets/vault-responder-token
{{- end}}
{{- if .OwnDatabase}}
  - name: custom-vault-db
    namespace: wazuh
    files: [database/password, database/tls.crt, database/tls.key, database/pg_hba.conf]
{{- end}}
