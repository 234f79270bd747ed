// Package event is what the daemon tells Wazuh and other destinations: the schema of an event, its bounds, its
// sentence, and the Message that waits in the outbox for one destination. It is pure and sends nothing. Nothing that an
// attacker wrote may decide about an event's shape.
package event

import (
	"crypto/sha256"
	"encoding/hex"
	"time"
)

// Version is that of the schema. Fields are only ever added, and each keeps its JSON type for ever: the indexer refuses
// whole alerts whose fields change type.
const Version = 1

// Kind is the value of custom_vault.event; the rules 100630 to 100659 tell events apart by it.
type Kind string

// The kinds of events.
const (
	KindEnriched Kind = "enriched" // an alert, with who it was and what was decided
	KindResponse Kind = "response" // a step of a response
	KindIntruder Kind = "intruder" // somebody else uses the daemon's own token
	KindGap      Kind = "gap"      // alerts are known to be lost
	KindFault    Kind = "fault"    // the daemon cannot do its work
	KindStore    Kind = "store"    // the daemon's store was lost, or put back from a copy

	KindLedger Kind = "ledger" // how many entries the ledger has, and their hash

	KindApproval Kind = "approval" // people are asked whether to respond, or have answered
	KindClosed   Kind = "closed"   // somebody has said what an incident was
	KindHalted   Kind = "halted"   // somebody has stopped all responses
	KindResumed  Kind = "resumed"  // and lets them go out again

	KindAcknowledged Kind = "acknowledged" // an operator is working on an incident

	KindCredential Kind = "credential" // an invitation, a passkey or an API token was added or removed

	KindNewcomers Kind = "newcomers" // many actors were not seen before that day, and nobody knows who they are
	KindRepeats   Kind = "repeats"   // how many alerts said no more than an earlier event

	KindForeignSource Kind = "foreign-source" // lines that look like Vault's come from no source of a cluster
	KindNoSources     Kind = "no-sources"     // a cluster has no sources, so nothing acts for it
	KindOtherManager  Kind = "other-manager"  // somebody else orders the agents of our Vault nodes

	KindUndelivered Kind = "undelivered" // a destination besides Wazuh does not get its events

	KindSilentLog Kind = "audit-log-silent" // a test of the alarm chain did not come back
	KindCanary    Kind = "canary"           // a test of the alarm chain; it is in no outbox

	// KindSample is a test that a person sends to a destination besides Wazuh. It is in no outbox, and Wazuh never gets
	// it.
	KindSample Kind = "sample"
)

// Kinds are all kinds of events that Wazuh gets.
func Kinds() []Kind {
	return []Kind{
		KindEnriched, KindResponse, KindIntruder, KindGap, KindFault, KindStore, KindLedger, KindNewcomers, KindRepeats,
		KindForeignSource, KindNoSources, KindOtherManager, KindClosed, KindApproval, KindHalted, KindResumed, KindUndelivered, KindSilentLog, KindCanary,
		KindCredential, KindAcknowledged,
	}
}

// Event is one published event. Every slice becomes one array of strings, which analysisd keeps as one field.
type Event struct {
	V         int            `json:"v"`
	Kind      Kind           `json:"event"`
	ID        string         `json:"event_id"`
	AlertID   string         `json:"alert_id,omitempty"`
	Agent     Agent          `json:"agent"`
	Cluster   string         `json:"cluster,omitempty"`
	Manager   string         `json:"manager,omitempty"`
	Sentence  string         `json:"sentence"`
	Level     int            `json:"level,omitempty" doc:"that Wazuh gives the event; 0: its kind says so"`
	Why       string         `json:"why,omitempty" doc:"it matters"`
	Do        string         `json:"do,omitempty" doc:"what a person should do next, with the command"`
	MITRE     []string       `json:"mitre,omitempty" doc:"ATT&CK techniques"`
	Rule      *Rule          `json:"rule,omitempty"`
	Actor     *Actor         `json:"actor,omitempty"`
	Request   *Request       `json:"request,omitempty"`
	Seen      *Seen          `json:"seen,omitempty"`
	Claim     *Claim         `json:"claim,omitempty"`
	Decision  *Decision      `json:"decision,omitempty"`
	Silence   *Silence       `json:"silence,omitempty" doc:"it gives the event its low level"`
	Incident  string         `json:"incident,omitempty"`
	Late      bool           `json:"late,omitempty" doc:"decided again, because more is known than at first"`
	Response  *Response      `json:"response,omitempty"`
	Approval  *Approval      `json:"approval,omitempty"`
	Gap       *Gap           `json:"gap,omitempty"`
	Intruder  *Intruder      `json:"intruder,omitempty"`
	Source    *Source        `json:"source,omitempty"`
	Newcomers *NewcomerCount `json:"newcomers,omitempty"`
	Ledger    *Ledger        `json:"ledger,omitempty"`

	// These describe the incident once the alert has joined it.
	Title        string `json:"title,omitempty" doc:"of the incident: \"Stolen token: search-indexer\""`
	Severity     string `json:"severity,omitempty" doc:"of the incident: low, medium, high, critical"`
	IncidentType string `json:"incident_type,omitempty" doc:"stolen-token, password-guessed, bulk-read and so on"`

	Repeats     *Repeats     `json:"repeats,omitempty"`
	OverBudget  *OverBudget  `json:"over_budget,omitempty"`
	Digest      *DailyDigest `json:"digest,omitempty"`
	Undelivered *Undelivered `json:"undelivered,omitempty"`
	Fault       *Fault       `json:"fault,omitempty"`

	Shortened []string `json:"shortened,omitempty" doc:"fields that were left out because the event was too long"`

	Wording Wording `json:"-"`
}

