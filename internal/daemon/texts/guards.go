package texts

const (
	keepsFromActing = "the alert leads to an event, and to no response"
	byHand          = "if the attack goes on, stop it by hand: vault token revoke -accessor ACCESSOR, or seal Vault: vault operator seal"
)

func guard(code, what, do string) Text {
	return Text{Kind: Guard, Code: code, What: what, Why: keepsFromActing, Do: do}
}

// guards are reasons not to act. docs/how-it-decides.md says more of each.
var guards = []Text{
	guard("observe-only", "decide.observe_only is set, so nothing but events leaves this machine", byHand),
	guard("mode", "the configuration has not armed this response, or people have not approved it", "run enrich approvals: it shows what waits for an answer; or arm it: decide.seal: armed; "+byHand),
	guard("halt", "somebody has halted all responses, or the daemon cannot see whether the halt file exists", "when you want responses again, run enrich resume"),
	guard("not-armed-node", "another manager is the one that may respond", "look at the events of the manager that decide.armed_node names"),
	guard("foreign-agent", "the alert came from an agent that belongs to no cluster", "add the agent to clusters[].nodes if Vault runs there"),
	guard("foreign-source", "the line came from a place that clusters[].sources does not list", "add the place to clusters[].sources if Vault writes there"),
	guard("no-sources", "the cluster has no sources in the configuration", "run enrich config check: it prints the block to add"),
	guard("maintenance", "the alert came during a time of maintenance (declared.windows)", "ask the people at work; "+byHand),
	guard("new-configuration", "the configuration was changed a moment ago", "wait for decide.wait_after_change, or respond by hand"),
	guard("stale", "the alert or its audit record is too old", "find out whether the attack goes on; "+byHand),
	guard("clock-skew", "the alert or its audit record is dated in the future", "set the clocks right: timedatectl, chronyc tracking"),
	guard("before-start", "the alert is older than what the daemon remembers", "find out whether somebody has dealt with it; "+byHand),
	guard("moved-on", "Vault was sealed after what the alert reports", "ask whoever unsealed Vault whether the attacker was stopped; "+byHand),
	guard("drill", "the configuration demands a drill that has succeeded lately (decide.drilled_within), and there is none", "run enrich drill, and mend what it names; "+byHand),
	guard("refuted", "less happened than Wazuh's rule reports", "nothing"),
	guard("incomplete", "records are missing that would prove what Wazuh's rule reports", "look at what the token did; "+byHand),
	guard("no-actor", "nobody with a valid token did it", "block the address at the firewall"),
	guard("unsure", "Vault has not confirmed whose token it is, or which entity", "ask Vault: enrich lookup ACCESSOR; "+byHand),
	guard("protected", "the actor is in declared.protected", byHand),
	guard("our-own", "the token belongs to custom-vault, on this Wazuh manager or another", "see whether somebody has stolen it: search Wazuh for data.custom_vault.event: intruder"),
	guard("own-unknown", "Vault has not said yet how the daemon's own token appears in its audit log", "let the daemon reach Vault; enrich status says what is missing"),
	guard("plan-running", "the cluster is being sealed already", "wait for the event that says how that ended"),
	guard("budget", "the cluster has had as many responses as the configuration allows within an hour or a day", byHand),
	guard("corroboration", "one sign of an attack is not enough to seal Vault: it takes two grave ones of different kinds", byHand),
	guard("cooldown", "the rule has asked for a response to the same actor a short time ago", "look at the incident; "+byHand),
	guard("no-responder", "custom-vault has no Vault token with which it could revoke tokens and disable entities", "make one, as docs/install.md shows (clusters[].responder_token_file); "+byHand),
	guard("not-asked", "no rule asks for this response", "nothing"),
}
