package setup

import (
	"bytes"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"custom-vault/internal/cli/changeset"
	"custom-vault/internal/cli/setup/deploy"
	"custom-vault/internal/config"
	"custom-vault/internal/platform/exit"
	"custom-vault/internal/platform/smallfile"
	"custom-vault/internal/respond/orderkey"
)

// deploy writes the files for containers into a folder, and changes nothing else. It needs no manager and no root. A
// second run keeps keys, passwords, tokens and the daemon's configuration.
func (s *Setup) deploy() (err error) {
	if s.Print != "" {
		if s.Print, err = filepath.Abs(s.Print); err != nil {
			return err
		}
	}
	if err := s.checkDeploy(); err != nil {
		return exit.With(exit.Usage, err)
	}
	if there, _ := os.ReadDir(s.Print); len(there) > 0 && !exists(filepath.Join(s.Print, "install-rules.sh")) { // if it cannot be read, writing fails
		return fmt.Errorf("%s is not empty, and --deploy has not made it: name a new folder", s.Print)
	}
	site, err := s.site()
	if err != nil {
		return err
	}
	files, err := site.Files()
	if err != nil {
		return err
	}
	if _, err := (config.File{Name: files[0].Name, Text: files[0].Text}).Check(nil); err != nil {
		return exit.With(exit.Usage, err)
	}
	secrets, err := s.credentials(site)
	if err == nil {
		err = s.writeAll(append(files, secrets...))
	}
	if err == nil && site.API {
		err = s.printAccount(changeset.State{Text: []byte(rightsFor(site.Cluster))}, ".")
	}
	if err != nil {
		return err
	}
	s.say("The files are in %s. They contain secrets, so do not commit them unencrypted. Nothing else "+
		"has changed.\n%s", s.Print, s.deploySteps(site))
	return nil
}

// credentials are the keys, passwords and certificates, and what the nodes need.
func (s *Setup) credentials(site deploy.Site) (files []deploy.File, err error) {
	public := func(name string, text []byte) {
		files = append(files, deploy.File{Name: name, Text: text, Mode: 0o644})
	}
	// secret adds a file unless an earlier run has made it, and gives what it holds.
	secret := func(name string, fresh []byte) []byte {
		text, failed := smallfile.Read(filepath.Join(s.Print, name), smallfile.Want{What: "secret file", Most: maxCertificates})
		if errors.Is(failed, fs.ErrNotExist) {
			text, failed = fresh, nil
			files = append(files, deploy.File{Name: name, Text: text, Mode: 0o400})
		}
		err = errors.Join(err, failed)
		return text
	}
	must := func(text []byte, failed error) []byte { err = errors.Join(err, failed); return text }

	ca := must(readCertificates(s.VaultCA))
	keys := must(orderkey.PublicOf(secret("secrets/order.key", must(orderkey.New()))))
	if rotated, failed := os.ReadFile(filepath.Join(s.Print, "secrets/order.pub")); failed == nil && bytes.Contains(rotated, keys) {
		keys = rotated // during a rotation it has the next key, too
	}
	public("config/vault-ca.pem", ca)
	public("secrets/order.pub", keys)
	if site.API {
		secret("secrets/wazuh-api-password", []byte("Aa1!"+rand.Text()+"\n")) // the API wants one of each
		public("config/wazuh-api.pem", s.api.trusted)
		public("wazuh-api.pem", s.api.trusted)
	}
	if site.OwnDatabase() {
		certificate, key, failed := deploy.DatabaseKeyPair(time.Now())
		secret("database/tls.key", must(key, failed))
		public("config/store-ca.pem", secret("database/tls.crt", certificate))
		secret("database/password", secret("secrets/store-password", []byte(rand.Text()+"\n")))
	} else if site.Shared() {
		public("config/store-ca.pem", must(readCertificates(s.StoreCA)))
	}
	if site.Chart != nil {
		public("vault/vault-ca.pem", ca)
		public("vault/order.pub", keys)
		secret("vault/token", nil) // the pods have to run before Vault can make it
		return files, err
	}
	for _, node := range site.Cluster.Nodes {
		dir := "nodes/" + node.Name + "/"
		public(dir+"vault-ca.pem", ca)
		public(dir+"order.pub", keys)
		public(dir+"vault-seal.yml", append(sealConfig(site.Cluster, node, s.VaultUnit), s.serveSection(node, nil)...))
		public(dir+blocksFile, s.blocks(site.Cluster, node))
	}
	return files, err
}

