package setup

import (
	"cmp"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/tidwall/gjson"

	"custom-vault/test/kubetest"
	"custom-vault/test/testbed"
)

const customisedRelease = `fullnameOverride: bank-vault
global: {tlsDisable: false}
injector: {enabled: false}
server:
  image: {repository: registry.example.com/vault, tag: "1.21.4"}
  extraArgs: -config=/vault/extra
  postStart: [/bin/sh, -c, echo started]
  volumes: [{name: kms, secret: {secretName: kms}}]
  volumeMounts: [{name: kms, mountPath: /vault/kms}]
  extraContainers: [{name: exporter, image: exporter}]
  ha:
    enabled: true
    replicas: 5
    raft:
      enabled: true
      config: |
        storage "raft" { path = "/vault/data" }
        seal "awskms" { kms_key_id = "ours" }
`

func TestDeployUpgradeKeepsACustomisedRelease(t *testing.T) {
	k := kubetest.Start(t)
	k.StartControllers("garbage-collector-controller") // for --cascade=orphan
	chart, err := filepath.Abs(cmp.Or(os.Getenv("VAULT_CHART"), "testdata/vault-chart"))
	noError(t, err)
	dir := t.TempDir()
	shell := func(command string) (string, error) {
		cmd := exec.CommandContext(t.Context(), "bash", "-c", command)
		cmd.Dir = dir
		cmd.Env = []string{"HOME=" + dir, "VAULT_CHART=" + chart, "KUBECONFIG=" + k.Kubeconfig(),
			"PATH=" + filepath.Dir(kubetest.Program(t, "helm")) + ":" + os.Getenv("PATH")}
		said, err := cmd.CombinedOutput()
		return string(said), err
	}
	succeeds := func(command string) {
		t.Helper()
		if said, err := shell(command); err != nil {
			t.Fatalf("%s: %v\n%s", command, err, said)
		}
	}
	k.Must("", "create", "namespace", "secrets")
	k.Must("", "create", "secret", "generic", "vault-tls", "-n", "secrets")
	noError(t, os.WriteFile(dir+"/site.yaml", []byte(customisedRelease), 0o600))
	succeeds(`helm install prod "$VAULT_CHART" -n secrets -f site.yaml`)
	k.Until("get", "pod", "bank-vault-4", "-n", "secrets")
	get := func(kind, name, path string) string {
		return gjson.Get(k.Must("", "get", kind, name, "-n", "secrets", "-o", "json"), path).String()
	}
	config, pod := get("configmap", "bank-vault-config", "data"), get("pod", "bank-vault-4", "metadata.uid")

	const upgrade = "bash custom-vault/vault/upgrade.sh"
	s, printed := deployment(t, "kubernetes", dir), new(strings.Builder)
	s.Out = printed
	noError(t, s.deploy())
	said, err := shell(upgrade)
	if err == nil || !strings.Contains(said, "--vault-replicas 5") || !strings.Contains(printed.String(), upgrade) {
		t.Fatalf("with files for 3 of 5 pods: %v\n%s", err, said)
	}
	s.VaultReplicas = 5
	noError(t, s.deploy())
	succeeds(upgrade + " && " + upgrade)

	const vault = "spec.template.spec.containers.0."
	for path, want := range map[string]string{
		"spec.replicas": "5", vault + "image": "registry.example.com/vault:1.21.4",
		"spec.template.spec.containers.#.name":               `["vault","exporter","vault-seal","wazuh-agent"]`,
		vault + `volumeMounts.#(name=="kms").mountPath`:      "/vault/kms",
		vault + "lifecycle.postStart.exec.command.6":         "echo started",
		`spec.volumeClaimTemplates.@reverse.0.metadata.name`: "audit",
	} {
		if got := get("statefulset", "bank-vault", path); got != want {
			t.Errorf("%s is %q, want %q", path, got, want)
		}
	}
	args := get("statefulset", "bank-vault", vault+"args")
	if !strings.Contains(args, "-config=/vault/extra") || strings.Count(args, "-log-file") != 1 {
		t.Errorf("Vault's arguments: %s", args)
	}
	if after := get("configmap", "bank-vault-config", "data"); after != config || !strings.Contains(after, "awskms") {
		t.Errorf("Vault's configuration is now %s", after)
	}
	if get("pod", "bank-vault-4", "metadata.uid") != pod {
		t.Error("a pod was replaced")
	}
	if _, err := shell(upgrade + " install"); err == nil {
		t.Error("install goes ahead although the release exists")
	}
	succeeds("helm uninstall prod -n secrets --wait && " + upgrade + " install")
}

// logcollector begins at the end of a file that appears after its start.
func TestAPodHasItsLogsBeforeItLeads(t *testing.T) {
	t.Parallel()
	s, logs := deployment(t, "kubernetes", t.TempDir()), t.TempDir()
	noError(t, s.deploy())
	cmd := exec.CommandContext(t.Context(), "sh", s.Print+"/vault/rotate.sh", logs+"/vault_audit.log", "1000", "0.1")
	noError(t, cmd.Start())
	t.Cleanup(func() { _ = cmd.Wait() })
	testbed.Until(t, "the audit log", func() bool { return exists(logs + "/vault_audit.log") })
}

func TestAnExistingClaimKeepsItsSize(t *testing.T) {
	t.Parallel()
	s := deployment(t, "kubernetes", t.TempDir())
	noError(t, s.deploy())
	text := textOf(t, s.Print, "database.yaml")
	if !strings.Contains(text, "storage: 20Gi") {
		t.Fatal(text)
	}
	noError(t, os.WriteFile(s.Print+"/database.yaml", []byte(strings.Replace(text, "20Gi", "10Gi", 1)), 0o600), s.deploy())
	if !strings.Contains(textOf(t, s.Print, "database.yaml"), "storage: 10Gi") {
		t.Error("Kubernetes rejects a change of the claim in a StatefulSet")
	}
}
