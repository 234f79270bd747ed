package container

import (
	"crypto/rand"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"custom-vault/lab/testbed/scratch"
	"custom-vault/lab/wazuh/agent"
	"custom-vault/lab/wazuh/serverapi"
)

// docker plays single-node of wazuh-docker, with Vault on a host. The order goes through the Wazuh API and the agent.
func (d *demo) docker() {
	const auditLog = "/var/log/vault_audit.log"
	d.startVault()
	home, admin := d.folder("ossec", 0o755, 0, 0), serverapi.User{Name: "wazuh", Password: "Aa1!" + rand.Text(), Admin: true}
	answers := []string{"--deploy", "docker", "--node", "001=https://localhost:8200"}
	d.setup(answers...) // the manager needs the rules before it has a certificate
	node := agent.Config{
		ID: "001", Name: "vault-1", Groups: []string{"vault"}, Home: d.path("agent"),
		Files: d.logs(auditLog, "/var/log/vault/vault.log"),
	}
	d.startManager(home, node, admin)
	d.setup(append(answers, "--api-ca", d.manager.CAFile())...)
	d.must(os.Rename(d.files("config/config.yml.new"), d.files("config/config.yml")))
	d.must(os.WriteFile(d.path("password"), []byte(admin.Password), 0o600))
	d.run("bash", d.files("wazuh-api.sh"), d.path("password"))
	d.prepareVault()
	d.replace(d.files("config/config.yml"), `{agent: "001", location`, "{agent_group: vault, location") // the other act goes by name
	d.installNode(node.Home)
	d.own(d.files("config"), 65532, 0)
	d.own(d.files("secrets"), 65532, 0)

	daemon := d.service(d.document(d.files("compose.yml")).Get("services.custom-vault"), map[string]string{
		"wazuh_logs": filepath.Join(home, "logs"), "wazuh_queue": filepath.Join(home, "queue"),
	})
	d.start("enrich", daemon)
	d.story(daemon)
}

// installNode puts the files of setup on a stand-in for the Vault node, whose /etc is a folder of the demo.
func (d *demo) installNode(home string) {
	etc, bin := d.files("nodes/localhost"), filepath.Join(home, "active-response/bin")
	config := filepath.Join(etc, "vault-seal.yml")
	d.replace(config, "/etc/vault-seal", etc)
	d.must(os.MkdirAll(bin, 0o755), os.MkdirAll(filepath.Join(home, "etc"), 0o755))
	d.must(os.WriteFile(filepath.Join(home, "etc/client.keys"), []byte("001 vault-1 any 0123456789abcdef\n"), 0o640))
	d.run("cp", filepath.Join(d.image.Root, "usr/bin/vault-seal"), filepath.Join(bin, "installed"))
	for name, command := range map[string]string{"vault-seal": `"$@"`, "vault-seal-drill": "drill"} {
		script := fmt.Appendf(nil, "#!/bin/sh\nexec '%s/installed' -config '%s' %s\n", bin, config, command)
		d.must(scratch.WriteProgram(filepath.Join(bin, name), script, 0o750))
	}
}

// service is the container of a compose service. Volumes that are not named begin as the image's folder is.
func (d *demo) service(service gjson.Result, volumes map[string]string) spec {
	s := d.image
	s.Mounts, s.Hostname = slices.Clone(s.Mounts), service.Get("hostname").Str
	if _, err := fmt.Sscanf(service.Get("user").Str, "%d:%d", &s.UID, &s.GID); err != nil || !service.Get("read_only").Bool() {
		d.must(fmt.Errorf("the service has no user, or no read-only root: %s", service))
	}
	for _, volume := range texts(service.Get("volumes")) {
		parts := append(strings.Split(volume, ":"), "")
		from, to := volumes[parts[0]], parts[1]
		if strings.HasPrefix(parts[0], "./") {
			from = d.path(parts[0])
		} else if from == "" {
			from = d.path(parts[0])
			d.run("cp", "-a", filepath.Join(s.Root, to), from)
		}
		s.Mounts = append(s.Mounts, mount{From: from, To: to, ReadOnly: strings.HasPrefix(parts[2], "ro")})
	}
	// Folders in place of tmpfs, since the demo's exec is a second container.
	for i, tmpfs := range texts(service.Get("tmpfs")) {
		to, options, _ := strings.Cut(tmpfs, ":")
		var mode fs.FileMode
		var uid, gid int
		_, _ = fmt.Sscanf(options, "mode=%o,uid=%d,gid=%d", &mode, &uid, &gid) // without an owner it is root's
		s.Mounts = append(s.Mounts, mount{From: d.folder(fmt.Sprint("tmpfs-", i), mode.Perm(), uid, gid), To: to})
	}
	return s
}
