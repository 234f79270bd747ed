// Package texts lists what the daemon says to people, each with the code that it says it by: what happened, why it
// matters, and what to do. Tests hold the list to the faults, events, guards and log lines that there are. It is pure.
// It must never contain the text of an alert.
package texts

import (
	"slices"

	"custom-vault/internal/daemon/health"
)

// Kind says where a text is met.
type Kind string

// The kinds.
const (
	Fault Kind = "fault" // in enrich status, the log and the metrics
	Event Kind = "event" // in Wazuh, by custom_vault.event; of a response with its state
	Guard Kind = "guard" // in custom_vault.decision.held
	Log   Kind = "log"   // at the beginning of a line of the log
)

// Text is what can be said under one code.
type Text struct {
	Kind  Kind     `json:"kind"`
	Code  string   `json:"code"`
	What  string   `json:"what"`          // happened
	Why   string   `json:"why"`           // it matters
	Do    string   `json:"do"`            // about it
	Run   string   `json:"run,omitempty"` // the command that mends it; enrich check fills in what stands in {}
	Steps []string `json:"steps,omitempty"`
}

// All are all texts, faults first.
func All() []Text {
	var all []Text
	for _, kind := range health.Table() {
		text := Text{Kind: Fault, Code: string(kind.Code), What: kind.What, Why: kind.Why, Do: kind.Do, Run: kind.Run}
		if kind.Code == health.SealedByUs {
			text.Steps = beforeUnsealing
		}
		all = append(all, text)
	}
	return slices.Concat(all, events, guards, logs)
}

// beforeUnsealing stands in docs/respond.md, too.
var beforeUnsealing = []string{
	"Read the incident that enrich status names: enrich incident show ID. It has the actor, the accessors, the addresses, and the secrets that were read.",
	"Stop the attacker outside Vault: disable the account at its source (LDAP, OIDC, the machine that has the AppRole), and isolate the machine from which the requests came.",
	"Let nobody but the administrators reach Vault's port: at the firewall, or at the load balancer.",
	"End the watch over the seal: enrich release ID. Then unseal with the key holders: vault operator unseal.",
	"At once, before anybody else is let in, disable the actor's entity: vault write identity/entity/id/ID disabled=true",
	"Revoke each of the actor's tokens by its accessor: vault token revoke -accessor ACCESSOR",
	"Replace the secrets that were read, until enrich incident rotate ID shows no open item. Then open the port again.",
}
