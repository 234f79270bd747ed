package probe

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"custom-vault/internal/wazuh/manager"
)

func TestLimitsAreReportedBeforeTheyAreReached(t *testing.T) {
	t.Parallel()
	line := func(agent, groups string) string {
		return fmt.Sprintf(`{"rule":{"level":3,"id":"100612","groups":[%s]},"agent":{"id":%q},"decoder":{"name":"vault-audit"},`+
			`"data":{"type":"response"}}`+"\n", groups, agent)
	}
	full, busy := line("001", `"vault"`), line("001", `"vault","vault_busy"`)
	for _, c := range []struct {
		tail      string
		perSecond int
		want      string
	}{
		{full, 11, ""},
		{full, 12, "site-busy"},
		{full + line("001", `"web"`), 20, ""},
		{busy, 60, ""},
		{busy, 70, "rule-memory-small"},
		{busy, 300, "hook-near-limit rule-memory-small"},
		{busy, 340, "agent-near-limit hook-near-limit rule-memory-small"},
		{busy + line("002", `"vault","vault_busy"`), 340, "hook-near-limit rule-memory-small"},
	} {
		i := emptyManager(t)
		if strings.Contains(c.tail, "vault_busy") {
			i.manager.Rules.Profile = manager.Busy
		}
		got := strings.Fields(strings.ReplaceAll(codes(i.rates([]byte(c.tail), 60*c.perSecond)), ",", " "))
		if slices.Sort(got); strings.Join(got, " ") != c.want {
			t.Errorf("%d a second of %s: %s, want %s", c.perSecond, c.tail, got, c.want)
		}
	}
}
