package manager

import (
	"net/netip"
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"

	"custom-vault/test/golden"
)

// home is a manager's home with some files.
func home(t *testing.T, files map[string]string) string {
	t.Helper()
	dir := t.TempDir()
	for name, text := range files {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o640); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

func TestWhatAManagerIs(t *testing.T) {
	t.Parallel()
	dir := home(t, map[string]string{
		"etc/ossec.conf": `<ossec_config><global><jsonout_output>no</jsonout_output></global><alerts><log_alert_level>5</log_alert_level></alerts>
			<cluster><name>soc</name><node_name>wazuh-2</node_name><node_type>worker</node_type><disabled>no</disabled></cluster></ossec_config>`,
		"bin/wazuh-control":          "#!/bin/sh\nVERSION=\"v4.14.4\"\nREVISION=\"rc2\"\n",
		"api/configuration/api.yaml": "# port: 1\nport: 55443 # ours\nhttps:\n  enabled: yes\n  cert: \"own.crt\"\n",
		"etc/client.keys":            "001 vault-1 10.0.0.1 0123\n002 vault-2 any 0123\n003 !gone 10.0.0.3 0123\n#004 gone any 0123\n005 web 10.1.0.0/16 0123\n",
	})
	m, err := Inspect(dir)
	if err != nil {
		t.Fatal(err)
	}
	if m.Version != "4.14.4" || m.WritesAlerts() || m.LowestLevel() != 5 {
		t.Errorf("version %q, writes alerts %v, from level %d", m.Version, m.WritesAlerts(), m.LowestLevel())
	}
	if diff := cmp.Diff(Cluster{"soc", "wazuh-2", "worker"}, m.Cluster); diff != "" {
		t.Error(diff)
	}
	if want := (API{55443, filepath.Join(dir, "api/configuration/ssl/own.crt")}); m.API != want {
		t.Errorf("API %+v, want %+v", m.API, want)
	}
	want := []Agent{{"001", "vault-1", netip.MustParsePrefix("10.0.0.1/32")}, {"002", "vault-2", netip.Prefix{}}, {"005", "web", netip.MustParsePrefix("10.1.0.0/16")}}
	if diff := cmp.Diff(want, m.Agents, cmp.Comparer(func(a, b netip.Prefix) bool { return a == b })); diff != "" {
		t.Error(diff)
	}
}

func TestAManagerWithTheDefaults(t *testing.T) {
	t.Parallel()
	m, err := Inspect(home(t, map[string]string{"etc/ossec.conf": "<ossec_config><cluster><disabled>yes</disabled></cluster></ossec_config>"}))
	if err != nil {
		t.Fatal(err)
	}
	if m.Version != "" || m.Cluster != (Cluster{}) || m.API.Port != 55000 || !m.WritesAlerts() || m.LowestLevel() != 1 || m.Rules.There {
		t.Errorf("%+v", m)
	}
}

func TestWhatIsNoManager(t *testing.T) {
	t.Parallel()
	for _, files := range []string{"", "<ossec_config>"} {
		dir := t.TempDir()
		if files != "" {
			dir = home(t, map[string]string{"etc/ossec.conf": files})
		}
		_, err := Inspect(dir)
		golden.CheckError(t, files, err)
	}
}
