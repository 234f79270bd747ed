package canary

import (
	"context"
	"crypto/rand"
	"slices"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/declared"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/notify/analysisd"
	"custom-vault/internal/vault/vaultclient"
	"custom-vault/internal/vault/vaultcluster"
	"custom-vault/internal/wazuh/manager"
)

// Expected reports whether the audit log of a cluster has to arrive at this manager. Managers that share no store
// have the agents of the Vault nodes report to the armed node only.
func Expected(cfg config.Config, cluster config.Cluster) bool {
	if armed := cfg.Decide.ArmedNode; armed != "" && cfg.Store.URL == "" {
		host, _ := manager.Inspect(cfg.Wazuh.Home) // a manager that cannot be read counts as the only one
		if node := host.Cluster.Node; node != "" && node != armed {
			return false
		}
	}
	return slices.ContainsFunc(cluster.Sources, func(s config.Source) bool { return s.Kind == config.SourceAudit })
}

// Request asks Vault about the token that asks. If Vault does not answer, there is no record to wait for.
func Request(vault *vaultcluster.Cluster) Probe {
	return func(ctx context.Context) string {
		answer, _ := vault.Call(ctx, vaultcluster.Read, vaultcluster.LookupSelf, nil)
		return answer.RequestID
	}
}

// Event sends an event to analysisd. It bypasses the outbox, which would repeat it for a day. An event that analysisd
// refuses does not come back, like one that it loses. It returns nil for Wazuh 5, whose indexer acknowledges each event.
func Event(manager config.Wazuh) Probe {
	if manager.Is5() {
		return nil
	}
	return func(ctx context.Context) string {
		socket := analysisd.New(manager.QueueSocket(), analysisd.DialectOf(manager.Version), 0)
		defer func() { _ = socket.Close() }() // a datagram is sent whole, or not at all
		test := event.Canary(rand.Text())
		if body, err := test.Encode(); err == nil {
			if frame, lost := socket.Encode(body); lost == nil {
				_ = socket.Send(ctx, frame)
			}
		}
		return test.ID
	}
}

// Honey asks for each honey path, but only if Vault is going to refuse the request. A refusal has no id, so the path
// names its record.
func Honey(vault *vaultcluster.Cluster, paths []declared.Path) map[string]Probe {
	probes := make(map[string]Probe)
	for _, pattern := range paths {
		path := pattern.Example()
		probes[string(pattern)] = func(ctx context.Context) string {
			self, failure := vault.Read(ctx, vaultcluster.LookupSelf)
			if failure != vaultclient.None {
				return ""
			}
			rights, _ := vault.Write(ctx, vaultcluster.Capabilities, map[string]any{"accessor": self.Text("accessor"), "paths": []string{path}})
			if !slices.Contains(rights.List(path), "deny") || vault.Knock(ctx, path) != vaultclient.NotPermitted {
				return ""
			}
			return path
		}
	}
	return probes
}
