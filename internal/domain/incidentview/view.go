// Package incidentview builds the one view of an incident. The CLI, the console, the static page, messages and the scan
// report only lay it out, so they cannot disagree.
//
// Build is pure. Every text in a view is printable, but may contain an attacker's words: a surface still has to escape it.
package incidentview

import (
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/domain/incident"
)

// View is all that is shown of an incident. Its JSON form is a contract: fields are only ever added.
type View struct {
	Header
	// Summary says in one or two sentences what the suspect sessions did, and from where.
	Summary  string     `json:"summary"`
	Actor    Actor      `json:"actor"`
	Totals   Totals     `json:"totals"`
	Origins  []Origin   `json:"origins"`  // of the suspect requests, the busiest first
	Evidence []Evidence `json:"evidence"` // the strongest first
	// Activities says by kind what the suspect requests did, the worst first, with the first paths.
	Activities []string `json:"activities"`
	Secrets    []Secret `json:"secrets"` // that were exposed, in the order of their first read; at most MaxSecrets
	// Rotation is nil until the log shows a write to an exposed secret, or a copy of one.
	Rotation *RotationSummary `json:"rotation,omitempty"`

	FirstResponse *FirstResponse `json:"first_response,omitempty"` // nil: no rule asked for a response
	Responses     []Response     `json:"responses"`                // the oldest first
	Credentials   []Credential   `json:"credentials"`              // a parent comes before its children
	Next          []event.Step   `json:"next"`                     // the most urgent first

	Verdict  *Verdict  `json:"verdict,omitempty"` // the latest
	Comments []Comment `json:"comments"`
}

// MaxSecrets bounds View.Secrets. Totals.SecretsRead counts them all.
const MaxSecrets = 1000

// Header is what a list shows.
type Header struct {
	ID          string            `json:"id"`
	Cluster     string            `json:"cluster"`
	Type        incident.Type     `json:"type"`
	Title       string            `json:"title" doc:"The type and the identity: Stolen token: search-indexer."`
	Severity    incident.Severity `json:"severity"`
	Status      incident.Status   `json:"status" doc:"The present status."`
	StatusText  string            `json:"status_text" doc:"What holds now, in a sentence or two."`
	Need        Need              `json:"need" doc:"What the incident needs from an operator."`
	Observation bool              `json:"observation" doc:"No rule has asked for more than to watch, so it is outside the queue."`
	Responding  bool              `json:"responding" doc:"A response is in progress."`
	Assignee    string            `json:"assignee,omitempty"`
	Began       time.Time         `json:"began,omitzero"`
	Last        time.Time         `json:"last,omitzero" doc:"The last activity."`
}

// Need says what an incident needs from an operator. It appears in JSON.
type Need string

// The needs.
const (
	NeedApproval Need = "approval" // a response waits for it
	NeedAction   Need = "action"   // a response has failed, or has left access
	NeedTriage   Need = "triage"   // it is open, and not acknowledged
	NeedFollowUp Need = "follow-up"
	NeedNothing  Need = "nothing" // it is closed, or an observation
)

var urgencies = map[Need]int{NeedApproval: 4, NeedAction: 3, NeedTriage: 2, NeedFollowUp: 1}

// Urgency orders a queue: the higher, the earlier.
func (n Need) Urgency() int { return urgencies[n] }

// Actor is the identity whose credential was used.
type Actor struct {
	Name     string   `json:"name"`
	Kind     string   `json:"kind,omitempty"`   // root, person, machine or KindDecoy; empty if unknown
	Method   string   `json:"method,omitempty"` // type of its auth method; empty if it has none, or that is unknown
	Text     string   `json:"text,omitempty"`   // "a person, logs in with userpass"
	Entity   string   `json:"entity,omitempty"`
	Policies []string `json:"policies,omitempty"`
	Others   []string `json:"others,omitempty"` // further identities that the attack has used
}

// KindDecoy is the kind of the actor in the incident of a decoy credential. Its name is the place of the decoy.
const KindDecoy = "decoy"

