# What the containers of values.yaml mount. Apply it before Helm, and again when vault.sh has written the token.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
{{- if .Scales}}

resources: [scale-role.yaml]
{{- end}}

generatorOptions: {disableNameSuffixHash: true} # values.yaml names them

configMapGenerator:
  - {name: custom-vault-seal, namespace: "{{.Chart.Namespace}}", files: [vault-seal.yml, vault-ca.pem, order.pub]}
  - {name: custom-vault-logs, namespace: "{{.Chart.Namespace}}", files: [agent.conf, agent.sh, rotate.sh]}

secretGenerator:
  - {name: custom-vault-seal, namespace: "{{.Chart.Namespace}}", files: [token]}
  - {name: custom-vault-agent, namespace: "{{.Chart.Namespace}}", files: [authd.pass]}