// Undelivered is a destination besides Wazuh that does not get its events.
type Undelivered struct {
	To    string `json:"to"`
	State string `json:"state" doc:"waiting, lost"`
}

// NewcomerCount is actors that are told of together.
type NewcomerCount struct {
	Actors int    `json:"actors"`
	Since  string `json:"since"`
}

// Agent is the Wazuh agent that sent what the event is about; the event is published in its name.
type Agent struct {
	ID   string `json:"id,omitempty"`
	Name string `json:"name,omitempty"`
	IP   string `json:"ip,omitempty"`
}

// Rule is the rule of the alert that the event is about.
type Rule struct {
	ID          string `json:"id"`
	Level       int    `json:"level"`
	Description string `json:"description,omitempty"`
}

// Actor is who it was, and how sure that is.
type Actor struct {
	Name         string   `json:"name"`
	Rung         string   `json:"rung"`
	Confidence   string   `json:"confidence"`
	Why          string   `json:"why,omitempty"`
	Owner        string   `json:"owner,omitempty" doc:"who used the token while Vault took it"`
	Accessor     string   `json:"accessor,omitempty"`
	AccessorHash string   `json:"accessor_hash,omitempty"`
	JWT          *JWT     `json:"jwt,omitempty"`
	Token        Token    `json:"token"`
	Entity       *Entity  `json:"entity,omitempty"`
	Policies     Policies `json:"policies"`
	Powers       []string `json:"powers,omitempty"`
}

// JWT is what a client sends with each request in place of a token.
type JWT struct {
	Issuer      string `json:"issuer,omitempty"`
	ID          string `json:"id,omitempty"`
	Agent       string `json:"agent,omitempty" doc:"who acts for the entity"`
	AgentEntity string `json:"agent_entity,omitempty"`
}

// Token is the token that acted.
type Token struct {
	Type        string   `json:"type,omitempty"`
	DisplayName string   `json:"display_name,omitempty"`
	Namespace   string   `json:"namespace,omitempty"`
	Path        string   `json:"path,omitempty"`
	State       string   `json:"state"`
	Created     string   `json:"created,omitempty"`
	Expires     string   `json:"expires,omitempty"`
	TTLSeconds  int64    `json:"ttl_s,omitempty"`
	Orphan      bool     `json:"orphan"`
	Metadata    []string `json:"metadata,omitempty" doc:"\"key=value\": the token's creator chooses the keys"`
}

// Entity is the person or machine behind the token.
type Entity struct {
	ID       string   `json:"id"`
	Name     string   `json:"name,omitempty"`
	Aliases  []string `json:"aliases,omitempty" doc:"\"bob (userpass)\""`
	Groups   []string `json:"groups,omitempty"`
	Metadata []string `json:"metadata,omitempty"`
	Disabled bool     `json:"disabled"`
}

// Policies tells apart where they come from.
type Policies struct {
	All      []string `json:"all,omitempty"`
	Token    []string `json:"token,omitempty"`
	Identity []string `json:"identity,omitempty"`
}

