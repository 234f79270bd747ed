package watch

import (
	"testing"

	"custom-vault/internal/config"
	"custom-vault/internal/wazuhapi"
)

// To isolate the wrong machine is an outage, so only one is named that surely is the right one.
func TestAMachineIsNamedByItsAgent(t *testing.T) {
	t.Parallel()
	var h Hosts
	if got := h.At("10.0.0.7"); got != "" {
		t.Errorf("before the manager was asked: %s", got)
	}
	h.set([]wazuhapi.Machine{
		{ID: "000", Name: "manager", IP: "10.0.0.1"}, {ID: "001", Name: "vault-1", IP: "10.0.0.2"}, {ID: "007", Name: "web 7", IP: "10.0.0.7"}, {ID: "008", Name: "six", IP: "2001:db8::8"},
		{ID: "009", Name: "behind", IP: "10.0.0.9"}, {ID: "010", Name: "one address", IP: "10.0.0.9"}, {ID: "011", Name: "any", IP: "any"}, {ID: "012", Name: "itself", IP: "127.0.0.1"},
		{ID: "013", Name: "beside Vault", IP: "10.0.0.2"},
	}, config.Config{Clusters: []config.Cluster{{Nodes: []config.Node{{Agent: "001"}}}}})
	for address, want := range map[string]string{
		"10.0.0.7": `agent 007 ("web 7")`, "::ffff:10.0.0.7": `agent 007 ("web 7")`, "2001:db8::8": "agent 008 (six)",
		"10.0.0.1": "", "10.0.0.2": "", "10.0.0.9": "", "127.0.0.1": "", "10.0.0.77": "", "": "", "any": "",
	} {
		if got := h.At(address); got != want {
			t.Errorf("%s: %q, want %q", address, got, want)
		}
	}
}
