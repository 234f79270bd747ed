package setup

import (
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/platform/exit"
	"custom-vault/internal/respond/sealer"
	"custom-vault/internal/wazuh/manager"
	"custom-vault/test/testbed"
	"custom-vault/test/vaultfake"
)

func noError(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

func textOf(t *testing.T, path ...string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(path...))
	noError(t, err)
	return string(text)
}

// deployment answers for Vault on hosts, or for the chart if the target is kubernetes. Its folder is below dir.
func deployment(t *testing.T, target, dir string) *Setup {
	certificates := t.TempDir()
	noError(t, vaultfake.WriteFiles(certificates))
	s := &Setup{Answers: Default(), Print: filepath.Join(dir, "custom-vault"), Version: "1.2.0~rc1", Out: io.Discard}
	s.Deploy, s.VaultCA = target, filepath.Join(certificates, "ca.pem")
	if target == "kubernetes" {
		s.VaultChart, s.ScaleToZero = "secrets/bank-vault", true
	} else {
		s.Nodes, s.APICA = []string{"001=https://vault-1.example.com:8200"}, filepath.Join(certificates, "cert.pem")
	}
	return s
}

func TestFilesForContainersAreTakenByTheProgramsThatReadThem(t *testing.T) {
	t.Parallel()
	for target, seal := range map[string]string{
		"docker": "nodes/vault-1.example.com", "docker-cluster": "nodes/vault-1.example.com", "kubernetes": "vault",
	} {
		s := deployment(t, target, t.TempDir())
		noError(t, s.deploy())
		armed := strings.Replace(textOf(t, s.Print, "config/config.yml"), "seal: observe", "seal: armed", 1)
		cfg, err := config.File{Text: []byte(armed)}.Check(nil)
		if err != nil || !cfg.Wazuh.Sidecar || (cfg.Store.URL == "") != (target == "docker") || len(cfg.Doubts()) > 0 {
			t.Errorf("%s: %v, store %q, doubts %q", target, err, cfg.Store.URL, cfg.Doubts())
		}
		if _, err := sealer.ParseConfig([]byte(textOf(t, s.Print, seal, "vault-seal.yml"))); err != nil {
			t.Errorf("%s: %v", target, err)
		}
	}
}

func TestTheConsoleIsExposedOnlyOnRequest(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ target, url, file, want string }{
		{"docker", "https://console.example.com", "compose.yml", `"443:8443"`},
		{"docker", "https://console.example.com:9443", "compose.yml", `"9443:8443"`},
		{"docker-cluster", "https://console.example.com", "compose.yml", `"8444:8443"`},
		{"kubernetes", "https://console.example.com", "kustomization.yaml", "- console.yaml"},
	} {
		for _, url := range []string{"", c.url} {
			s := deployment(t, c.target, t.TempDir())
			s.ConsoleURL = url
			noError(t, s.deploy())
			cfg, err := config.File{Text: []byte(textOf(t, s.Print, "config/config.yml"))}.Check(nil)
			noError(t, err)
			listens := cfg.Console.Listen == "0.0.0.0:8443"
			isExposed := strings.Contains(textOf(t, s.Print, c.file), c.want)
			if wanted := url != ""; cfg.Console.URL != url || listens != wanted || isExposed != wanted {
				t.Errorf("%s with %q: console %+v, exposed %t", c.target, url, cfg.Console, isExposed)
			}
		}
	}
}

func TestASecondRunKeepsSecretsTheConfigurationAndTheIdsOfRules(t *testing.T) {
	t.Parallel()
	s := deployment(t, "docker-cluster", t.TempDir())
	retired := filepath.Join(s.Print, "rules/vault_rules_retired.xml")
	noError(t, s.deploy(), os.WriteFile(filepath.Join(s.Print, "config/config.yml"), []byte("# mine"), 0o644), os.WriteFile(retired, nil, 0o644),
		manager.RuleBase(110600).Write(s.Print, manager.Variant{Levels: manager.QuietLevels, Profile: manager.Busy}, false))
	kept := make(map[string]string)
	for _, name := range []string{
		"config/config.yml", "config/store-ca.pem", "secrets/order.key", "secrets/order.pub", "secrets/wazuh-api-password",
		"secrets/store-password", "database/password", "database/tls.key", "rules/vault_rules.xml",
	} {
		kept[name] = textOf(t, s.Print, name)
	}
	s.Version = "1.3.0"
	noError(t, s.deploy())
	for name, before := range kept {
		if textOf(t, s.Print, name) != before {
			t.Errorf("%s has changed", name)
		}
	}
	if exists(retired) || !strings.Contains(textOf(t, s.Print, "compose.yml"), "custom-vault:1.3.0") {
		t.Error("files of the release before are left")
	}
}