// writeAll replaces the rules whole, so that none of an earlier release stays. Only the top folder and those with secrets
// are closed: containers read the others as users of their own.
func (s *Setup) writeAll(files []deploy.File) error {
	old, _ := filepath.Glob(filepath.Join(s.Print, "*", "*vault_*.xml")) // then there are none
	for _, path := range old {
		if err := os.Remove(path); err != nil {
			return err
		}
	}
	if err := os.MkdirAll(s.Print, 0o700); err != nil {
		return err
	}
	for _, file := range files {
		path := filepath.Join(s.Print, file.Name)
		if file.Keep && exists(path) {
			if there, _ := os.ReadFile(path); !bytes.Equal(there, file.Text) { // one that cannot be read differs
				s.say("%s has your changes, so it is kept. The new version is in %[1]s.new.", path)
				path += ".new"
			} else {
				continue
			}
		}
		dir, mode := filepath.Dir(path), fs.FileMode(0o755)
		if name := filepath.Dir(file.Name); name == "." || name == "secrets" || name == "database" {
			mode = 0o700
		}
		if err := errors.Join(os.MkdirAll(dir, mode), os.Chmod(dir, mode)); err != nil {
			return err
		}
		err := smallfile.ReplaceBy(path, func(fresh *os.File) error {
			_, err := fresh.Write(file.Text)
			return errors.Join(err, fresh.Chmod(file.Mode))
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// deploySteps is what a person has to do next, from the folder above ours.
func (s *Setup) deploySteps(site deploy.Site) string {
	var out bytes.Buffer
	dir, steps := site.Folder, 0
	step := func(wanted bool, what, commands string, args ...any) {
		if wanted {
			steps++
			fmt.Fprintf(&out, "\n%d. %s\n", steps, what)
			for line := range bytes.Lines(fmt.Appendf(nil, commands, args...)) {
				fmt.Fprintf(&out, "     %s", line)
			}
		}
	}
	fmt.Fprintf(&out, "\nIn %s:\n", filepath.Dir(s.Print))
	if site.Chart != nil {
		step(true, "Give Vault's pods the containers. For a Vault that runs already, read docs/kubernetes.md first.",
			"kubectl -n wazuh get secret wazuh-authd-pass -o jsonpath='{.data.authd\\.pass}' | base64 -d > %s/vault/authd.pass\nkubectl apply -k %[1]s/vault\n"+
				"bash %[1]s/vault/upgrade.sh # keeps the release's values; for a new Vault, add: install\n", dir)
	}
	step(site.Chart == nil, "Install custom-vault-agent on each Vault node.", "")
	step(true, "Prepare Vault, with VAULT_ADDR, VAULT_CACERT and an administrator's token:", "bash %s/vault.sh\n", dir)
	step(site.Chart != nil, "Give vault-seal its token:", "kubectl apply -k %s/vault\n", dir)
	step(site.Chart == nil, "Copy each node's files, append "+blocksFile+" to its agent's ossec.conf once, and restart the agent:",
		"scp -p %s/nodes/HOST/* root@HOST:/etc/vault-seal/\n", dir)
	step(site.API, "Make the daemon's user at the Wazuh API:", "bash %s/wazuh-api.sh FILE-WITH-PASSWORD\n", dir)
	step(site.StoreURL != "", "Write the password of the database into "+dir+"/secrets/store-password, with mode 0400.", "")
	hasConsole := site.ConsoleURL != ""
	step(hasConsole, "Add the console's certificate and key, and name its users under console.people in config/config.yml:",
		"install -m 0400 CERTIFICATE %s/secrets/console.pem\ninstall -m 0400 KEY %[1]s/secrets/console.key\n", dir)
	if site.Target == deploy.Kubernetes {
		step(true, "Name this folder under \"components\" in the kustomization.yml of your environment. Then, which restarts the managers:",
			"kubectl apply -k .\nkubectl -n wazuh exec wazuh-manager-worker-0 -c custom-vault -- enrich check\n")
	} else {
		step(true, "Give the containers' users their files:", "sudo chown -R 65532 %s/config %[1]s/secrets\n", dir)
		if site.OwnDatabase() {
			fmt.Fprintf(&out, "     sudo chown -R 999 %s/database\n", dir)
		}
		step(true, "Start it, which restarts the manager:",
			"docker compose -f docker-compose.yml -f %s/compose.yml up -d\ndocker compose -f docker-compose.yml -f %[1]s/compose.yml exec custom-vault enrich check\n", dir)
	}
	const balance = "Only the leader serves the console. Point a load balancer, with an HTTPS health check of /healthz, at "
	step(hasConsole && site.Target == deploy.DockerCluster, balance+"ports 8443 and 8444 of this host.", "")
	step(hasConsole && site.Target == deploy.Kubernetes, balance+"the pods of the Service custom-vault-console.", "")
	step(true, "For ready-made views in Wazuh's dashboard, import them:", importCommand)
	if site.Chart == nil && !site.API {
		out.WriteString("\nWithout --api-ca, custom-vault cannot tell the agents to seal Vault.\n")
	}
	return out.String()
}
