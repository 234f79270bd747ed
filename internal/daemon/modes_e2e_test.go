package daemon_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/tidwall/gjson"

	"custom-vault/test/vaultfake"
)

func TestTheModeOfEachResponseIsShown(t *testing.T) {
	t.Parallel()
	node, err := vaultfake.Start(vaultfake.Good, "t", "own")
	must(t, err)
	t.Cleanup(node.Close)
	m := newMachine(t)
	m.arm(newWazuhAPI(t, func(string) string { return orderSent }), "observe", node)
	must(t, os.WriteFile(m.path("token"), []byte("t"), 0o600))
	must(t, os.WriteFile(m.path("responder"), []byte("r"), 0o600))
	m.edit("{name: c1,", fmt.Sprintf("{name: c1, token_file: %s, responder_token_file: %s,", m.path("token"), m.path("responder")))
	m.edit("decide: {", "metrics: {listen: \"unix:"+m.path("metrics")+"\"}\ndecide: {revoke: armed, disable: approve, ")
	m.start()

	m.says("revoke=armed")
	m.says("disable=approve")
	m.says(`seal="observed only"`)
	_, status := m.statusSays("--json")
	metrics := m.metrics()
	for action, want := range map[string]string{"revoke": "armed", "disable": "approve", "seal": "observe"} {
		if got := gjson.Get(status, "modes."+action).Str; got != want {
			t.Errorf("status has %s as %q", action, got)
		}
		for _, mode := range []string{"off", "observe", "approve", "armed"} {
			value := 0
			if mode == want {
				value = 1
			}
			if line := fmt.Sprintf("custom_vault_response_mode{action=%q,mode=%q} %d\n", action, mode, value); !strings.Contains(metrics, line) {
				t.Errorf("the metrics lack %s", line)
			}
		}
	}
}