func TestWrongAnswersForContainersWriteNothing(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]func(*Setup){
		"an unknown target":        func(s *Setup) { s.Deploy = "swarm" },
		"no agent":                 func(s *Setup) { s.Nodes = []string{"https://vault:8200"} },
		"plain http":               func(s *Setup) { s.Nodes = []string{"001=http://vault:8200"} },
		"a quote in an address":    func(s *Setup) { s.Nodes = []string{`001=https://vault:8200/"`} },
		"a quote in the image":     func(s *Setup) { s.Image = `a", privileged: true` },
		"a command in a path":      func(s *Setup) { s.AuditLog = "/$(id)" },
		"the chart beside Docker":  func(s *Setup) { s.Nodes, s.VaultChart = nil, "vault/vault" },
		"a quote in the console":   func(s *Setup) { s.ConsoleURL = `https://c", listen: "` },
		"a console without a name": func(s *Setup) { s.ConsoleURL = "https://10.0.0.1" },
		"nothing to scale":         func(s *Setup) { s.ScaleToZero = true },
		"a password in the store":  func(s *Setup) { s.StoreURL, s.StoreCA = "postgres://u:p@db/d", s.VaultCA },
		"an administrator's token": func(s *Setup) { s.VaultToken = "token" },
	} {
		s := deployment(t, "docker", t.TempDir())
		change(s)
		if coded, is := errors.AsType[*exit.Error](s.deploy()); !is || coded.Code != exit.Usage || exists(s.Print) {
			t.Errorf("%s: %v", name, coded)
		}
	}
}

func TestTheManagersScriptReplacesOurRulesAndLeavesOthers(t *testing.T) {
	t.Parallel()
	s, etc := deployment(t, "docker", t.TempDir()), t.TempDir()
	install := func() error {
		return exec.Command("bash", filepath.Join(s.Print, "install-rules.sh"), s.Print, etc).Run()
	}
	noError(t, s.deploy(), os.Mkdir(etc+"/rules", 0o700), os.Mkdir(etc+"/decoders", 0o700), os.WriteFile(etc+"/rules/local_rules.xml", nil, 0o600),
		install(), os.Remove(s.Print+"/rules/vault_rules_openbao.xml"), install())
	for name, there := range map[string]bool{
		"rules/local_rules.xml": true, "rules/vault_rules.xml": true, "decoders/0000-vault_decoders.xml": true, "rules/vault_rules_openbao.xml": false,
	} {
		if exists(filepath.Join(etc, name)) != there {
			t.Errorf("%s: want it there: %v", name, there)
		}
	}
}

func TestTheAuditLogIsRotatedAndVaultIsTold(t *testing.T) {
	t.Parallel()
	s, log := deployment(t, "kubernetes", t.TempDir()), filepath.Join(t.TempDir(), "audit.log")
	vault := exec.Command("env", "--default-signal=HUP", "sleep", "600") // ends at a SIGHUP
	noError(t, s.deploy(), os.WriteFile(log, []byte("new"), 0o600), os.WriteFile(log+".1", []byte("old"), 0o600), vault.Start())
	rotate := exec.CommandContext(t.Context(), "sh", filepath.Join(s.Print, "vault/rotate.sh"), log, "3", "0.05", strconv.Itoa(vault.Process.Pid))
	noError(t, rotate.Start())
	t.Cleanup(func() { rotate.Wait() })
	defer time.AfterFunc(testbed.Patience, func() { vault.Process.Kill() }).Stop()
	vault.Wait()
	noError(t, os.WriteFile(log, nil, 0o600))
	if signal := vault.ProcessState.Sys().(syscall.WaitStatus).Signal(); signal != syscall.SIGHUP || textOf(t, log+".1")+textOf(t, log+".2") != "newold" {
		t.Errorf("signal %v, files %q and %q", signal, textOf(t, log+".1"), textOf(t, log+".2"))
	}
}