// Totals counts the suspect requests, each once. The owner's own requests are only in OtherRequests.
type Totals struct {
	Requests       int `json:"requests"`
	Denied         int `json:"denied"`
	SecretsRead    int `json:"secrets_read"` // different ones
	SecretsChanged int `json:"secrets_changed"`
	SecretsDeleted int `json:"secrets_deleted"`
	OtherRequests  int `json:"other_requests"`
}

// Origin is an address with a client.
type Origin struct {
	Address  string    `json:"address"`           // empty if the log does not show it
	Client   string    `json:"client,omitempty"`  // the User-Agent
	Network  string    `json:"network,omitempty"` // its name in the allowlist
	Outside  bool      `json:"outside"`           // there is an allowlist, and the address is not in it
	Requests int       `json:"requests"`
	First    time.Time `json:"first"`
	Last     time.Time `json:"last"`
}

// Evidence is a detector's finding at its latest size, or the reason of a rule that needs no finding.
type Evidence struct {
	Kind     string            `json:"kind"` // a detector, or a rule
	Text     string            `json:"text"` // a sentence without the full stop, with the numbers below
	Observed int               `json:"observed,omitempty"`
	Usual    int               `json:"usual,omitempty"`
	Severity incident.Severity `json:"severity"`
	At       time.Time         `json:"at"` // when it was first seen
}

// Secret is a secret that a suspect request has read.
type Secret struct {
	Path  string    `json:"path"`
	First time.Time `json:"first"`
	Decoy bool      `json:"decoy,omitempty"`
	// Rotation is nil if the store has no fingerprints of the secret.
	Rotation *Rotation `json:"rotation,omitempty"`
}

// FirstResponse is the first moment at which a rule asked for a response.
type FirstResponse struct {
	Action      escalation.Action `json:"action"`
	At          time.Time         `json:"at"`
	SecretsRead int               `json:"secrets_read"` // until then
	Text        string            `json:"text"`         // "revoke the token after 3 of 41 secrets"
}

// Effect is what holds of a response now.
type Effect string

// The effects.
const (
	EffectPending   Effect = "pending" // it waits for an approval
	EffectRunning   Effect = "running"
	EffectActive    Effect = "active" // Vault confirms it
	EffectPartial   Effect = "partial"
	EffectFailed    Effect = "failed"
	EffectUndone    Effect = "undone" // the entity is enabled again, or Vault is unsealed
	EffectCancelled Effect = "cancelled"
)

// Response is something that was done about the incident.
type Response struct {
	ID     string            `json:"id"` // of the plan, or of the approval
	Action escalation.Action `json:"action"`
	Effect Effect            `json:"effect"`
	Text   string            `json:"text"` // the action with its effect: "Token revoked"
	Detail string            `json:"detail,omitempty"`
	At     time.Time         `json:"at"`
}

// Liveness says whether a credential still works.
type Liveness string

// The states of a credential.
const (
	Live     Liveness = "live" // nothing is known to have ended it
	Revoked  Liveness = "revoked"
	Expired  Liveness = "expired"
	Disabled Liveness = "disabled" // its entity is
)

// Credential is a node of the incident's credential graph.
type Credential struct {
	ID       string   `json:"id"`               // unique in the view
	Parent   string   `json:"parent,omitempty"` // ID of the credential that produced it
	Kind     string   `json:"kind"`             // KindLogin and so on
	Label    string   `json:"label"`
	Accessor string   `json:"accessor,omitempty"`
	State    Liveness `json:"state"`
	Suspect  bool     `json:"suspect"` // the attacker has used or made it
	Requests int      `json:"requests"`
	Note     string   `json:"note,omitempty"`    // why a response could not end it
	Command  string   `json:"command,omitempty"` // that ends it
}

// Verdict is what an operator has found the incident to be.
type Verdict struct {
	Is  incident.Verdict `json:"is"`
	Why string           `json:"why"`
	By  string           `json:"by"`
	At  time.Time        `json:"at"`
}

// Comment is an operator's note.
type Comment struct {
	By   string    `json:"by"`
	At   time.Time `json:"at"`
	Text string    `json:"text"`
}
