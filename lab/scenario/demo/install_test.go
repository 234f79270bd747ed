package demo

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// What the installer leaves to be done names files as they are called, and programs may be run and folders entered as
// docs/install.md says, whatever umask it was run under.
func TestInstallerLeavesWhatItNames(t *testing.T) {
	t.Parallel()
	root := t.TempDir()
	for _, role := range []string{"manager", "agent"} {
		install := exec.Command("sh", "-c", "umask 077 && bash packaging/install.sh "+role)
		install.Dir = filepath.Join("..", "..", "..")
		install.Env = []string{"PATH=" + os.Getenv("PATH"), "DESTDIR=" + root, "BIN=build/bin"}
		out, err := install.CombinedOutput()
		if err != nil {
			t.Fatalf("%s: %v\n%s", role, err, out)
		}
		for line := range strings.Lines(string(out)) {
			if words := strings.Fields(line); len(words) == 3 && words[0] == "chown" {
				if _, err := os.Lstat(filepath.Join(root, words[2])); err != nil {
					t.Errorf("%s: %q names what is not there", role, strings.TrimSpace(line))
				}
			}
		}
	}
	for name, mode := range map[string]os.FileMode{
		"usr/bin/enrich":                                 0o755,
		"usr/share/custom-vault":                         0o755,
		"usr/share/doc/custom-vault/operate.md":          0o644,
		"var/ossec/integrations/custom-vault":            0o750,
		"var/ossec/queue/custom-vault":                   0o750,
		"var/ossec/queue/custom-vault/journal":           0o770,
		"etc/custom-vault":                               0o750,
		"etc/custom-vault/config.yml":                    0o640,
		"etc/custom-vault/secrets":                       0o700,
		"var/lib/custom-vault":                           0o700,
		"var/ossec/active-response/bin/vault-seal":       0o750,
		"var/ossec/active-response/bin/vault-seal-drill": 0o750,
		"var/ossec/var/vault-seal":                       0o700,
		"etc/vault-seal":                                 0o700,
		"etc/vault-seal/vault-seal.yml":                  0o640,
		"var/ossec/etc/decoders/0000-vault_decoders.xml": 0o660,
		"var/ossec/etc/rules/vault_rules.xml":            0o660,
	} {
		info, err := os.Lstat(filepath.Join(root, name))
		if err != nil {
			t.Error(err)
		} else if got := info.Mode().Perm(); got != mode {
			t.Errorf("%s has mode %04o, want %04o", name, got, mode)
		}
	}
}

// An agent whose files are where earlier releases had them goes on working: nothing that would be read in their place
// is installed. What the installer says to do then moves them.
func TestAnUpgradeKeepsTheAgentsConfiguration(t *testing.T) {
	t.Parallel()
	root := t.TempDir()
	former, now := filepath.Join(root, "etc/vault.d"), filepath.Join(root, "etc/vault-seal")
	if err := os.MkdirAll(former, 0o755); err != nil {
		t.Fatal(err)
	}
	for name, text := range map[string]string{
		"vault-seal.yml": "ca_file: /etc/vault.d/vault-ca.pem\ntoken_file: /etc/vault.d/vault-seal.token\n", "vault-seal.token": "hvs.x\n", "vault-ca.pem": "CA\n",
	} {
		if err := os.WriteFile(filepath.Join(former, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	install := exec.Command("bash", "packaging/install.sh", "agent")
	install.Dir = filepath.Join("..", "..", "..")
	install.Env = []string{"PATH=" + os.Getenv("PATH"), "DESTDIR=" + root, "BIN=build/bin"}
	out, err := install.CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	if entries, err := os.ReadDir(now); err != nil || len(entries) != 0 {
		t.Fatalf("installed beside the former configuration: %v, %v", entries, err)
	}
	_, advice, _ := strings.Cut(string(out), "as root:\n")
	advice, _, _ = strings.Cut(advice, "still to be done")
	// Below DESTDIR, the names in the file's text stay as they are.
	advice = strings.NewReplacer(" /etc/", " "+root+"/etc/").Replace(advice)
	if out, err := exec.Command("sh", "-ec", advice).CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s\n%s", err, out, advice)
	}
	text, err := os.ReadFile(filepath.Join(now, "vault-seal.yml"))
	if want := "ca_file: /etc/vault-seal/vault-ca.pem\ntoken_file: /etc/vault-seal/token\n"; err != nil || string(text) != want {
		t.Errorf("moved as %q, %v", text, err)
	}
	if info, err := os.Stat(filepath.Join(now, "token")); err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("the token: %v, %v", info, err)
	}
}
