package setup

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/goccy/go-yaml"
	"github.com/tidwall/gjson"

	"custom-vault/test/kubetest"
)

// upstream copies the folder that a variable names, or else our stand-in for it.
func upstream(t *testing.T, variable, standIn string) string {
	from, to := cmp.Or(os.Getenv(variable), standIn), t.TempDir()
	t.Logf("on top of %s (%s)", from, variable)
	noError(t, os.CopyFS(to, os.DirFS(from)))
	return to
}

func tool(t *testing.T, dir, program string, args ...string) string {
	t.Helper()
	cmd := exec.Command(kubetest.Program(t, program), args...)
	var stderr strings.Builder
	cmd.Dir, cmd.Env, cmd.Stderr = dir, []string{"HOME=" + t.TempDir()}, &stderr
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s %q: %v\n%s", program, args, err, &stderr)
	}
	return string(out)
}

// fill writes what people and vault.sh add to the folder.
func fill(t *testing.T, dir string, names ...string) {
	for _, name := range names {
		noError(t, os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o700), os.WriteFile(filepath.Join(dir, name), []byte("x"), 0o600))
	}
}

func TestDeployComposeAcceptsTheOverride(t *testing.T) {
	kubetest.Program(t, "docker-compose")
	wazuh := upstream(t, "WAZUH_DOCKER", "testdata/wazuh-docker")
	for target, folder := range map[string]string{"docker": "single-node", "docker-cluster": "multi-node"} {
		dir := filepath.Join(wazuh, folder)
		s := deployment(t, target, dir)
		s.ConsoleURL = "https://console.example.com:8443"
		noError(t, s.deploy())
		site, err := s.site()
		noError(t, err)
		services := gjson.Get(tool(t, dir, "docker-compose", "-f", "docker-compose.yml", "-f", "custom-vault/compose.yml", "config", "--format", "json"), "services").Map()
		for _, m := range site.Managers() {
			if port := services[m.Sidecar].Get("ports.0"); port.Get("published").Str != site.PublishedPort(m) || port.Get("target").Int() != 8443 {
				t.Errorf("%s publishes %s", m.Sidecar, port)
			}
			for _, path := range []string{"/var/ossec/logs", "/var/ossec/queue"} {
				query := fmt.Sprintf("volumes.#(target==%q)", path)
				ours, wazuhs := services[m.Sidecar].Get(query), services[m.Service].Get(query)
				if !wazuhs.Exists() || ours.Get("source").Str != wazuhs.Get("source").Str || !ours.Get("read_only").Bool() || !ours.Get("volume.nocopy").Bool() {
					t.Errorf("%s has %s, and %s has %s", m.Service, wazuhs, m.Sidecar, ours)
				}
			}
		}
		for name, service := range services {
			for _, from := range service.Get(`volumes.#(type=="bind")#.source`).Array() {
				if strings.Contains(from.Str, "/custom-vault/") && !exists(from.Str) {
					t.Errorf("%s mounts %s, which is not there", name, from.Str)
				}
			}
		}
	}
}

// admitted creates a pod with one container of a pod's spec, and the volumes that it mounts, in a namespace of the given
// pod security level. The Secrets and ConfigMaps that it mounts have to be in its own namespace.
func admitted(t *testing.T, k *kubetest.Server, level, namespace string, spec gjson.Result, name string) error {
	t.Helper()
	container := spec.Get(fmt.Sprintf("containers.#(name==%q)", name))
	if !container.Exists() {
		t.Fatalf("there is no container %s in %s", name, spec)
	}
	volumes := make(map[string]string)
	for _, mount := range container.Get("volumeMounts.#.name").Array() {
		volume := spec.Get(fmt.Sprintf("volumes.#(name==%s)", mount.Raw))
		volumes[mount.Str] = cmp.Or(volume.Raw, fmt.Sprintf(`{"name":%s,"persistentVolumeClaim":{"claimName":"claim"}}`, mount.Raw))
		for kind, path := range map[string]string{"secret": "secret.secretName", "configmap": "configMap.name"} {
			if from := volume.Get(path).Str; from != "" {
				k.Must("", "get", kind, from, "-n", namespace)
			}
		}
	}
	pod := fmt.Sprintf(`{"apiVersion":"v1","kind":"Pod","metadata":{"name":"p"},"spec":{"securityContext":%s,"containers":[%s],"volumes":[%s]}}`,
		cmp.Or(spec.Get("securityContext").Raw, "{}"), container.Raw, strings.Join(slices.Collect(maps.Values(volumes)), ","))
	_, err := k.Kubectl(pod, "create", "--dry-run=server", "-n", level, "-f", "-")
	return err
}

