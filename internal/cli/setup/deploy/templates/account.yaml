# Whom vault/scale-role.yaml lets scale Vault to zero.
apiVersion: v1
kind: ServiceAccount
metadata: {name: custom-vault, namespace: wazuh}
automountServiceAccountToken: false
