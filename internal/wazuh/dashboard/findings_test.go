package dashboard

// findingsBoards are the source of FindingsFile. They have the ids of those for Wazuh 4, so an import after an upgrade replaces them.
// There is no board of denied requests: those are events, which Wazuh 5 may delete after an hour.
func findingsBoards() []board {
	const (
		ours      = `event.module:"custom-vault"`
		kind      = ours + " AND event.dataset:"
		alerts    = kind + "custom-vault.enriched"
		incidents = ours + " AND trace.id:*"
		involved  = alerts + " AND trace.id:*"
		responses = kind + "custom-vault.response AND NOT event.action:drill"
		errors    = kind + `(custom-vault.fault OR custom-vault.gap OR custom-vault.store OR custom-vault.undelivered OR ` +
			`custom-vault.audit-log-silent OR custom-vault.foreign-source OR custom-vault.no-sources OR custom-vault.other-manager)`
	)
	level, last := highest("event.severity", "level"), highest("@timestamp", "last")
	incidentCount, responseCount := distinct("trace.id", "incidents"), distinct("transaction.id", "responses")
	identityCount, identity := distinct("user.name", "identities"), terms("user.name", "identity", 20)
	overTime := func(id, title, query string, by agg) panel {
		p := timeline(id, title, query, by)
		p.aggs[1].Params["field"] = "@timestamp"
		return p
	}
	return []board{
		{"incidents", "Incidents", []panel{
			number("incidents-count", "Incidents", incidents, incidentCount),
			number("incidents-grave", "Incidents that paged", incidents+" AND event.severity:>=12", incidentCount),
			overTime("incidents-time", "Events of incidents, by decision", involved, terms("event.action", "decision", 6)),
			table("incidents-list", "Incidents, the most severe first", 48, involved, level, last, count("events"),
				terms("trace.id", "incident", 100), terms("user.name", "identity", 1), terms("rule.name", "rule", 1),
				terms("service.name", "cluster", 1)),
			table("incidents-rules", "Rules that found them", 24, involved, incidentCount, terms("rule.name", "rule", 20)),
			table("incidents-closed", "Verdicts", 24, kind+"custom-vault.closed", last, terms("wazuh.rule.title", "verdict", 20)),
		}},
		{"identities", "Identities", []panel{
			number("identities-count", "Identities seen", alerts, identityCount),
			number("identities-involved", "Identities with an incident", involved, identityCount),
			overTime("identities-time", "Events, by identity", alerts, terms("user.name", "identity", 10)),
			table("identities-list", "Identities, the most severe first", 48, alerts, level, incidentCount,
				distinct("source.address", "addresses"), last, terms("user.name", "identity", 100)),
			table("identities-addresses", "Addresses in incidents", 24, involved, count("events"),
				terms("source.address", "address", 20), identity),
			table("identities-paths", "Paths in incidents", 24, involved, count("events"), terms("file.path", "path", 20), identity),
		}},
		{"responses", "Responses", []panel{
			number("responses-done", "Responses that Vault confirmed", responses+" AND event.code:(sealed OR proved)", responseCount),
			number("responses-trouble", "Responses that needed an operator", responses+" AND event.severity:>=14", responseCount),
			overTime("responses-time", "Steps of responses", responses, terms("event.code", "state", 10)),
			table("responses-list", "Responses, the newest first", 48, responses, last, terms("transaction.id", "response", 100),
				terms("event.action", "action", 1), terms("service.name", "cluster", 1), terms("event.code", "state", 5)),
			table("responses-held", "What rules asked for, and what was decided", 24,
				alerts+` AND tags:("wanted:revoke" OR "wanted:disable" OR "wanted:seal")`, incidentCount,
				terms("tags", "asked for", 3), terms("event.action", "decided", 6), terms("rule.name", "rule", 10)),
			table("responses-approvals", "Approvals", 24, kind+"custom-vault.approval", last,
				terms("transaction.id", "approval", 20), terms("event.action", "action", 1), terms("event.code", "state", 4)),
		}},
		{"health", "Health", []panel{
			number("health-faults", "Events about errors", errors, count("events")),
			number("health-agents", "Agents with events", alerts, distinct("wazuh.agent.id", "agents")),
			overTime("health-records", "Events, by agent", alerts, terms("wazuh.agent.name", "agent", 10)),
			table("health-list", "Errors, the newest first", 48, errors, last, count("events"),
				terms("event.dataset", "kind", 10), terms("wazuh.rule.title", "what", 5)),
			table("health-events", "Events of custom-vault", 48, ours, count("events"), last, terms("event.dataset", "kind", 25)),
		}},
	}
}
