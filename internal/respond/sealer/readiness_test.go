package sealer

import (
	"os"
	"path/filepath"
	"testing"

	"custom-vault/internal/vault/vaultclient"
)

func TestARaftStandbyNeedsItsService(t *testing.T) {
	for _, c := range []struct {
		status  vaultclient.SealStatus
		service *Service
		want    bool
	}{
		{vaultclient.SealStatus{StorageType: "raft"}, nil, false},
		{vaultclient.SealStatus{StorageType: "raft"}, &Service{}, true},
		{vaultclient.SealStatus{StorageType: "consul"}, nil, true},
		{vaultclient.SealStatus{StorageType: "raft", OpenBao: true}, nil, true},
	} {
		l := inspection{node: "n"}
		l.judgeRole(Node{Service: c.service}, c.status, vaultclient.Leader{HAEnabled: true}, nil)
		if WouldSeal("n", l.found) != c.want {
			t.Errorf("%+v: %v", c, l.found)
		}
	}
}

func TestBothQueuesAreRead(t *testing.T) {
	home := t.TempDir()
	if err := os.MkdirAll(filepath.Join(home, "etc/shared"), 0o700); err != nil {
		t.Fatal(err)
	}
	const large = "<client_buffer><queue_size>100000</queue_size><events_per_second>1000</events_per_second></client_buffer></agent_config>"
	for _, step := range []struct {
		file, text    string
		queue, buffer Verdict
	}{
		{"ossec.conf", "<ossec_config></ossec_config>", Doubtful, Doubtful},
		{"client.keys", "001 vault-1 any 01", Doubtful, Doubtful},
		{"local_internal_options.conf", "#logcollector.queue_size=1\nlogcollector.queue_size=200000\n", Good, Doubtful},
		{"shared/agent.conf", `<agent_config name="^web$">` + large, Good, Doubtful},
		{"shared/agent.conf", `<agent_config name="^vault-1$">` + large, Good, Good},
	} {
		if err := os.WriteFile(filepath.Join(home, "etc", step.file), []byte(step.text), 0o600); err != nil {
			t.Fatal(err)
		}
		if found := queues(home); found[0].Verdict != step.queue || found[1].Verdict != step.buffer {
			t.Errorf("after %s: %v", step.file, found)
		}
	}
}