func TestDeployKubernetesAcceptsWhatSetupWrites(t *testing.T) {
	k := kubetest.Start(t)
	k.StartControllers()
	for _, level := range []string{"restricted", "baseline"} {
		k.Must("", "create", "namespace", level)
		k.Must("", "label", "namespace", level, "pod-security.kubernetes.io/enforce="+level)
		k.Until("get", "serviceaccount", "default", "-n", level)
	}
	podOf := func(namespace, name string) gjson.Result {
		k.Until("get", "pod", name, "-n", namespace) // the server has taken the pod that the controller has made of our template
		return gjson.Get(k.Must("", "get", "statefulset", strings.TrimSuffix(name, "-0"), "-n", namespace, "-o", "json"), "spec.template.spec")
	}

	wazuh := upstream(t, "WAZUH_KUBERNETES", "testdata/wazuh-kubernetes")
	fill(t, wazuh+"/wazuh", regexp.MustCompile(`certs/\S+\.pem`).FindAllString(textOf(t, wazuh, "wazuh/kustomization.yml"), -1)...)
	env := filepath.Join(wazuh, "envs", "ours")
	s := deployment(t, "kubernetes", env)
	s.ConsoleURL = "https://console.example.com"
	noError(t, s.deploy())
	fill(t, s.Print, "secrets/vault-token", "vault/authd.pass", "secrets/console.pem", "secrets/console.key")
	base := "resources: [../../wazuh]\n"
	if exists(wazuh + "/envs/local-env") {
		base = "resources: [../local-env]\n"
	}
	// Wazuh runs already, so the server has to take ours as a change.
	for _, text := range []string{base, base + "components: [custom-vault]\n"} {
		noError(t, os.WriteFile(env+"/kustomization.yml", []byte(text), 0o600))
		k.Must("", "apply", "--validate=strict", "-k", env)
	}
	k.Must("", "delete", "statefulsets,pods", "--all", "-n", "wazuh") // without a kubelet no rolling update gets on
	k.Must("", "apply", "-k", env)
	worker := podOf("wazuh", "wazuh-manager-worker-0")
	noError(t, admitted(t, k, "restricted", "wazuh", worker, "custom-vault"), admitted(t, k, "restricted", "wazuh", podOf("wazuh", "custom-vault-db-0"), "postgres"))
	if admitted(t, k, "restricted", "wazuh", worker, "wazuh-manager") == nil {
		t.Error("Wazuh's container, which runs as root, passes as well")
	}
	if got := k.Must("", "get", "services", "wazuh", "wazuh-workers", "wazuh-cluster", "-n", "wazuh", "-o",
		"jsonpath={range .items[*]}{.spec.publishNotReadyAddresses},{end}"); got != ",true,true," {
		t.Errorf("the services publish pods that are not ready: %s", got)
	}
	console := gjson.Get(k.Must("", "get", "service", "custom-vault-console", "-n", "wazuh", "-o", "json"), "spec")
	var selector []string
	for label, value := range console.Get("selector").Map() {
		selector = append(selector, label+"="+value.Str)
	}
	pods := k.Must("", "get", "pods", "-n", "wazuh", "-l", strings.Join(selector, ","), "-o", "name")
	port := worker.Get(`containers.#(name=="custom-vault").ports.#(name==` + console.Get("ports.0.targetPort").Raw + `).containerPort`)
	if !strings.Contains(pods, "worker-0") || strings.Contains(pods, "master") || port.Int() != 8443 {
		t.Errorf("the console's Service leads to port %s of %s", port, pods)
	}

	k.Must("", "create", "namespace", "secrets")
	k.Must("", "create", "secret", "generic", "vault-tls", "-n", "secrets")
	k.Must("", "apply", "--validate=strict", "-k", s.Print+"/vault")
	deployVault(t, k, s.Print+"/vault")
	vault := podOf("secrets", "bank-vault-0")
	noError(t, admitted(t, k, "restricted", "secrets", vault, "vault-seal"), admitted(t, k, "baseline", "secrets", vault, "wazuh-agent"))

	// The role has the site's names. What else it may not do is tested with the code that uses it.
	as := []string{"--token", k.Token("wazuh", worker.Get("serviceAccountName").Str), "-n", "secrets"}
	k.Must("", append(as, "get", "pod", "bank-vault-0")...)
	if _, err := k.Kubectl("", append(as, "get", "secret", "custom-vault-seal")...); err == nil {
		t.Error("the daemon's account reads a Secret")
	}
	k.Must("", append(as, "scale", "statefulset", "bank-vault", "--replicas=0")...)
}

// deployVault applies HashiCorp's chart with our values, in place of one without them. Without the chart it applies a
// StatefulSet with the containers and volumes of our values.
func deployVault(t *testing.T, k *kubetest.Server, values string) {
	chart := os.Getenv("VAULT_CHART")
	if chart == "" {
		t.Log("without HashiCorp's chart (VAULT_CHART)")
		all, err := yaml.YAMLToJSON([]byte(textOf(t, values, "values.yaml")))
		noError(t, err)
		k.Must(fmt.Sprintf(`{"apiVersion":"apps/v1","kind":"StatefulSet","metadata":{"name":"bank-vault"},"spec":{"selector":{"matchLabels":{"a":"b"}},
			"template":{"metadata":{"labels":{"a":"b"}},"spec":{"securityContext":{"runAsUser":100},"containers":%s,"volumes":%s}},
			"volumeClaimTemplates":[{"metadata":{"name":"audit"},"spec":{"accessModes":["ReadWriteOnce"],"resources":{"requests":{"storage":"1Gi"}}}}]}}`,
			gjson.GetBytes(all, "server.extraContainers").Raw, gjson.GetBytes(all, "server.volumes").Raw), "apply", "--validate=strict", "-n", "secrets", "-f", "-")
		return
	}
	t.Logf("on top of %s (VAULT_CHART)", chart)
	render := []string{"template", "bank-vault", chart, "-n", "secrets", "--kube-version", "1.34.0", "--skip-tests", "--set", "injector.enabled=false",
		"-f", "values-tls.yaml"}
	k.Must(tool(t, values, "helm", render...), "apply", "--validate=strict", "-f", "-")
	ours := tool(t, values, "helm", append(render, "-f", "values.yaml")...)
	if _, err := k.Kubectl(ours, "apply", "-f", "-"); err == nil {
		t.Error("the StatefulSet takes a further claim: docs/kubernetes.md can do without deleting it")
	}
	k.Must("", "delete", "statefulset", "bank-vault", "-n", "secrets") // --cascade=orphan would need the garbage collector
	k.Must("", "delete", "pods", "--all", "-n", "secrets")
	k.Must(ours, "apply", "--validate=strict", "-f", "-")
}
