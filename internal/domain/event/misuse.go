package event

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/endpoint"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/platform/display"
)

// Credential says which token of this integration somebody else uses.
type Credential string

// The credentials.
const (
	DaemonsToken    Credential = "own"    // the daemon's, which asks Vault who somebody is
	SamePolicyToken Credential = "like"   // another one with its policy
	SealersToken    Credential = "sealer" // that of vault-seal
)

// Credentials is the closed set.
func Credentials() []Credential { return []Credential{DaemonsToken, SamePolicyToken, SealersToken} }

// Intruder is how much somebody else did with a token of this integration.
type Intruder struct {
	Token    Credential `json:"token"`
	Requests int        `json:"requests"`
	Since    string     `json:"since,omitempty" doc:"when the first alert about it was raised"`
}

// misuses say which token it was, why that matters, when to revoke it, and what to do afterwards.
var misuses = map[Credential]struct {
	token, policy, why, condition string
	after                         []Step
}{
	DaemonsToken: {
		token: "the token of custom-vault, the Wazuh integration for Vault,", policy: "wazuh-lookup",
		why: "the token is probably stolen, and it reveals who owns which token",
		after: []Step{{
			Text:     "Create a new token",
			Commands: []string{"vault token create -orphan -no-default-policy -policy=wazuh-lookup -period=24h"},
			Note:     "Write it to the file that token_file names in /etc/custom-vault/config.yml, on the Wazuh manager", Action: StepRepair,
		}},
	},
	SamePolicyToken: {
		token: "a token with the policy of custom-vault, the Wazuh integration for Vault,", policy: "wazuh-lookup",
		why:       "the token reveals who owns which token",
		condition: "If the token is another Wazuh manager's, add it to clusters[].peers in /etc/custom-vault/config.yml. Otherwise",
	},
	SealersToken: {
		token: "the token of vault-seal, the sealer of custom-vault (the Wazuh integration for Vault),", policy: "wazuh-seal",
		why:       "the token can seal Vault, and custom-vault on this manager sent no such command",
		condition: "Ask whether an operator, another manager or a Wazuh rule sealed Vault. If not",
		after:     []Step{{Text: "Create a new token for /etc/vault-seal/token on each Vault server", Action: StepRepair}},
	},
}

// Misuse makes the event about requests with a token of this integration that were not ours. last is the alert about
// the last of them, and nil where it is not known any more. The same number of requests has the same event.
func Misuse(n *incident.Incident, token Credential, last *alert.Alert) Event {
	e := Event{
		V: Version, Kind: KindIntruder, ID: IDOf(KindIntruder, n.ID, strconv.Itoa(n.Alerts)), Cluster: n.Cluster, Incident: n.ID,
		Intruder: &Intruder{Token: token, Requests: n.Alerts, Since: stamp(n.Opened)},
	}
	m, how := misuses[token], display.Count(n.Alerts, "request")
	revoke := Step{Text: "Revoke the token", Note: "Its accessor is in the audit log", Action: StepRepair}
	if n.Alerts > 1 {
		how += " since " + n.Opened.UTC().Format(time.RFC3339)
	}
	a, source, policies := account{why: m.why}, "", []string{m.policy}
	if last != nil {
		record := last.Record
		e.AlertID, e.Agent, e.Manager, e.Request = last.ID, AgentOf(last), last.Node, requestOf(record)
		a.extent = "The last request " + whatText(record)
		source = SourceOf(record)
		if named := policiesOf(record); len(named) > 0 {
			policies = named
		}
		if beyond(record) {
			a.why += ". Vault allowed the last request, which custom-vault never makes, so its policy is too broad"
		}
		if step, ok := RevokeStep(record.Actor().Accessor, ""); ok {
			revoke = step
		}
	}
	if m.condition != "" {
		revoke = revoke.If(m.condition)
	}
	review := Step{Text: "Check what it allows", Action: StepInvestigate}
	for _, policy := range policies {
		review.Commands = append(review.Commands, "vault policy read "+policy)
	}
	a.next = append([]Step{revoke, review}, m.after...)
	who := "Another client"
	if source != "" {
		who = "A client at " + source
		a.next = append(a.next, advise("Find out who uses "+source)...)
	}
	a.did = fmt.Sprintf("%s uses %s at Vault cluster %s: %s", who, m.token, n.Cluster, how)
	e.describe(a)
	return e.OfIncident(n)
}

// policiesOf are the policies of the token that sent a request, as far as they can stand in a command. That each token
// has the default one tells nothing.
func policiesOf(record *alert.Record) []string {
	const most = 3
	named := slices.DeleteFunc(slices.Clone(record.Auth.Policies), func(name string) bool { return name == "default" || !pasteable.MatchString(name) })
	return named[:min(most, len(named))]
}

// beyond says whether Vault allowed a request that no policy of this integration is for
// (ossec-snippets/vault-policies).
func beyond(record *alert.Record) bool {
	allowed := record.Outcome() == alert.Done || record.Outcome() == alert.Asked && record.Auth.Judged
	ours := []endpoint.Engine{endpoint.TokenStore, endpoint.Identity, endpoint.System}
	return allowed && !record.Cut && record.Path != "" && !slices.Contains(ours, endpoint.RouteOf(record).Engine)
}
