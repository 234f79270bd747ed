// Package alert is what a Wazuh alert about Vault is: it parses one line of alerts.json, within bounds, into typed
// values. It must never touch the world. Whatever it returns was written by attackers: bounded and valid UTF-8, but
// nothing more.
package alert

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"time"

	"custom-vault/internal/domain/wazuh"
)

// MaxLine is the longest line, in bytes, that is read as an alert. analysisd's own lines stay below 200 kB but for
// frequency alerts, which carry the events that they counted.
const MaxLine = 4 << 20

// Groups of rules that concern this project.
const (
	GroupVault    = "vault"          // the article's: audit records, operational lines, seal reports
	GroupEnriched = "vault_enriched" // events that we published about alerts
	GroupResponse = "vault_response" // events that we published about responses
	GroupUnread   = "vault_unread"   // lines of Vault's logs that are not understood
	GroupShutdown = "vault_shutdown" // the server seals itself because its process ends
	GroupOwn      = "vault_own"      // requests to Vault with a policy of ours, which these policies allow
	GroupSealer   = "vault_own_seal" // those of them with the sealer's policy
	GroupBusy     = "vault_busy"     // of a manager that writes no alert about the record of an ordinary request
)

// Key is the SHA-256 of an alert's line without its newline. The hook's copy and alerts.json's are the same bytes, so
// they have the same key.
type Key [sha256.Size]byte

// KeyOf returns the key of a line.
func KeyOf(line []byte) Key { return sha256.Sum256(line) }

func (k Key) String() string { return hex.EncodeToString(k[:]) }

// Kind tells what the alert is about.
type Kind string

// The kinds of alerts.
const (
	KindAudit       Kind = "audit"       // a record of Vault's audit log
	KindOperational Kind = "operational" // a line of Vault's server log
	KindReport      Kind = "report"      // what vault-seal reported on an agent
	KindOwn         Kind = "own"         // an event that we published, seen again
	KindUnread      Kind = "unread"      // a line of Vault's logs that the decoders do not understand
	KindOther       Kind = "other"       // of group vault, but none of the above
)

// Alert is one line of alerts.json.
type Alert struct {
	Key       Key    `json:",omitzero"`
	ID        string `json:",omitempty"` // "<epoch>.<offset>": unique for one node and day only
	Node      string `json:",omitempty"` // cluster node, else the manager's name
	Timestamp time.Time
	Agent     Agent
	Rule      Rule
	Decoder   string `json:",omitempty"`
	Location  string `json:",omitempty"`
	Kind      Kind   `json:",omitempty"`

	Record      *Record      `json:",omitempty"` // with KindAudit
	Earlier     []Counted    `json:",omitempty"` // with KindAudit of a frequency rule: what it counted before, as far as the alert shows it
	Operational *Operational `json:",omitempty"` // with KindOperational
	Report      *Report      `json:",omitempty"` // with KindReport
	Own         *Own         `json:",omitempty"` // with KindOwn
}

// Agent is where the event came from.
type Agent struct {
	ID   wazuh.AgentID // empty where the alert names none that Wazuh could have
	Name string
	IP   string
}

// Rule is the Wazuh rule that made the alert.
type Rule struct {
	ID          string   `json:",omitempty"` // as docs/detections.md has it, also for a rule of ours that was moved
	MovedTo     string   `json:",omitempty"` // the id that it has on its manager, where that is another one
	Level       int      `json:",omitempty"`
	Description string   `json:",omitempty"`
	Groups      []string `json:",omitempty"`
	Frequency   int      `json:",omitempty"` // events that a frequency rule counted; 0 for others
	Firedtimes  int      `json:",omitempty"`
	Techniques  []string `json:",omitempty"` // ATT&CK ids
}

// Shown is the id that people find in Wazuh.
func (r Rule) Shown() string { return cmp.Or(r.MovedTo, r.ID) }

// Operational is a line of Vault's server log, as the article's decoder takes it apart.
type Operational struct {
	Level     string
	Component string
	Message   string
}

// Levels of a report that tell more than how grave it is. vault-seal also writes INFO and UNSIGNED.
const (
	ReportSuccess  = "SUCCESS"  // this node is sealed
	ReportError    = "ERROR"    // it is not, and why
	ReportRefused  = "REFUSED"  // it did not obey an order
	ReportStopped  = "STOPPED"  // Vault on this node is stopped
	ReportDrill    = "DRILL"    // this node would have sealed
	ReportUnready  = "UNREADY"  // this node would not have sealed, and why
	ReportExpiring = "EXPIRING" // the token of vault-seal will end, and why
	ReportRenewed  = "RENEWED"  // it will not, after all
)

// Report is what vault-seal said on an agent.
type Report struct {
	Level   string
	Message string
	Plan    string // whose order it was; empty where somebody ran it without a plan
	Node    string // of Vault; empty where the line is about none
}

// IsRehearsal reports whether it is about a drill or a check, in which nothing was to be sealed.
func (r *Report) IsRehearsal() bool { return r.Level == ReportDrill || r.Level == ReportUnready }

// Own is an event of ours that analysisd published: the proof that it arrived.
type Own struct {
	Event   string
	EventID string
	Plan    string // of a response; empty if a guard has held it back, so that no plan was made
}

// InGroup reports whether the rule is in the group; like integratord, exactly and with regard to case.
func (a *Alert) InGroup(group string) bool { return slices.Contains(a.Rule.Groups, group) }
