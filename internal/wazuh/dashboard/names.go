package dashboard

// Names are the index patterns and fields that a link into the dashboard needs.
type Names struct {
	Events, EventID, Incident string // the pattern with our events, and their fields
	Records, Entity, Address  string // the same for Vault's audit records
}

// NamesFor returns those of Wazuh 5, or else of Wazuh 4.
func NamesFor(wazuh5 bool) Names {
	if wazuh5 {
		return Names{
			Events: "wazuh-findings-v5*", EventID: "event.id", Incident: "trace.id",
			Records: "wazuh-events-v5*", Entity: "user.id", Address: "source.address",
		}
	}
	return Names{
		Events: "wazuh-alerts-*", EventID: "data.custom_vault.event_id", Incident: "data.custom_vault.incident",
		Records: "wazuh-alerts-*", Entity: "data.auth.entity_id", Address: "data.request.remote_address",
	}
}
