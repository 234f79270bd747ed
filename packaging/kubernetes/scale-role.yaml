# Lets custom-vault scale Vault's StatefulSet to zero, and see that its pods are gone. Apply it only together with
# clusters[].kubernetes.scale_to_zero. It is for the StatefulSet vault with three pods in the namespace vault, and for the
# service account custom-vault in the namespace wazuh: change these names if yours differ.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: custom-vault-scale, namespace: vault}
rules:
  - {apiGroups: [apps], resources: [statefulsets/scale], resourceNames: [vault], verbs: [patch]}
  - {apiGroups: [apps], resources: [statefulsets], resourceNames: [vault], verbs: [get]}
  - {apiGroups: [""], resources: [pods], resourceNames: [vault-0, vault-1, vault-2], verbs: [get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: custom-vault-scale, namespace: vault}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: custom-vault-scale}
subjects:
  - {kind: ServiceAccount, name: custom-vault, namespace: wazuh}
---
# A role cannot tell zero from three. Without this policy a thief of the token could start the pods again, which auto-unseal
# then unseals. It needs Kubernetes 1.30.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: custom-vault-scale}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - {apiGroups: [apps], apiVersions: [v1], operations: [UPDATE], resources: [statefulsets/scale]}
  matchConditions:
    - {name: custom-vault, expression: "request.userInfo.username == 'system:serviceaccount:wazuh:custom-vault'"}
  validations:
    - {expression: "object.?spec.?replicas.orValue(0) == 0", message: custom-vault may only scale to zero}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: custom-vault-scale}
spec: {policyName: custom-vault-scale, validationActions: [Deny]}
