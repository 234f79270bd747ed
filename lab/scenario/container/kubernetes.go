package container

import (
	"cmp"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"github.com/tidwall/gjson"

	"custom-vault/lab/testbed/pki"
	"custom-vault/lab/wazuh/agent"
	"custom-vault/lab/wazuh/serverapi"
)

// podHost is the name of Vault's one pod.
const podHost = "vault-0.vault-internal.vault.svc.cluster.local"

// The ids that the pods of wazuh-kubernetes and of HashiCorp's chart have.
const (
	wazuhFSGroup       = 101
	vaultUID, vaultGID = 100, 1000
	nobody             = 65534
)

// kubernetes plays a worker of wazuh-kubernetes, PostgreSQL, and a pod of HashiCorp's chart. The order goes straight to
// vault-seal: the daemon knows no Wazuh API.
func (d *demo) kubernetes() {
	d.startVault()
	d.setup("--deploy", "kubernetes", "--vault-chart", "vault/vault", "--vault-replicas", "1")
	claim := d.folder("claim", fs.ModeSetgid|0o775, 0, wazuhFSGroup)
	d.startManager(d.folder("claim/wazuh/var/ossec", 0o755, 0, 0), agent.Config{
		ID: "017", Name: "vault-0.vault", Home: d.path("agent"), ResponsesDisabled: true,
		Files: d.logs("/vault/audit/vault_audit.log", "/vault/audit/vault.log"),
	}, serverapi.User{Name: "nobody", Password: "Aa1!unused"})
	d.prepareVault()
	d.startPostgres()

	certificate, key, err := d.vault.CA().Issue(pki.Options{DNSNames: []string{podHost}})
	tls := d.folder("vault-tls", 0o700, 0, 0)
	d.must(err, os.WriteFile(tls+"/tls.crt", certificate, 0o600), os.WriteFile(tls+"/tls.key", key, 0o600))
	values := d.document(d.files("vault/values.yaml")).Get("server")
	vault := pod{demo: d, name: "vault-0", fsGroup: vaultGID, volumes: values.Get("volumes"), objects: d.generated("vault")}
	vault.objects["secret/vault-tls"] = []string{tls + "/tls.crt", tls + "/tls.key"}
	d.start("vault-seal", vault.container(values.Get(`extraContainers.#(name=="vault-seal")`), vaultUID, vaultGID))

	template := d.document(d.files("worker.yaml")).Get("spec.template.spec")
	worker := pod{demo: d, name: "worker-0", fsGroup: wazuhFSGroup, volumes: template.Get("volumes"), objects: d.generated("."), claim: claim}
	sidecar := template.Get(`containers.#(name=="custom-vault")`)
	daemon := worker.container(sidecar, 0, 0)
	stop := d.start("enrich", daemon)
	d.probe(9464, sidecar.Get("startupProbe.httpGet.path").Str)
	stop()
	d.say("the pod starts again, and the kubelet opens its claim to the pod's group")
	d.own(claim+"/custom-vault", -1, wazuhFSGroup)
	d.run("chmod", "-R", "g+rwX", claim+"/custom-vault")
	d.start("enrich", daemon)
	d.probe(9464, sidecar.Get("livenessProbe.httpGet.path").Str)
	d.story(daemon)

	d.say("a second worker's daemon starts before its Wazuh has ever run, and follows the first")
	d.replace(d.files("config/config.yml"), ":9464", ":9465") // here the pods share one network
	worker.name, worker.claim = "worker-1", d.folder("claim-1", fs.ModeSetgid|0o775, 0, wazuhFSGroup)
	follower := worker.container(sidecar, 0, 0)
	d.background("follower", follower.command(d.ctx), syscall.SIGTERM)
	d.probe(9465, sidecar.Get("startupProbe.httpGet.path").Str)
	d.probe(9465, sidecar.Get("livenessProbe.httpGet.path").Str)
	d.until("both daemons in the status", func() bool {
		status, _ := d.exec(follower, "status").Output() // it has faults: Vault is sealed
		return strings.Contains(string(status), " leads") && strings.Contains(string(status), " follows")
	})
}

// generated are the files of each Secret and ConfigMap that a kustomization makes.
func (d *demo) generated(dir string) map[string][]string {
	objects, kustomization := make(map[string][]string), d.document(d.files(dir+"/kustomization.yaml"))
	for _, kind := range []string{"secret", "configMap"} {
		for _, generator := range kustomization.Get(kind + "Generator").Array() {
			name := kind + "/" + generator.Get("name").Str
			for _, file := range texts(generator.Get("files")) {
				objects[name] = append(objects[name], d.files(dir+"/"+file))
			}
		}
	}
	return objects
}

