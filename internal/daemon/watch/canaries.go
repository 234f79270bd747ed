package watch

import (
	"context"
	"fmt"
	"strings"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/daemon/canary"
	"custom-vault/internal/daemon/vaults"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/pipeline"
	"custom-vault/internal/pipeline/screen"
	"custom-vault/internal/respond/activeresponse"
	"custom-vault/internal/vault/sealwatch"
	"custom-vault/internal/vault/vaultclient"
	"custom-vault/internal/wazuhapi"
)

// Canaries test the alarm chain of each cluster whose audit log has to arrive here.
type Canaries map[string]*canary.Canary

// NewCanaries starts nothing. client may be nil. readUntil says until when alerts.json was read; failed says that the
// last test before a restart or a reload failed.
func NewCanaries(cfg config.Config, set *vaults.Set, client *wazuhapi.Client, readUntil func() time.Time, failed bool) Canaries {
	all, every := make(Canaries), cfg.Lookup.CanaryEvery
	for _, cluster := range cfg.Clusters {
		v, asked := set.Clusters[cluster.Name]
		if every == 0 || !asked || !canary.Expected(cfg, cluster) {
			continue
		}
		lookout := activeresponse.NewLookout(client, time.Now)
		all[cluster.Name] = canary.New(canary.Config{
			Every: every, Within: min(every, canary.Longest), ReadUntil: readUntil, Doubt: failed,
			Event: canary.Event(cfg.Wazuh), Honey: canary.Honey(v.Nodes, cfg.Declared.HoneyPaths),
			Locate: func(ctx context.Context) string { return deadLink(ctx, cluster, v, client, lookout) },
			Request: func(ctx context.Context) (requestID string) {
				if !v.Token.State().Valid {
					return ""
				}
				return canary.Request(v.Nodes)(ctx)
			},
		})
	}
	return all
}

// deadLink asks Vault about the audit devices of a cluster, and the manager about its agents.
func deadLink(ctx context.Context, cluster config.Cluster, v *vaults.Cluster, client *wazuhapi.Client, lookout *activeresponse.Lookout) string {
	ctx, cancel := context.WithTimeout(ctx, 20*time.Second)
	defer cancel()
	for _, device := range cluster.AuditDevices {
		name := strings.Trim(device.Name, "/")
		if _, failure := v.Nodes.Hash(ctx, name, "custom-vault"); failure == vaultclient.Rejected {
			return "the audit device: Vault has no device " + name + "/"
		}
	}
	if client == nil {
		return ""
	}
	for _, node := range CheckReadiness(ctx, client, lookout, []config.Cluster{cluster}).Unready {
		if node.Obstacle == activeresponse.Away {
			return fmt.Sprintf("%s: agent %s of node %s %s", catalog.LinkAgent, node.Agent, node.Node, node.Why)
		}
	}
	return ""
}

// RequestCame says that the record of a request with our token is in alerts.json. The record of a refusal is suspect if
// it arrives before the refusal itself.
func (all Canaries) RequestCame(s pipeline.Screened) {
	if c := all[s.Cluster]; c != nil && (s.Verdict == screen.Lookup || s.Verdict == screen.Suspect) {
		c.Came(s.RequestID, s.Path)
	}
}

// EventCame says that an event of ours is in alerts.json.
func (all Canaries) EventCame(id string) {
	for _, c := range all {
		c.Came(id)
	}
}

// Report adds the tests that failed. It comes last: the other faults name the dead link. A sealed cluster is not
// tested.
func (all Canaries) Report(r *catalog.Report, seals *sealwatch.Watch) {
	for cluster, c := range all {
		trip := c.Trip()
		if !c.SendsEvents() {
			trip.Event.Tried = true // or a fault from before the move to Wazuh 5 would never end
		}
		trip.KeepUntested(r, cluster)
		if !seals.Status(cluster).Sealed && !r.Has(catalog.SealedByUs, cluster) {
			trip.Report(r, cluster)
		}
	}
}

// Took is how long the last request of a cluster's canary took to come back; 0 if none has.
func (all Canaries) Took(cluster string) time.Duration {
	if c := all[cluster]; c != nil {
		return c.Trip().Request.Took
	}
	return 0
}
