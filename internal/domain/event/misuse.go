package event

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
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

// misuses say which token it was, why that matters, and what to do before and after it is revoked.
var misuses = map[Credential]struct{ token, policy, why, before, after string }{
	DaemonsToken: {
		token: "the token that belongs to custom-vault, the Wazuh integration for Vault,", policy: "wazuh-lookup",
		why:   "the token is probably stolen; whoever has it can find out who owns which token",
		after: ". Then make a new one: `vault token create -orphan -no-default-policy -policy=wazuh-lookup -period=24h`, and write it into the file that token_file names in /etc/custom-vault/config.yml, on the Wazuh manager",
	},
	SamePolicyToken: {
		token: "a token with the rights of custom-vault, the Wazuh integration for Vault,", policy: "wazuh-lookup",
		why:    "whoever has it can find out who owns which token",
		before: "if the token is another Wazuh manager's, name it in clusters[].peers in /etc/custom-vault/config.yml; otherwise ",
	},
	SealersToken: {
		token: "the token that belongs to vault-seal, the sealer of custom-vault (the Wazuh integration for Vault),", policy: "wazuh-seal",
		why:    "whoever has it can seal Vault, and custom-vault on this manager did not order that",
		before: "ask whether a person, another manager or a Wazuh rule sealed Vault; if not, ", after: ". Make a new one for /etc/vault-seal/token on each Vault server",
	},
}

// Misuse makes the event about requests with a token of this integration that were not ours. last is the alert about
// the last of them, and nil where it is not known any more. The same number of requests has the same event.
func Misuse(n *incident.Incident, token Credential, last *alert.Alert) Event {
	e := Event{
		V: Version, Kind: KindIntruder, ID: IDOf(KindIntruder, n.ID, strconv.Itoa(n.Alerts)), Cluster: n.Cluster, Incident: n.ID,
		Intruder: &Intruder{Token: token, Requests: n.Alerts, Since: stamp(n.Opened)},
	}
	m, how, revoke := misuses[token], display.Count(n.Alerts, "request"), "; its accessor is in the audit log"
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
			a.why += ". Vault allowed the last request, which custom-vault never makes, so the token has too many rights"
		}
		if accessor := record.Actor().Accessor; pasteable.MatchString(accessor) {
			revoke = ": `vault token revoke -accessor " + accessor + "`"
		}
	}
	a.next = m.before + "revoke the token" + asAdministrator + revoke +
		". See what it allows: `vault policy read " + strings.Join(policies, "`, `vault policy read ") + "`" + m.after
	who := "Somebody else"
	if source != "" {
		who = "Somebody at " + source
		a.next += ". Find out who uses " + source
	}
	a.did = fmt.Sprintf("%s uses %s at Vault cluster %s: %s", who, m.token, n.Cluster, how)
	e.describe(a)
	return e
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
