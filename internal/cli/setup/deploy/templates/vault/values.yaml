# custom-vault in HashiCorp's Vault chart. Helm replaces lists: upgrade.sh joins your postStart, volumes, volumeMounts,
# extraContainers and extraArgs with these.
server:
  auditStorage:
    enabled: true
  extraArgs: -log-file=/vault/audit/vault.log -log-rotate-duration=24h -log-rotate-max-files=7
  # In Vault's own container, so that no other one has to share its processes to send it a signal.
  postStart: [/bin/sh, -c, "sh /vault/custom-vault/rotate.sh </dev/null >/dev/null 2>&1 &"]
  livenessProbe:
    enabled: false # it restarts a sealed Vault, which auto-unseal then unseals

  volumeMounts:
    - {name: custom-vault-logs, mountPath: /vault/custom-vault, readOnly: true}

  volumes:
    - {name: custom-vault-logs, configMap: {name: custom-vault-logs}}
    - {name: custom-vault-agent, secret: {secretName: custom-vault-agent, defaultMode: 288}} # 0440
    - {name: custom-vault-seal, configMap: {name: custom-vault-seal}}
    - {name: custom-vault-token, secret: {secretName: custom-vault-seal, defaultMode: 288}}
    - {name: custom-vault-tls, secret: {secretName: "{{.Chart.TLSSecret}}", defaultMode: 288}}
    - {name: custom-vault-memory, emptyDir: {}}

  extraContainers:
    # Takes signed orders from the managers, and seals this pod's Vault.
    - name: vault-seal
      image: "{{.Image}}"
      command: [/usr/bin/vault-seal, serve, -node, $(POD_NAME)]
      env:
        - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
      ports:
        - {name: vault-seal, containerPort: 8210}
      resources:
        requests: {cpu: 10m, memory: 32Mi}
        limits: {memory: 128Mi}
      securityContext: # user and group are the pod's, which are Vault's
        runAsNonRoot: true
        readOnlyRootFilesystem: true
        allowPrivilegeEscalation: false
        capabilities: {drop: [ALL]}
        seccompProfile: {type: RuntimeDefault}
      volumeMounts:
        - {name: custom-vault-seal, mountPath: /etc/vault-seal, readOnly: true}
        - {name: custom-vault-token, mountPath: /run/secrets, readOnly: true}
        - {name: custom-vault-tls, mountPath: /run/tls, readOnly: true}
        - {name: custom-vault-memory, mountPath: /var/lib/vault-seal}

    # Sends both logs to Wazuh. Wazuh's image starts as root, so the namespace can have the pod security level baseline at most.
    - name: wazuh-agent
      image: wazuh/wazuh-agent:4.14.6
      env:
        - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
        - {name: WAZUH_AGENT_NAME, value: "$(POD_NAME).{{.Chart.Namespace}}"}
        - {name: WAZUH_MANAGER_SERVER, value: wazuh-workers.wazuh.svc.cluster.local}
        - {name: WAZUH_REGISTRATION_SERVER, value: wazuh.wazuh.svc.cluster.local}
      resources:
        requests: {cpu: 50m, memory: 128Mi}
        limits: {memory: 1Gi}
      securityContext:
        runAsNonRoot: false
        runAsUser: 0
        runAsGroup: 0
        allowPrivilegeEscalation: false
        seccompProfile: {type: RuntimeDefault}
      volumeMounts:
        - {name: audit, mountPath: /vault/audit, readOnly: true}
        - {name: audit, mountPath: /var/ossec/queue/logcollector, subPath: wazuh-agent}
        - {name: custom-vault-logs, mountPath: /wazuh-config-mount/etc/ossec.conf, subPath: agent.conf, readOnly: true}
        - {name: custom-vault-logs, mountPath: /entrypoint-scripts/custom-vault.sh, subPath: agent.sh, readOnly: true}
        - {name: custom-vault-agent, mountPath: /etc/custom-vault-agent, readOnly: true}
