package dashboard

// The source of ossec-snippets/dashboard/custom-vault.ndjson. Queries are Lucene's, which the indexer reads itself.

const (
	cv       = "data.custom_vault."
	ours     = `data.integration:"custom-vault"`
	enriched = ours + " AND " + cv + "event:enriched"
	incident = ours + " AND " + cv + "incident:*"
	response = ours + " AND " + cv + "event:response AND NOT " + cv + "response.action:drill"
	trouble  = ours + " AND " + cv + `event:(fault OR gap OR store OR undelivered OR "audit-log-silent" OR "foreign-source" OR "no-sources" OR "other-manager")`
	// A refused request has two records, and with the profile for busy sites only the second one is an alert.
	refused = `rule.groups:vault AND data.type:response AND data.error:*denied*`
)

func boards() []board {
	who, level, last := terms(cv+"actor.name", "who", 20), highest("rule.level", "level"), highest("timestamp", "last")
	incidents := distinct(cv+"incident", "incidents")
	return []board{
		{"incidents", "Incidents", []panel{
			number("incidents-count", "Incidents", incident, incidents),
			number("incidents-grave", "Incidents that called people", incident+" AND rule.level:>=12", incidents),
			timeline("incidents-time", "Events of incidents, by what was decided", incident+" AND "+cv+"decision.action:*", terms(cv+"decision.action", "decided", 6)),
			table("incidents-list", "Incidents, the gravest first", 48, incident+" AND "+cv+"event:enriched", level, last, count("events"),
				terms(cv+"incident", "incident", 100), terms(cv+"actor.name", "who", 1), terms(cv+"decision.rule", "rule", 1), terms(cv+"cluster", "cluster", 1)),
			table("incidents-rules", "Rules that found them", 24, incident+" AND "+cv+"decision.rule:*", incidents, terms(cv+"decision.rule", "rule", 20)),
			table("incidents-closed", "Verdicts", 24, ours+" AND "+cv+"event:closed", last, terms(cv+"sentence", "verdict", 20)),
		}},
		{"identities", "Identities", []panel{
			number("identities-count", "Identities seen", enriched, distinct(cv+"actor.name", "identities")),
			number("identities-involved", "Identities with an incident", enriched+" AND "+cv+"incident:*", distinct(cv+"actor.name", "identities")),
			timeline("identities-time", "Events, by how sure the identity is", enriched, terms(cv+"actor.confidence", "confidence", 5)),
			table("identities-list", "Identities, the gravest first", 48, enriched, level, incidents, distinct(cv+"request.client_address", "addresses"), last,
				terms(cv+"actor.name", "who", 100)),
			table("identities-addresses", "Addresses in incidents", 24, enriched+" AND "+cv+"incident:*", count("events"),
				terms(cv+"request.client_address", "address", 20), who),
			table("identities-paths", "Paths in incidents", 24, enriched+" AND "+cv+"incident:*", count("events"), terms(cv+"request.path", "path", 20), who),
		}},
		{"refusals", "Refusals", []panel{
			number("refusals-count", "Requests that Vault denied", refused, count("requests")),
			number("refusals-sources", "Addresses that were denied", refused, distinct("data.request.remote_address", "addresses")),
			timeline("refusals-time", "Denied requests, by operation", refused, terms("data.request.operation", "operation", 6)),
			table("refusals-who", "Who was denied", 48, refused, count("requests"), distinct("data.request.path", "paths"), last,
				terms("data.request.remote_address", "address", 50), withMissing(terms("data.auth.display_name", "token's display name", 3))),
			table("refusals-paths", "Paths that were denied", 24, refused, count("requests"), terms("data.request.path", "path", 20)),
			table("refusals-rules", "Wazuh's rules about them", 24, refused, count("alerts"), terms("rule.description", "rule", 20)),
		}},
		{"responses", "Responses", []panel{
			number("responses-done", "Responses that Vault confirmed", response+" AND "+cv+"response.state:(sealed OR proved)", distinct(cv+"response.plan", "responses")),
			number("responses-trouble", "Responses that needed a person", response+" AND rule.level:>=14", distinct(cv+"response.plan", "responses")),
			timeline("responses-time", "Steps of responses", response, terms(cv+"response.state", "state", 10)),
			table("responses-list", "Responses, the newest first", 48, response, last, terms(cv+"response.plan", "plan", 100),
				terms(cv+"response.action", "action", 1), terms(cv+"cluster", "cluster", 1), terms(cv+"response.state", "state", 5)),
			table("responses-held", "What rules asked for, and what was decided", 24, enriched+" AND "+cv+"decision.wanted:(revoke OR disable OR seal)", incidents,
				terms(cv+"decision.wanted", "asked for", 3), terms(cv+"decision.action", "decided", 6), terms(cv+"decision.rule", "rule", 10)),
			table("responses-approvals", "Approvals", 24, ours+" AND "+cv+"event:approval", last,
				terms(cv+"approval.id", "approval", 20), terms(cv+"approval.action", "action", 1), terms(cv+"approval.state", "state", 4)),
		}},
		{"health", "Health", []panel{
			number("health-faults", "Events about faults", trouble, count("events")),
			number("health-canaries", "Tests of the alarm chain", ours+" AND "+cv+"event:canary", count("tests")),
			timeline("health-records", "Audit records, by agent: a gap is a silent log", "rule.groups:vault AND data.type:*", terms("agent.name", "agent", 10)),
			table("health-list", "Faults, the newest first", 48, trouble, last, count("events"), terms(cv+"event", "kind", 10), terms(cv+"sentence", "what", 5)),
			table("health-agents", "The last record of each agent", 24, "rule.groups:vault AND data.type:*", last, count("records"), terms("agent.name", "agent", 50)),
			table("health-events", "Events of custom-vault", 24, ours, count("events"), last, terms(cv+"event", "kind", 25)),
		}},
	}
}
