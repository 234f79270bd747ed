package compat

import "strings"

// rewordings are the phrases of a release, each followed by today's.
var rewordings = strings.NewReplacer(
	"one sign of an attack is not enough: a seal needs two serious signs, of different kinds and from independent sources",
	"a seal needs two high-severity signals of different kinds from independent sources, and there is only one",

	"the configuration allows no further seal of this cluster within 24 hours",
	"the cluster has reached its daily limit of seals",

	"advises to seal Vault (rule article-exfiltration)",
	"rule article-exfiltration asks to seal Vault",

	"mallory read secret/payroll within 1 second from 127.0.0.1",
	"Anomalous activity: mallory. Read secret/payroll, from 127.0.0.1 with custom-vault-lab.",

	"a person has to approve it", "it needs approval",
	"people can answer until", "the request expires at",
	"Vault has not confirmed which entity it is", "Vault has not confirmed the entity",
	"Vault has not confirmed whose token it is", "Vault has not confirmed the token's owner",
	"the log does not say who caused the alert", "the log does not identify the actor",
	"somebody may be copying secrets", "an attacker may be copying secrets",
	"That is certified. This prints the signed proof", "The seal is certified. To print the signed proof",
)

// isReworded reports whether a sentence is a release's in today's words. Only sentences that are built when they are
// shown may be: alerts, the ledger and certificates must stay as they were stored.
func isReworded(path, released, today string) bool {
	isBuiltWhenShown := strings.HasPrefix(path, "explained.json.") || strings.HasPrefix(path, "incident.json.")
	return isBuiltWhenShown && released != "" && rewordings.Replace(released) == today
}
