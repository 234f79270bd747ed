package catalog

import "maps"

const onWazuh5 = "wazuh5"

// OnWazuh5 marks a finding as one of a site on Wazuh 5. file is the engine's file, and dir its folder.
func (f Finding) OnWazuh5(file, dir string) Finding {
	with := With{onWazuh5: "yes", "events": file, "eventsdir": dir}
	maps.Copy(with, f.With)
	f.With = with
	return f
}

// forWazuh5 replaces the advice that names alerts.json or fields of Wazuh 4.
func (k Fault) forWazuh5() Fault {
	switch k.Code {
	case RulesUntried:
		k.Run = "enrich replay --report {store}/replay.json {eventsdir}/*/*/*.json*"
	case SourceUnreadable:
		k.Do = "check that the manager was restarted after enrich setup, and that user custom-vault is in group wazuh-manager"
		k.Run = "namei -l {events}"
	case NotUnderstood:
		k.Do = "compare the agent's settings with /usr/share/custom-vault/ossec.conf/agent.xml; the command shows the latest lines"
		k.Run = "tail -n 20 {events}"
	case ForeignSource:
		k.Do = "search the findings for event.dataset: custom-vault.foreign-source, which names the agent and the log; if Vault " +
			"writes that log, add it to clusters[].sources; otherwise find out what does"
		k.Run = ""
	}
	return k
}
