package setup

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"custom-vault/internal/config"
	"custom-vault/test/vaultfake"
)

// copiedWorker is a worker with the configuration of a master, whose API keys are given.
func copiedWorker(t *testing.T, keys string) (dir, masters, own string) {
	dir = testManager(t, stock(t))
	_, err := setUp(t, dir, connecting(dir), (*Setup).Do)
	must(t, err)
	certificate := func(path string) string {
		made := t.TempDir()
		noError(t, vaultfake.WriteFiles(made), os.MkdirAll(filepath.Dir(path), 0o750), os.Rename(made+"/cert.pem", path))
		return textOf(t, path)
	}
	masters, own = certificate(dir+"/daemon/wazuh-api.pem"), certificate(dir+"/ossec/api/configuration/ssl/server.crt")
	keys += "    ca_file: " + dir + "/daemon/wazuh-api.pem\n    user: vault-seal\n    password_file: /p\n"
	asWorker := strings.NewReplacer("<node_type>master", "<node_type>worker", "<disabled>yes", "<disabled>no")
	copied := strings.Replace(textOf(t, dir, "daemon/config.yml"), "  api:\n", "  api:\n"+keys, 1)
	noError(t, os.WriteFile(dir+"/ossec/etc/ossec.conf", []byte(asWorker.Replace(textOf(t, dir, "ossec/etc/ossec.conf"))), 0o600),
		os.WriteFile(dir+"/daemon/config.yml", []byte(copied), 0o640))
	return dir, masters, own
}

func TestAWorkerGetsAnAPIThatItCanVerify(t *testing.T) {
	t.Parallel()
	const local, master = "https://localhost:55000", "https://master.example.com:55000"
	for name, c := range map[string]struct {
		keys, flag, addresses, serverName string
		trustsOwn, trustsMaster           bool
	}{
		"its own": {keys: "    addresses: [" + `"` + local + `"]` + "\n", addresses: local, trustsOwn: true},
		"the master's": {keys: "    addresses:\n    - " + local + "\n", flag: master,
			addresses: master, serverName: "localhost", trustsMaster: true},
		"both": {keys: "    addresses:\n      - " + local + "\n      - " + master + "\n    server_name: localhost\n",
			addresses: local + " " + master, serverName: "localhost", trustsOwn: true, trustsMaster: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir, masters, own := copiedWorker(t, c.keys)
			answers := Default()
			answers.Yes, answers.APIAddress = true, c.flag
			said, err := setUp(t, dir, answers, (*Setup).Do)
			must(t, err)
			cfg, err := config.Load(dir + "/daemon/config.yml")
			must(t, err)
			api, trusted := cfg.Wazuh.API, textOf(t, cfg.Wazuh.API.CAFile)
			if strings.Join(api.Addresses, " ") != c.addresses || api.ServerName != c.serverName {
				t.Errorf("%+v", api)
			}
			if strings.Contains(trusted, own) != c.trustsOwn || strings.Contains(trusted, masters) != c.trustsMaster {
				t.Errorf("it trusts\n%s", trusted)
			}
			if !strings.Contains(said, "enrich serve --config ") {
				t.Errorf("it says\n%s", said)
			}
			changesNothing(t, dir, answers)
		})
	}
}

func TestSetupIgnoresNoFlag(t *testing.T) {
	t.Parallel()
	dir := testManager(t, stock(t))
	_, err := setUp(t, dir, connecting(dir), (*Setup).Do)
	must(t, err)
	for flag, give := range map[string]func(*Setup){
		"group":          func(s *Setup) { s.Group = "missing" },
		"cluster":        func(s *Setup) { s.Cluster = "other" },
		"approle":        func(s *Setup) { s.AppRole = true },
		"server-log":     func(s *Setup) { s.ServerLogs = []string{"/other.log"} },
		"node":           func(s *Setup) { s.Nodes = []string{"web=https://127.0.0.1:1"} },
		"api-address":    func(s *Setup) { s.APIAddress = "https://localhost:1" },
		"direct-cert":    func(s *Setup) { s.DirectCert, s.DirectKey = "/c", "/k" },
		"dashboard-user": func(s *Setup) { s.DashboardUser = "x" },
		"vault-replicas": func(s *Setup) { s.VaultReplicas = 5 },
		"restart":        func(s *Setup) { s.Restart, s.Print = true, t.TempDir() },
	} {
		s := setupIn(dir, connecting(dir), t.Output())
		s.Flags = []string{flag}
		give(s)
		err := s.checkMode(false)
		if err == nil {
			err = s.Do(t.Context())
		}
		if err == nil || !strings.Contains(err.Error(), "--"+flag) {
			t.Errorf("--%s: %v", flag, err)
		}
	}
	answers := connecting(dir)
	answers.AppRole = true
	if said, err := setUp(t, dir, answers, (*Setup).Do); err != nil || !strings.Contains(said, "WARNING: --approle") {
		t.Errorf("from a file of answers: %v\n%s", err, said)
	}
}
