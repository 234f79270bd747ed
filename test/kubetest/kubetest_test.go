package kubetest

import (
	"strings"
	"testing"
)

const statefulSet = `apiVersion: apps/v1
kind: StatefulSet
metadata: {name: vault}
spec:
  selector: {matchLabels: {app: vault}}
  template:
    metadata: {labels: {app: vault}}
    spec: {containers: [{name: vault, image: vault}]}
`

// A server that allowed everything would make the tests of roles and of pod security pass for nothing.
func TestDeployTheServerEnforcesRolesAndPodSecurity(t *testing.T) {
	s := Start(t)
	s.StartControllers()
	s.Must(statefulSet, "apply", "-f", "-")
	s.Until("get", "pod", "vault-0")
	_, err := s.Kubectl("", "--token", s.Token("default", "default"), "get", "pods")
	if err == nil || !strings.Contains(err.Error(), "Forbidden") {
		t.Errorf("an account without a role lists pods: %v", err)
	}
	s.Must("", "label", "namespace", "default", "pod-security.kubernetes.io/enforce=restricted")
	if _, err = s.Kubectl("", "run", "root", "--image=vault"); err == nil || !strings.Contains(err.Error(), "PodSecurity") {
		t.Errorf("a pod that may run as root: %v", err)
	}
}
