# The master needs the rules, because it sends its own to the workers. It gets no events of agents, and so no sidecar.
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: wazuh-manager-master, namespace: wazuh}
spec:
  template:
    spec:
      containers:
        - name: wazuh-manager
          volumeMounts:
            - {name: custom-vault-decoders, mountPath: /custom-vault/decoders, readOnly: true}
            - {name: custom-vault-rules, mountPath: /custom-vault/rules, readOnly: true}
            - {name: custom-vault-install, mountPath: /entrypoint-scripts/custom-vault.sh, subPath: install-rules.sh, readOnly: true}
      volumes:
        - {name: custom-vault-decoders, configMap: {name: custom-vault-decoders}}
        - {name: custom-vault-rules, configMap: {name: custom-vault-rules}}
        - {name: custom-vault-install, configMap: {name: custom-vault-install}}
