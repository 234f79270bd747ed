package probe

import (
	"bytes"
	"maps"
	"slices"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/domain/wazuh"
	"custom-vault/internal/wazuh/manager"
)

// Rates, a second. A limit is reported from two thirds on.
const (
	busyFrom   = 12   // alerts: a million a day
	hookLimit  = 450  // starts by integratord, which runs one program at a time
	agentLimit = 1000 // the most that events_per_second may be; an agent with less has a fault of its own
)

// rates compares what came in the last minute with what Wazuh can take. The last lines of alerts.json stand for all.
func (i *Installation) rates(tail []byte, alertsPerMinute int) (found []catalog.Finding) {
	lines, ours, unlogged, records := max(bytes.Count(tail, []byte("\n")), 1), 0, 0, make(map[wazuh.AgentID]int)
	for line := range bytes.Lines(tail) {
		a := aboutVault(line)
		if a == nil || !a.InGroup(alert.GroupVault) {
			continue
		}
		ours, records[a.Agent.ID] = ours+1, records[a.Agent.ID]+1
		if a.InGroup(alert.GroupBusy) && a.Record != nil && a.Record.Type == "response" { // its request has no alert
			unlogged, records[a.Agent.ID] = unlogged+1, records[a.Agent.ID]+1
		}
	}
	perSecond := func(n int) int { return n * alertsPerMinute / lines / 60 }
	found = i.ruleMemory((lines + unlogged) * alertsPerMinute / lines)
	alerts := perSecond(ours)
	if alerts >= busyFrom && i.manager.Rules.Profile != manager.Busy {
		found = append(found, fault(catalog.SiteBusy, "", nil, "there were about %d alerts about Vault a second in the last minute", alerts)...)
	}
	if alerts >= hookLimit*2/3 {
		found = append(found, fault(catalog.HookNearLimit, "", nil,
			"there were about %d alerts about Vault a second in the last minute, and integratord hands over about %d", alerts, hookLimit)...)
	}
	for _, agent := range slices.Sorted(maps.Keys(records)) {
		if sent := perSecond(records[agent]); sent >= agentLimit*2/3 {
			found = append(found, fault(catalog.AgentNearLimit, string(agent), nil,
				"agent %s sent about %d lines a second in the last minute, and an agent sends at most %d", agent, sent, agentLimit)...)
		}
	}
	return found
}
