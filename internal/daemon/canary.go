package daemon

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/daemon/canary"
	"custom-vault/internal/daemon/health"
	"custom-vault/internal/pipeline"
	"custom-vault/internal/pipeline/screen"
	"custom-vault/internal/respond/activeresponse"
	"custom-vault/internal/vault/vaultclient"
)

// newCanaries makes one canary for each cluster whose audit log has to arrive here.
func (inst *instance) newCanaries() {
	inst.canaries = make(map[string]*canary.Canary)
	every := inst.cfg.Lookup.CanaryEvery
	for _, cluster := range inst.cfg.Clusters {
		v, asked := inst.resolvers.clusters[cluster.Name]
		if every == 0 || !asked || !canary.Expected(inst.cfg, cluster) {
			continue
		}
		// The instance gets its client of the API later.
		lookout := sync.OnceValue(func() *activeresponse.Lookout { return activeresponse.NewLookout(inst.api, time.Now) })
		inst.canaries[cluster.Name] = canary.New(canary.Config{
			Every: every, Within: min(every, canary.Longest), ReadUntil: inst.progress.alertsReadUntil,
			Request: v.askForRecord, Event: canary.Event(inst.cfg.Wazuh), Honey: canary.Honey(v.nodes, inst.cfg.Declared.HoneyPaths),
			Doubt:  inst.monitor != nil && slices.ContainsFunc(inst.monitor.board.Faults(), func(f health.Fault) bool { return f.Code.OfCanary() }),
			Locate: func(ctx context.Context) string { return inst.deadLink(ctx, cluster, v, lookout()) },
		})
	}
}

// askForRecord sends the canary's request, unless Vault has refused the daemon's token before.
func (v *vault) askForRecord(ctx context.Context) (requestID string) {
	if !v.token.State().Valid {
		return ""
	}
	return canary.Request(v.nodes)(ctx)
}

// deadLink asks Vault about the audit devices of a cluster, and the manager about its agents.
func (inst *instance) deadLink(ctx context.Context, cluster config.Cluster, v *vault, lookout *activeresponse.Lookout) string {
	ctx, cancel := context.WithTimeout(ctx, 2*askTime)
	defer cancel()
	for _, device := range cluster.AuditDevices {
		name := strings.Trim(device.Name, "/")
		if _, failure := v.nodes.Hash(ctx, name, "custom-vault"); failure == vaultclient.Rejected {
			return "the audit device: Vault has no device " + name + "/"
		}
	}
	if inst.api == nil {
		return ""
	}
	for _, node := range inst.checkReadiness(ctx, lookout, []config.Cluster{cluster}).unready {
		if node.Obstacle == activeresponse.Away {
			return fmt.Sprintf("the agent: agent %s of node %s %s", node.Agent, node.Node, node.Why)
		}
	}
	return ""
}

// canaryRequest tells a cluster's canary about a request of ours in its audit log. The record of a refusal is suspect if
// it arrives before the refusal itself.
func (inst *instance) canaryRequest(s pipeline.Screened) {
	if c := inst.canaries[s.Cluster]; c != nil && (s.Verdict == screen.Lookup || s.Verdict == screen.Suspect) {
		c.Came(s.RequestID, s.Path)
	}
}

// canaryEcho tells the canaries about an event of ours that came back.
func (inst *instance) canaryEcho(eventID string) {
	for _, c := range inst.canaries {
		c.Came(eventID)
	}
}
