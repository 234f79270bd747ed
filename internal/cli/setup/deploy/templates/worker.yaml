# The daemon as a sidecar of each worker.
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: wazuh-manager-worker, namespace: wazuh}
spec:
  template:
    metadata:
      annotations: {kubectl.kubernetes.io/default-container: wazuh-manager}
    spec:
{{- if .Scales}}
      serviceAccountName: custom-vault
      automountServiceAccountToken: false # only our container gets the token
{{- end}}
      containers:
        - name: wazuh-manager
          volumeMounts:
            - {name: custom-vault-decoders, mountPath: /custom-vault/decoders, readOnly: true}
            - {name: custom-vault-rules, mountPath: /custom-vault/rules, readOnly: true}
            - {name: custom-vault-install, mountPath: /entrypoint-scripts/custom-vault.sh, subPath: install-rules.sh, readOnly: true}
        - name: custom-vault
          image: "{{.Image}}"
          ports:
            - {name: cv-metrics, containerPort: 9464}
{{- if .ConsoleURL}}
            - {name: cv-console, containerPort: 8443}
{{- end}}
          # No readiness probe: it would count for Wazuh's pod.
          startupProbe: {httpGet: {path: /healthz, port: cv-metrics}, periodSeconds: 5, timeoutSeconds: 5, failureThreshold: 120}
          livenessProbe: {httpGet: {path: /healthz, port: cv-metrics}, periodSeconds: 20, timeoutSeconds: 5}
          resources:
            requests: {cpu: 100m, memory: 128Mi}
            limits: {memory: 1Gi}
          securityContext:
            runAsNonRoot: true
            runAsUser: 65532
            runAsGroup: 999
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
            seccompProfile: {type: RuntimeDefault}
          volumeMounts:
            - {name: custom-vault-config, mountPath: /etc/custom-vault, readOnly: true}
            - {name: custom-vault-secrets, mountPath: /run/secrets, readOnly: true}
            - {name: custom-vault-rules, mountPath: /var/ossec/etc/rules, readOnly: true}
            - {name: custom-vault-run, mountPath: /run/custom-vault}
            - {name: custom-vault-tmp, mountPath: /tmp}
            # On Wazuh's claim, since a StatefulSet that exists takes no further one.
            - {name: wazuh-manager-worker, mountPath: /var/lib/custom-vault, subPath: custom-vault}
            # Whole folders, since Wazuh fills only an empty one at its first start. A socket takes events on a read-only mount, too.
            - {name: wazuh-manager-worker, mountPath: /var/ossec/logs, subPath: wazuh/var/ossec/logs, readOnly: true}
            - {name: wazuh-manager-worker, mountPath: /var/ossec/queue, subPath: wazuh/var/ossec/queue, readOnly: true}
{{- if .Scales}}
            - {name: custom-vault-account, mountPath: /var/run/secrets/kubernetes.io/serviceaccount, readOnly: true}
{{- end}}
      volumes:
        - {name: custom-vault-decoders, configMap: {name: custom-vault-decoders}}
        - {name: custom-vault-rules, configMap: {name: custom-vault-rules}}
        - {name: custom-vault-install, configMap: {name: custom-vault-install}}
        - {name: custom-vault-config, configMap: {name: custom-vault}}
        - {name: custom-vault-secrets, secret: {secretName: custom-vault, defaultMode: 288}} # 0440
        - {name: custom-vault-run, emptyDir: {medium: Memory, sizeLimit: 1Mi}}
        - {name: custom-vault-tmp, emptyDir: {}}
{{- if .Scales}}
        - name: custom-vault-account
          projected:
            defaultMode: 288
            sources:
              - serviceAccountToken: {path: token, expirationSeconds: 3600}
              - configMap: {name: kube-root-ca.crt}
{{- end}}
