package probe

import (
	"context"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/domain/wazuh"
	"custom-vault/internal/wazuhapi"
)

// The limits of logcollector's settings. The agent's package sets 2 s and 100,000 lines.
const (
	slowestRotationCheck = 5 * time.Second
	smallestLineQueue    = 100_000
)

// collectors asks the agents of the audit sources which settings logcollector runs with. An agent that does not answer has a fault of
// its own.
func (i *Installation) collectors(ctx context.Context, client *wazuhapi.Client) (found []catalog.Finding) {
	locations := make(map[wazuh.AgentID][]string)
	var ids []wazuh.AgentID
	for _, cluster := range i.Config.Clusters {
		for _, source := range cluster.Sources {
			if source.Kind != config.SourceAudit || source.Agent == "" || source.Agent == wazuh.Manager {
				continue
			}
			if locations[source.Agent] == nil {
				ids = append(ids, source.Agent)
			}
			locations[source.Agent] = append(locations[source.Agent], source.Location)
		}
	}
	agents, _ := client.Agents(ctx, ids)
	for _, agent := range agents {
		if agent.Status != wazuhapi.StatusActive {
			continue
		}
		if settings, err := client.CollectorSettings(ctx, agent.ID); err == nil {
			found = append(found, judgeCollector(agent.ID, settings, locations[agent.ID])...)
		}
	}
	return found
}

func judgeCollector(agent wazuh.AgentID, settings wazuhapi.CollectorSettings, locations []string) (found []catalog.Finding) {
	of := catalog.OfAgent(agent)
	for _, location := range locations {
		if resumes, collected := settings.Resumes(location); collected && !resumes {
			found = fault(catalog.AgentSkipsRecords, of, nil, "agent %s reads %s from its end after each restart or reload", agent, location)
		}
	}
	if settings.RotationCheck > slowestRotationCheck || settings.QueueSize < smallestLineQueue {
		found = append(found, fault(catalog.AgentCollectorSlow, of, nil, "agent %s looks for a rotated log every %s, and queues %d lines",
			agent, settings.RotationCheck, settings.QueueSize)...)
	}
	return found
}