// pod does what the kubelet does for a pod.
type pod struct {
	*demo
	name    string
	fsGroup int
	volumes gjson.Result
	objects map[string][]string
	claim   string // for each volume that is not among volumes
}

// container has the given ids unless it names its own.
func (p pod) container(c gjson.Result, uid, gid int) spec {
	s, security := p.image, c.Get("securityContext")
	if !security.Get("readOnlyRootFilesystem").Bool() {
		p.must(fmt.Errorf("the container has no read-only root: %s", c))
	}
	s.UID, s.GID = cmp.Or(int(security.Get("runAsUser").Int()), uid), cmp.Or(int(security.Get("runAsGroup").Int()), gid)
	s.Groups, s.Mounts, s.Hostname = []int{p.fsGroup}, slices.Clone(s.Mounts), p.name
	if c.Get("command").Exists() {
		s.Args = texts(gjson.Parse(strings.ReplaceAll(c.Get("command").Raw, "$(POD_NAME)", p.name)))
	}
	for _, m := range c.Get("volumeMounts").Array() {
		from, readOnly := p.volume(m.Get("name").Str, m.Get("subPath").Str)
		s.Mounts = append(s.Mounts, mount{From: from, To: m.Get("mountPath").Str, ReadOnly: readOnly || m.Get("readOnly").Bool()})
	}
	return s
}

func (p pod) volume(name, subPath string) (dir string, readOnly bool) {
	volume := p.volumes.Get(fmt.Sprintf("#(name==%q)", name))
	if !volume.Exists() {
		dir = filepath.Join(p.claim, subPath)
		if _, err := os.Stat(dir); err != nil { // one that is missing gets the mode of the volume
			p.must(os.MkdirAll(dir, 0o775), os.Chmod(dir, fs.ModeSetgid|0o775))
		}
		return dir, false
	}
	dir = p.folder(p.name+"-"+name, fs.ModeSetgid|0o777, 0, p.fsGroup)
	if volume.Get("emptyDir").Exists() {
		return dir, false
	}
	files, mode := p.objects["configMap/"+volume.Get("configMap.name").Str], fs.FileMode(0o644)
	if secret := volume.Get("secret"); secret.Exists() {
		files, mode = p.objects["secret/"+secret.Get("secretName").Str], fs.FileMode(cmp.Or(secret.Get("defaultMode").Int(), 0o644))|0o440
	}
	p.must(os.Mkdir(dir+"/..2026_12_26", 0o755), os.Symlink("..2026_12_26", dir+"/..data"))
	for _, file := range files {
		text, err := os.ReadFile(file)
		key := filepath.Base(file)
		p.must(err, os.WriteFile(dir+"/..data/"+key, text, mode), os.Symlink("..data/"+key, dir+"/"+key))
	}
	return dir, true
}

// startPostgres runs this machine's PostgreSQL with the arguments, certificate and rules of access of database.yaml.
func (d *demo) startPostgres() {
	text, err := os.ReadFile(d.files("database.yaml"))
	d.must(err)
	documents := strings.Split(string(text), "\n---\n")
	args := texts(d.parse([]byte(documents[len(documents)-1])).Get("spec.template.spec.containers.0.args"))
	dir := d.folder("postgres", 0o700, 0, 0)
	d.run("cp", "-r", d.files("database"), dir)
	d.own(dir, nobody, nobody)
	command := func(program string, args ...string) *exec.Cmd {
		cmd := exec.CommandContext(d.ctx, filepath.Join(os.Getenv("POSTGRES_BIN"), program), args...)
		cmd.Dir, cmd.Env = dir, []string{"LC_ALL=C", "PGDATA=data", "PGHOST=" + dir, "PGUSER=custom_vault"}
		cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGQUIT, Credential: &syscall.Credential{Uid: nobody, Gid: nobody}}
		if !d.root {
			cmd.SysProcAttr.Credential = nil
			mapUser(cmd.SysProcAttr, nobody, nobody)
		}
		return cmd
	}
	d.output(command("initdb", "-U", "custom_vault", "--pwfile", "database/password", "-E", "UTF8", "--no-sync"))
	for i := range args {
		args[i] = strings.Replace(args[i], "/etc/custom-vault-db", dir+"/database", 1)
	}
	d.background("postgres", command(args[0], append(args[1:], "-k", dir)...), syscall.SIGINT)
	d.until("PostgreSQL", func() bool { return command("createdb", "custom_vault").Run() == nil })
	d.say("PostgreSQL runs with the shipped settings")
}
