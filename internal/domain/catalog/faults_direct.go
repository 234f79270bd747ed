package catalog

import "time"

// Faults of the ways that do not need Wazuh: the service of a node, and the StatefulSet.
var (
	DirectAway = orders.fault(Fault{
		Code: "direct-away", Severity: Error, After: 2 * time.Minute,
		What: "the manager cannot reach the vault-seal service of a Vault node",
		Why:  "commands can reach this node only through Wazuh",
		Do: "start the service on that node, or look at the container vault-seal of its pod; if it runs, compare serve.listen in " +
			"its vault-seal.yml with clusters[].nodes[].direct, and open that port for the managers",
		Run: "ssh root@{node} systemctl enable --now vault-seal.service",
	})
	DirectRefuses = orders.fault(Fault{
		Code: "direct-refuses", Severity: Error,
		What: "the vault-seal service of a Vault node would reject this manager's commands",
		Why:  "commands can reach this node only through Wazuh",
		Do: "give the node this manager's order.pub, a certificate that the cluster's ca_file verifies for its name, and the names " +
			"that node and cluster have here; if its host is halted, remove the halt file there",
		Run: "ssh root@{node} /var/ossec/active-response/bin/vault-seal check",
	})
	ScaleImpossible = orders.fault(Fault{
		Code: "scale-impossible", Severity: Error, After: 2 * time.Minute,
		What: "custom-vault is configured to scale Vault's StatefulSet to zero, but could not do or verify that",
		Why:  "a node that Vault cannot seal stays unsealed, and with auto-unseal a restart undoes a seal",
		Do: "apply scale-role.yaml with the names of your StatefulSet, its pods and the daemon's service account; set whenScaled " +
			"of its persistentVolumeClaimRetentionPolicy to Retain; list each pod in clusters[].nodes",
		Run: "kubectl --namespace {namespace} describe role/custom-vault-scale rolebinding/custom-vault-scale",
	})
	LivenessUnseals = orders.fault(Fault{
		Code: "liveness-unseals", Severity: Warning,
		What: "the liveness probe of Vault's pods fails while Vault is sealed",
		Why:  "Kubernetes restarts a sealed Vault within seconds, and with auto-unseal that undoes the seal",
		Do:   "add sealedcode=204&uninitcode=204 to the query of server.livenessProbe.path in the values of Vault's chart, or disable the probe",
		Run:  "kubectl --namespace {namespace} edit statefulset {statefulset}",
	})
	ScaleUndone = orders.fault(Fault{
		Code: "scale-undone", Severity: Warning,
		What: "a controller manages Vault's StatefulSet, which custom-vault may scale to zero",
		Why:  "it can set the replicas back, and with auto-unseal that undoes the seal",
		Do: "make the controller ignore spec.replicas of this StatefulSet; custom-vault cannot detect that, so then add the " +
			"annotation custom-vault/replicas-ignored",
		Run: "kubectl --namespace {namespace} annotate statefulset {statefulset} custom-vault/replicas-ignored=true",
	})
	ScaleWithoutVolumes = orders.fault(Fault{
		Code: "scale-without-volumes", Severity: Info,
		What: "Vault's StatefulSet, which custom-vault may scale to zero, claims no volumes",
		Why:  "if Vault keeps its data in the pods, a scale to zero deletes all of it",
		Do:   "nothing, if Vault's storage is elsewhere; otherwise give it volumes, or switch clusters[].kubernetes.scale_to_zero off",
		Run:  "kubectl --namespace {namespace} describe statefulset {statefulset}",
	})
)
