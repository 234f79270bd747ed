package watch

import (
	"context"
	"fmt"
	"net/netip"
	"sync/atomic"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/wazuh"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/wait"
	"custom-vault/internal/wazuhapi"
)

// Hosts knows on which machines a Wazuh agent runs, by their addresses: one of them can be isolated before somebody
// there loses his access. It is asked for each alert, and outlives a configuration.
type Hosts struct {
	byAddress atomic.Pointer[map[netip.Addr]string]
}

const (
	hostsEvery  = 10 * time.Minute
	hostsTime   = time.Minute // for all of them
	hostsAgain  = time.Minute // where the API did not answer
	maxHostName = 60
)

// At names the agent on the machine of an address; empty: none is known, or several are behind it.
func (h *Hosts) At(address string) string {
	known := h.byAddress.Load()
	ip, err := netip.ParseAddr(address)
	if known == nil || err != nil {
		return ""
	}
	return (*known)[ip.Unmap().WithZone("")]
}

// set takes what the manager knows. To isolate a node of Vault, or the manager, would be an outage.
func (h *Hosts) set(machines []wazuhapi.Machine, cfg config.Config) {
	spared := map[wazuh.AgentID]bool{wazuh.Manager: true}
	for _, cluster := range cfg.Clusters {
		for _, node := range cluster.Nodes {
			spared[node.Agent] = true
		}
	}
	found, several := make(map[netip.Addr]string), make(map[netip.Addr]bool)
	for _, m := range machines {
		ip, err := netip.ParseAddr(m.IP)
		if err != nil || ip.IsLoopback() || ip.IsUnspecified() {
			continue
		}
		ip = ip.Unmap().WithZone("")
		if _, known := found[ip]; known || spared[m.ID] {
			several[ip] = true
		}
		found[ip] = fmt.Sprintf("agent %s (%s)", m.ID, display.Word(m.Name, maxHostName))
	}
	for ip := range several {
		delete(found, ip)
	}
	h.byAddress.Store(&found)
}

// Run asks the manager from time to time where its agents run, until ctx ends. What it may not ask stays unknown: that
// takes a right that nothing else needs.
func (h *Hosts) Run(ctx context.Context, client *wazuhapi.Client, cfg config.Config) {
	for client != nil && ctx.Err() == nil {
		asking, cancel := context.WithTimeout(ctx, hostsTime)
		machines, err := client.Machines(asking)
		cancel()
		pause := hostsAgain
		if err == nil {
			h.set(machines, cfg)
			pause = hostsEvery
		}
		wait.For(ctx, pause)
	}
}
