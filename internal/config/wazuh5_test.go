package config

import "testing"

func TestTheVersionChoosesTheFiles(t *testing.T) {
	tests := []struct{ text, alerts, journal string }{
		{"{}", "/var/ossec/logs/alerts/alerts.json", "/var/ossec/queue/custom-vault/journal"},
		{"{version: 5.0}", "/var/wazuh-manager/logs/custom-vault/custom-vault.json", "/var/lib/custom-vault/journal"},
		{"{version: 5.0.1, home: /opt/w}", "/opt/w/logs/custom-vault/custom-vault.json", "/var/lib/custom-vault/journal"},
		{"{version: 5.0, engine_file: /mnt/v/custom-vault.json}", "/mnt/v/custom-vault.json", "/var/lib/custom-vault/journal"},
	}
	for _, tt := range tests {
		cfg, err := parse([]byte("wazuh: "+tt.text), nil)
		if err != nil {
			t.Fatalf("%s: %v", tt.text, err)
		}
		if cfg.Wazuh.AlertsFile() != tt.alerts || cfg.Wazuh.JournalDir() != tt.journal {
			t.Errorf("%s: alerts in %s, journal in %s", tt.text, cfg.Wazuh.AlertsFile(), cfg.Wazuh.JournalDir())
		}
	}
	for _, text := range []string{"{version: 6.0}", "{version: 5.0, engine_file: logs/other.json}"} {
		if _, err := parse([]byte("wazuh: "+text), nil); err == nil {
			t.Errorf("%s was accepted", text)
		}
	}
}
