{{- $name := .Values.fullnameOverride | default (printf "%s-vault" .Release.Name) }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-config
data:
  config.hcl: {{ quote .Values.server.ha.raft.config }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
spec:
  replicas: {{ ternary .Values.server.ha.replicas 1 .Values.server.ha.enabled }}
  podManagementPolicy: Parallel
  updateStrategy: {type: OnDelete}
  selector: {matchLabels: {app: {{ $name }}}}
  template:
    metadata: {labels: {app: {{ $name }}}}
    spec:
      volumes: {{ toJson .Values.server.volumes }}
      containers:
        - name: vault
          image: {{ .Values.server.image.repository }}:{{ .Values.server.image.tag }}
          args: [{{ quote .Values.server.extraArgs }}]
          volumeMounts: {{ toJson .Values.server.volumeMounts }}
          {{- with .Values.server.postStart }}
          lifecycle: {postStart: {exec: {command: {{ toJson . }}}}}
          {{- end }}
        {{- range .Values.server.extraContainers }}
        - {{ toJson . }}
        {{- end }}
  {{- if .Values.server.auditStorage.enabled }}
  volumeClaimTemplates:
    - metadata: {name: audit}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 10Gi}}}
  {{- end }}
