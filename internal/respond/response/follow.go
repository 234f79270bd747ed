package response

import (
	"fmt"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/platform/display"
)

// NewFollowed makes the intent to follow a seal that somebody else has ordered: no order leaves, and each node is asked
// until all are sealed. The same report always has the same one.
func NewFollowed(about alert.Key, cluster string, trigger Trigger, at time.Time) (Intent, error) {
	trigger.Followed, trigger.Plan = true, NewPlanID()
	return newIntent(Intent{ID: "int-" + about.String()[:32], Alert: about, Cluster: cluster, Action: escalation.Follow}, trigger, at)
}

const notCommanded = "without a command from custom-vault"

// followSentence is sentence for a seal that somebody else has ordered.
func followSentence(plan *Goal, state, reason string) (said, do string) {
	const who = "find out who did it: /var/ossec/logs/api.log on the Wazuh manager shows who requested an active response"
	from := fmt.Sprintf("vault-seal sealed Vault on agent %s %s", display.Word(plan.Work.Trigger.Agent.Name, 100), notCommanded)
	if state == stateSealed {
		return fmt.Sprintf("Vault cluster %s is sealed (confirmed by %s): applications get no secrets from it. %s.", plan.Cluster, display.Count(len(plan.nodes()), "node"), from),
			who + ". If there is an attack, " + event.BeforeUnsealing("")
	}
	return fmt.Sprintf("Vault cluster %s may still be open%s, though %s: %s.", plan.Cluster, because(reason), from, remaining(plan)),
		"if the cluster is to be sealed, run `enrich seal --reason TEXT`; else " + who
}
