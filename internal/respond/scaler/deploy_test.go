package scaler

import (
	"errors"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"custom-vault/test/kubetest"
)

const statefulSets = `apiVersion: apps/v1
kind: StatefulSet
metadata: {name: NAME, namespace: SPACE}
spec:
  replicas: 3
  podManagementPolicy: Parallel
  selector: {matchLabels: {app: NAME}}
  template:
    metadata: {labels: {app: NAME}}
    spec:
      containers:
        - name: vault
          image: vault
          livenessProbe: {httpGet: {path: "/v1/sys/health?standbyok=true", port: 8200}}
  volumeClaimTemplates:
    - {metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}
`

func eventually(t *testing.T, what string, holds func() bool) {
	t.Helper()
	for limit := time.Now().Add(2 * time.Minute); !holds(); time.Sleep(200 * time.Millisecond) {
		if time.Now().After(limit) {
			t.Fatal("never: " + what)
		}
	}
}

// The pods stay pending, as there is no kubelet. The real controller makes and deletes them.
func TestDeployTheShippedRoleScalesToZeroAndDoesNothingElse(t *testing.T) {
	k := kubetest.Start(t)
	k.StartControllers()
	for _, namespace := range []string{"vault", "wazuh"} {
		k.Must("", "create", "namespace", namespace)
	}
	for _, set := range [][2]string{{"vault", "vault"}, {"vault", "other"}, {"wazuh", "vault"}} {
		k.Must(strings.NewReplacer("SPACE", set[0], "NAME", set[1]).Replace(statefulSets), "apply", "-f", "-")
		k.Until("--namespace", set[0], "get", "pod", set[1]+"-0", set[1]+"-1", set[1]+"-2")
	}
	for _, account := range []string{"custom-vault", "nobody"} {
		k.Must("", "--namespace", "wazuh", "create", "serviceaccount", account)
	}
	token := k.Token("wazuh", "custom-vault")
	ca, err := os.ReadFile(k.CAFile)
	must(t, err)
	set := setAt(t, k.URL, ca, token)
	if failed := set.scale(t.Context(), false); failed == nil || failed.reason != Forbidden {
		t.Fatalf("without the role: %v", failed)
	}

	role, err := os.ReadFile("../../../packaging/kubernetes/scale-role.yaml")
	must(t, err)
	k.Must(string(role), "apply", "-f", "-")
	as := func(token, command string) (string, error) {
		return k.Kubectl("", append([]string{"--token", token}, strings.Fields(command)...)...)
	}
	scaleUp := func(query string) *failure {
		return set.request(t.Context(), set.path()+"/scale"+query, `{"spec":{"replicas":5}}`, new(object))
	}
	eventually(t, "the policy is in force", func() bool {
		err := scaleUp("?dryRun=All")
		return err != nil && strings.Contains(err.Error(), "may only scale to zero")
	})

	// All that the server says it may do, beyond what each account may.
	rules := func(token, namespace string) (lines []string) {
		out, err := as(token, "auth can-i --list --no-headers --namespace "+namespace)
		must(t, err)
		for line := range strings.Lines(out) {
			lines = append(lines, strings.Join(strings.Fields(line), " "))
		}
		return lines
	}
	nobody := k.Token("wazuh", "nobody")
	for namespace, want := range map[string][]string{"wazuh": nil, "default": nil, "vault": {
		"pods [] [vault-0] [get]", "pods [] [vault-1] [get]", "pods [] [vault-2] [get]",
		"statefulsets.apps [] [vault] [get]", "statefulsets.apps/scale [] [vault] [patch]",
	}} {
		common := rules(nobody, namespace)
		got := slices.DeleteFunc(rules(token, namespace), func(line string) bool { return slices.Contains(common, line) })
		if slices.Sort(got); !slices.Equal(got, want) {
			t.Errorf("in namespace %s it may: %q", namespace, got)
		}
	}
	for _, command := range []string{
		"--namespace vault get secrets", "--namespace vault get pods", "--namespace vault get pod other-0", "--namespace vault logs vault-0",
		"--namespace vault delete pod vault-0", "--namespace vault delete statefulset vault", "--namespace vault delete pvc data-vault-0",
		"--namespace vault set image statefulset/vault vault=other", "--namespace vault scale statefulset other --replicas 0",
		"--namespace wazuh scale statefulset vault --replicas 0", "--namespace vault create token default", "get nodes",
		"--namespace vault delete rolebinding custom-vault-scale", "delete validatingadmissionpolicy custom-vault-scale",
	} {
		if _, err := as(token, command); err == nil || !strings.Contains(err.Error(), "forbidden") {
			t.Errorf("kubectl %s: %v", command, err)
		}
	}

	review, err := set.Review(t.Context(), true)
	if seen := inspect(t, set); err != nil || review != (Review{Liveness: "vault"}) || seen.Wanted != 3 || len(seen.Pods) != 3 {
		t.Fatalf("after a dry run: %+v, %v, %+v", review, err, seen)
	}
	retain := func(policy string) {
		k.Must("", "--namespace", "vault", "patch", "statefulset", "vault", "--type", "merge", "--patch",
			`{"spec":{"persistentVolumeClaimRetentionPolicy":{"whenScaled":"`+policy+`"}}}`)
	}
	retain("Delete")
	if failed := set.scale(t.Context(), false); failed == nil || failed.reason != LosesData || inspect(t, set).Wanted != 3 {
		t.Fatalf("with volumes that would go: %v", failed)
	}
	retain("Retain")

	finalizers := func(list string) {
		k.Must("", "--namespace", "vault", "patch", "pod", "vault-1", "--type", "merge", "--patch", `{"metadata":{"finalizers":`+list+`}}`)
	}
	finalizers(`["example.com/still-running"]`) // as a kubelet keeps a pod until its containers have ended
	if failed := set.scale(t.Context(), false); failed != nil {
		t.Fatal(failed)
	}
	eventually(t, "only the pod that is ending is left", func() bool {
		seen := inspect(t, set)
		return seen.Problem.Text == "" && seen.Wanted == 0 && seen.Running == 1 && slices.Equal(seen.Pods, []string{"vault-1"})
	})
	finalizers("null")
	eventually(t, "the pods are gone", func() bool {
		seen := inspect(t, set)
		return seen.Problem.Text == "" && seen.Wanted+seen.Running+len(seen.Pods) == 0
	})
	if err := scaleUp(""); err == nil || !strings.Contains(err.Error(), "may only scale to zero") {
		t.Errorf("it scales up: %v", err)
	}
	_, claims := k.Kubectl("", "--namespace", "vault", "get", "pvc", "data-vault-0", "data-vault-1", "data-vault-2")
	_, others := k.Kubectl("", "--namespace", "vault", "get", "pod", "other-0")
	must(t, errors.Join(claims, others))

	k.Must("", "--namespace", "vault", "scale", "statefulset", "vault", "--replicas", "3") // as the manual says to come back
	eventually(t, "the pods are back", func() bool { return len(inspect(t, set).Pods) == 3 })
}