// Request is what was asked of Vault.
type Request struct {
	ID            string `json:"id,omitempty"`
	Time          string `json:"time,omitempty"`
	Operation     string `json:"operation,omitempty"`
	Path          string `json:"path,omitempty" doc:"that Vault has used"`
	PathChecked   string `json:"path_checked,omitempty" doc:"that it has checked its policies for, if that was another one"`
	Outcome       string `json:"outcome,omitempty"`
	Namespace     string `json:"namespace,omitempty"`
	RemoteAddress string `json:"remote_address,omitempty" doc:"as Vault saw it: that of a load balancer, if there is one"`
	ClientAddress string `json:"client_address,omitempty" doc:"where the request came from, as far as that can be believed"`
	ForwardedFor  string `json:"forwarded_for,omitempty" doc:"whom X-Forwarded-For names without a declared load balancer: not to be believed"`
	Network       string `json:"network,omitempty" doc:"the declared one of the client"`
	UserAgent     string `json:"user_agent,omitempty"`
	Cut           bool   `json:"cut,omitempty" doc:"a part of the record is missing, so what is empty may not have been"`
}

// Seen is what the actor did within the last minute.
type Seen struct {
	Requests   int  `json:"requests"`
	Reads      int  `json:"reads"`
	Deletes    int  `json:"deletes"`
	Denied     int  `json:"denied"`
	Paths      int  `json:"paths"`
	FirstToday bool `json:"first_today"`
	AtLeast    bool `json:"at_least"`

	Logins      int      `json:"logins"`
	LatestPaths []string `json:"latest_paths,omitempty" doc:"up to five that were not refused"`
}

// Claim is how often something happened: by the frequency rule, which counts what arrives, and by the daemon, which
// counts by Vault's clock and each request once.
type Claim struct {
	Claimed int    `json:"claimed"`
	Counted int    `json:"counted"`
	Missing int    `json:"missing" doc:"records that the rule has counted and the daemon does not know"`
	WithinS int64  `json:"within_s"`
	Verdict string `json:"verdict" doc:"proved, refuted, incomplete"`
}

// Decision is what follows, and why not more.
type Decision struct {
	Action   string   `json:"action"`
	Wanted   string   `json:"wanted"`
	Rule     string   `json:"rule"`
	Severity int      `json:"severity"`
	Alone    bool     `json:"alone"`
	Reasons  []string `json:"reasons,omitempty"`
	Held     []string `json:"held,omitempty" doc:"\"guard: reason\""`
	By       string   `json:"by,omitempty" doc:"the rule that asked for action, where that is an act below wanted"`
	ForS     int64    `json:"for_s,omitempty" doc:"how long an entity is disabled"`
	Also     []string `json:"also,omitempty" doc:"the responses below action that are decided, too"`
	Evidence []string `json:"evidence,omitempty" doc:"what a person should look at"`
	Next     string   `json:"next,omitempty" doc:"the rung above action"`
	NextHeld []string `json:"next_held,omitempty" doc:"and what held it back"`
}

// Silence is what somebody did not want to be called for.
type Silence struct {
	ID    string `json:"id"`
	By    string `json:"by"`
	Until string `json:"until"`
	Why   string `json:"why"`
}

// Response is a step of a plan.
type Response struct {
	Plan    string   `json:"plan"`
	Action  string   `json:"action"`
	State   string   `json:"state" doc:"dispatched, stuck, sealed, failed, partly, cancelled, held, reopened, released; proved; drilled, unready"`
	Nodes   []string `json:"nodes,omitempty"`
	Detail  string   `json:"detail,omitempty"`
	TookMS  int64    `json:"took_ms,omitempty"`
	Ordered string   `json:"ordered_by,omitempty"`
}

// Gap is what is known to be lost on the way in.
type Gap struct {
	Source string `json:"source"`
	File   string `json:"file,omitempty"`
	Reason string `json:"reason"`
	Bytes  int64  `json:"bytes,omitempty"`
}

// Ledger is the signed head of the ledger: whoever keeps it can tell later whether an entry was changed.
type Ledger struct {
	Name      string `json:"name"`
	Size      int64  `json:"size"`
	Root      string `json:"root"`
	Signature string `json:"signature"`
}

// Source is a place that lines came from which look like Vault's.
type Source struct {
	Location string `json:"location"`
	Kind     string `json:"kind" doc:"of alert: audit, operational, report, other"`
	Lines    int    `json:"lines"`
	Since    string `json:"since,omitempty"`
}

// IDOf makes an event's id from what it is about. The same cause has the same id, so that a repeat is known as one.
func IDOf(kind Kind, cause ...string) string {
	h := sha256.New()
	h.Write([]byte("custom-vault event\x00" + string(kind)))
	for _, part := range cause {
		h.Write([]byte("\x00" + part))
	}
	return hex.EncodeToString(h.Sum(nil)[:16])
}

func stamp(t time.Time) string {
	if t.IsZero() {
		return ""
	}
	return t.UTC().Format(time.RFC3339Nano)
}
