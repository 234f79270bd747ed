package e2e

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/tidwall/gjson"
)

// burst raises the alert about ten reads by one token, the last of them at a time, and returns what the event says of
// it.
func (s *serving) burst(t *testing.T, accessor string, at time.Time) string {
	t.Helper()
	s.count++
	var records []string
	for i := range 10 {
		records = append(records, fmt.Sprintf(`{"auth":{"accessor":%q,"policies":["default"]},"request":{"id":"r-%d-%d","operation":"read","path":"secret/data/x"},"time":%q,"type":"request"}`,
			accessor, s.count, i, at.Add(-time.Duration(i)*100*time.Millisecond).UTC().Format(time.RFC3339Nano)))
	}
	id := fmt.Sprintf("%d.%d", at.Unix(), s.count)
	line, err := json.Marshal(map[string]any{
		"timestamp": time.Now().Format("2006-01-02T15:04:05.000-0700"), "id": id, "manager": map[string]any{"name": "wazuh"},
		"rule":  map[string]any{"level": 14, "description": "Vault: ten reads", "id": "100617", "frequency": 10, "groups": []string{"vault"}},
		"agent": map[string]any{"id": "001", "name": "vault-1"}, "full_log": records[0], "previous_output": strings.Join(records[1:], "\n"),
		"decoder": map[string]any{"name": "vault-audit"}, "location": "/var/log/vault_audit.log",
	})
	must(t, err)
	_, err = s.alerts.Write(append(line, '\n'))
	must(t, err)
	var said string
	await(t, "the event about the reads", func() bool {
		s.mu.Lock()
		defer s.mu.Unlock()
		for _, event := range s.events {
			if strings.Contains(event, id) {
				said = event
			}
		}
		return said != ""
	})
	return said
}

// guardsOf lists the guards that held back the decision of an event.
func guardsOf(datagram string) string {
	_, body, _ := strings.Cut(datagram, "{")
	var guards []string
	for _, held := range gjson.Get("{"+body, "custom_vault.decision.held").Array() {
		guard, _, _ := strings.Cut(held.Str, ":")
		guards = append(guards, guard)
	}
	return strings.Join(guards, " ")
}

// Of three nodes the active one is sealed: another takes over, and Vault has never been closed. Then two are sealed,
// which leaves nobody to serve, and are unsealed. Sealing is not armed, so the event tells which guards would have
// held.
func TestSlowAFailoverIsNoSealOfTheCluster(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), 15*time.Minute)
	defer cancel()
	cluster, w, bob := raft(ctx, t)
	must(t, cluster.WaitVoters(ctx))
	s := serve(t, w)
	const armed, movedOn = "mode", "mode moved-on"

	first, err := cluster.WaitActive(ctx)
	must(t, err)
	before := time.Now()
	sealActive(ctx, t, first)
	second, err := cluster.WaitActive(ctx)
	must(t, err)
	if said := s.burst(t, bob.Accessor, before); guardsOf(said) != armed {
		t.Errorf("after a failover: %s", said)
	}

	before = time.Now()
	sealActive(ctx, t, second)
	await(t, "the daemon's look at a closed cluster", func() bool { return strings.Contains(s.logged(), `"closed":true`) })
	must(t, first.Unseal(ctx))
	must(t, second.Unseal(ctx))
	_, err = cluster.WaitActive(ctx)
	must(t, err)
	await(t, "the daemon's look at an open cluster", func() bool { return strings.Contains(s.logged(), `"closed":false`) })
	if said := s.burst(t, bob.Accessor, before); guardsOf(said) != movedOn {
		t.Errorf("after the cluster was closed and opened: %s", said)
	}
	if said := s.burst(t, bob.Accessor, time.Now()); guardsOf(said) != armed {
		t.Errorf("the attack goes on: %s", said)
	}
}
