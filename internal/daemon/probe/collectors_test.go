package probe

import (
	"testing"
	"time"

	"custom-vault/internal/wazuhapi"
)

func TestAnAgentWithTheSettingsOfAnOlderReleaseIsFound(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		file, onlyFuture string
		check            time.Duration
		want             string
	}{
		{"/var/log/a.log", "no", 2 * time.Second, ""},
		{"/var/log/a.log", "yes", 2 * time.Second, "agent-skips-records"},
		{"/var/log/*.log", "yes", 2 * time.Second, "agent-skips-records"},
		{"/var/log/a.log", "no", 64 * time.Second, "agent-collector-untuned"},
	} {
		files := []wazuhapi.CollectedFile{{File: c.file, OnlyFutureEvents: c.onlyFuture}}
		settings := wazuhapi.CollectorSettings{QueueSize: 100_000, RotationCheck: c.check, Files: files}
		if got := codes(judgeCollector("001", settings, []string{"/var/log/a.log"})); got != c.want {
			t.Errorf("%+v: %q", c, got)
		}
	}
}
