package sealer

import (
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"custom-vault/test/golden"
)

const goodConfig = `
nodes:
  - {name: vault-1, address: "https://127.0.0.1:8200"}
  - name: vault-2
    address: https://127.0.0.1:8202
    server_name: vault-2.example.com
ca_file: /etc/vault.d/ca.pem
token_file: /etc/vault.d/token
timeout: 5s
report_file: /tmp/report.log
`

func TestConfig(t *testing.T) {
	t.Parallel()
	cfg, err := LoadConfig(writeFile(t, "vault-seal.yml", goodConfig, 0o640))
	if err != nil {
		t.Fatal(err)
	}
	if len(cfg.Nodes) != 2 || cfg.Nodes[1] != (Node{Name: "vault-2", Address: "https://127.0.0.1:8202", ServerName: "vault-2.example.com"}) ||
		cfg.Timeout != 5*time.Second || cfg.ReportFile != "/tmp/report.log" || cfg.CAFile != "/etc/vault.d/ca.pem" {
		t.Errorf("read as %+v", cfg)
	}
	short := strings.ReplaceAll(strings.ReplaceAll(goodConfig, "timeout: 5s\n", ""), "report_file: /tmp/report.log\n", "")
	cfg, err = ParseConfig([]byte(short))
	if err != nil || cfg.Timeout != defaultTimeout || cfg.ReportFile != DefaultReportFile {
		t.Errorf("without the optional keys: %+v, %v", cfg, err)
	}
}

func TestTheSampleConfigurationIsOne(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile("../../../packaging/vault-seal.yml")
	if err != nil {
		t.Fatal(err)
	}
	cfg, err := ParseConfig(text)
	if err != nil || len(cfg.Nodes) != 1 || cfg.Timeout != defaultTimeout || cfg.ReportFile != DefaultReportFile {
		t.Errorf("read as %+v, %v", cfg, err)
	}
}

func TestConfigMistakes(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ name, old, new string }{
		{"unknown key", "timeout: 5s", "time_out: 5s"},
		{"unknown key of a node", "server_name:", "servername:"},
		{"key given twice", "timeout: 5s", "timeout: 5s\ntimeout: 6s"},
		{"wrong type", "timeout: 5s", "timeout: [5]"},
		{"number without unit", "timeout: 5s", "timeout: 5"},
		{"too long a time", "timeout: 5s", "timeout: 1h"},
		{"second document", "timeout: 5s", "timeout: 5s\n---\nnodes: []"},
		{"no nodes", goodConfig, "ca_file: /a"},
		{"empty", goodConfig, ""},
		{"name with a space", "vault-2\n", "vault 2\n"},
		{"name twice", "vault-2\n", "vault-1\n"},
		{"name that reports use for no node", "vault-2\n", "none\n"},
		{"no name", "name: vault-2", "name: ''"},
		{"plain http", "https://127.0.0.1:8202", "http://127.0.0.1:8202"},
		{"relative CA file", "/etc/vault.d/ca.pem", "ca.pem"},
		{"relative token file", "/etc/vault.d/token", "token"},
		{"no report file", "report_file: /tmp/report.log", "report_file: ''"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			text := strings.Replace(goodConfig, c.old, c.new, 1)
			if text == goodConfig {
				t.Fatal("the mistake is not in the text")
			}
			_, err := LoadConfig(writeFile(t, "vault-seal.yml", text, 0o640))
			golden.CheckError(t, "", err)
		})
	}
}

func TestAConfigurationThatOthersCanChangeIsNotBelieved(t *testing.T) {
	t.Parallel()
	for _, mode := range []os.FileMode{0o660, 0o602, 0o666} {
		_, err := LoadConfig(writeFile(t, "vault-seal.yml", goodConfig, mode))
		golden.CheckError(t, mode.String(), err)
	}
}

func TestConfigFilesThatAreNone(t *testing.T) {
	t.Parallel()
	fifo := filepath.Join(t.TempDir(), "fifo")
	if err := syscall.Mkfifo(fifo, 0o600); err != nil {
		t.Fatal(err)
	}
	for name, path := range map[string]string{
		"missing":   filepath.Join(t.TempDir(), "missing"),
		"a folder":  t.TempDir(),
		"a FIFO":    fifo,
		"too large": writeFile(t, "big", strings.Repeat("#", maxConfigFile+1), 0o600),
	} {
		_, err := LoadConfig(path)
		golden.CheckError(t, name, err)
	}
}

// An upgrade must not lose the configuration that works.
func TestTheFormerConfigurationIsReadWhereThereIsNoOther(t *testing.T) {
	t.Parallel()
	now, former := filepath.Join(t.TempDir(), "vault-seal.yml"), filepath.Join(t.TempDir(), "vault-seal.yml")
	want := func(want, when string) {
		t.Helper()
		if got, isFormer := FindConfig(now, former); got != want || isFormer != (want == former) {
			t.Errorf("%s: %s is read, want %s", when, got, want)
		}
	}
	want(now, "neither is there")
	for _, path := range []string{former, now} {
		if err := os.WriteFile(path, nil, 0o600); err != nil {
			t.Fatal(err)
		}
		want(path, "one more is there")
	}
}

// A package for many machines cannot know what is on them: it brings the sample.
func TestTheSampleDoesNotHideAFormerConfiguration(t *testing.T) {
	t.Parallel()
	sample, err := os.ReadFile("../../../packaging/vault-seal.yml")
	if err != nil {
		t.Fatal(err)
	}
	token := filepath.Join(t.TempDir(), "token")
	now := writeFile(t, "vault-seal.yml", strings.ReplaceAll(string(sample), "/etc/vault-seal/token", token), 0o600)
	former := writeFile(t, "former.yml", "", 0o600)
	if got, isFormer := FindConfig(now, former); got != former || !isFormer {
		t.Errorf("before the sample's token is made, %s is read", got)
	}
	if err := os.WriteFile(token, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if got, isFormer := FindConfig(now, former); got != now || isFormer {
		t.Errorf("with a token, %s is read", got)
	}
	if got, _ := FindConfig(now, "missing"); got != now {
		t.Errorf("without a former one, %s is read", got)
	}
}
