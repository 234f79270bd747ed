// Package config is the daemon's configuration: one strict YAML file, each key declared once, with its documentation,
// in the types below. It reads files, and must never read the environment nor hold a secret: keys that end in _file
// name the file that does.
package config

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"custom-vault/internal/domain/declared"
	"custom-vault/internal/domain/usage"
	"custom-vault/internal/domain/wazuh"
)

// Config is the whole file. Struct tags are the declaration of a key: its name, its documentation (shown by `enrich
// config reference`), and whether it must be there.
type Config struct {
	Wazuh    Wazuh             `yaml:"wazuh" doc:"The Wazuh manager on this machine."`
	Clusters []Cluster         `yaml:"clusters" doc:"The Vault clusters that this manager watches. A log line belongs to the cluster whose sources list the place that it came from."`
	Lookup   Lookup            `yaml:"lookup" doc:"How accessors are looked up in Vault."`
	Declared declared.Declared `yaml:"declared" doc:"The allowlist: known networks, jobs and other expected activity, so that rules can tell it from an attack."`
	Decide   Decide            `yaml:"decide" doc:"What custom-vault does about an alert. By default it seals nothing."`
	Publish  Publish           `yaml:"publish" doc:"Which alerts come back to Wazuh as enriched events."`
	Notify   []Notify          `yaml:"notify" doc:"Notification destinations besides Wazuh: chat, pager, mail and other systems."`
	Store    Store             `yaml:"store" doc:"The daemon's own state."`
	Metrics  Metrics           `yaml:"metrics" doc:"Prometheus metrics."`
	Control  Control           `yaml:"control" doc:"How commands reach the daemon."`
	Access   Access            `yaml:"access" doc:"Who may do what with the running daemon, and how people approve responses."`
	Console  Console           `yaml:"console" doc:"The web console and its JSON API (docs/console.md). Off by default."`
	Log      Log               `yaml:"log" doc:"The daemon's log."`

	Changed time.Time     `yaml:"-"` // when the file was changed last; zero: it was not read from a file
	Sum     string        `yaml:"-"` // SHA-256 of the file, as sha256sum prints it
	Groups  GroupResolver `yaml:"-"` // nil: no agent is in any group
}

// Wazuh says where the manager's files and its API are.
type Wazuh struct {
	Home      string   `yaml:"home" doc:"Home of the Wazuh manager; alerts.json, the journal and the queue socket are found below it."`
	Version   string   `yaml:"version" doc:"The manager's version. 4.3 frames queue messages differently from later ones. 5.0 selects the preview for Wazuh 5 (docs/wazuh5.md); the default of home is then /var/wazuh-manager."`
	Engine    string   `yaml:"engine_file" doc:"Wazuh 5 only: the file to which the engine writes Vault's lines. Relative names are below wazuh.home."`
	API       WazuhAPI `yaml:"api" doc:"The Wazuh server API, which carries seal commands to the agents. Without addresses, commands reach only nodes with direct."`
	Indexer   Indexer  `yaml:"indexer" doc:"Wazuh 5 only: the indexer, which stores events as findings and can carry seal commands."`
	Sidecar   bool     `yaml:"sidecar" doc:"true: the daemon runs in a container beside the manager's, and sees only its logs and its queue. It needs no hook, makes store.dir itself, and logs to stderr alone. enrich check skips what a container cannot have."`
	Dashboard string   `yaml:"dashboard" doc:"Address of Wazuh's dashboard, such as https://wazuh.example.com. Messages link to an incident's events there, unless there is a console.url."`
	Journal   string   `yaml:"-"` // in place of the folder below Home, where a sidecar may not write
}

// WazuhAPI is the server API and the user that may command the Vault agents.
type WazuhAPI struct {
	Addresses    []string      `yaml:"addresses" doc:"URLs, tried in order, such as https://localhost:55000."`
	CAFile       string        `yaml:"ca_file" doc:"PEM file of the CA, or the certificate itself, that the API's certificate is checked against."`
	ServerName   string        `yaml:"server_name" doc:"Name to check the certificate for, where it is not the one in the address. Wazuh's own certificate is for localhost only."`
	User         string        `yaml:"user" doc:"API user whose role allows active-response:command and agent:read on the Vault agents, and nothing else."`
	PasswordFile string        `yaml:"password_file" doc:"File with the password, mode 0400 or 0600."`
	OrderKeyFile string        `yaml:"order_key_file" doc:"File with the key that signs commands, mode 0400 or 0600; enrich keys init creates it. Without it, commands to agents are unsigned, and direct commands cannot be sent. It applies even without addresses."`
	Timeout      time.Duration `yaml:"timeout" doc:"Deadline of one call. The API gives up on its own work after 10 s."`
	CheckEvery   time.Duration `yaml:"check_every" doc:"How often the daemon checks that the API and the agents could carry out a seal, while sealing is armed."`
	MeasureEvery time.Duration `yaml:"measure_every" doc:"How often the daemon asks the agents for their line counts. 0 switches it off."`
	Command      string        `yaml:"command" doc:"Active response to run on the agents: !vault-seal needs no registration on the manager; vault-seal0 needs the <command> and <active-response> blocks."`
	DrillCommand string        `yaml:"drill_command" doc:"Active response for drills and heartbeats. The default cannot seal, with any version of vault-seal. Set !vault-seal only while nodes lack vault-seal-drill: a vault-seal from before December 2026 then seals."`
}

// Cluster is one Vault cluster: its nodes, and the agents that run on them.
type Cluster struct {
	Name         string        `yaml:"name" doc:"Name of the cluster, as it appears in events." required:"true"`
	CAFile       string        `yaml:"ca_file" doc:"PEM file of the CA that the nodes' certificates are checked against." required:"true"`
	TokenFile    string        `yaml:"token_file" doc:"File with the token of policy wazuh-lookup, mode 0400 or 0600. Without a token only the audit record says who acted."`
	Responder    string        `yaml:"responder_token_file" doc:"File with the token of policy wazuh-respond, mode 0400 or 0600, with which custom-vault revokes tokens and disables entities. Without this file it does neither. If there is one cluster, the default is /etc/custom-vault/secrets/vault-responder-token."`
	Nodes        []Node        `yaml:"nodes" doc:"Every node of the cluster, each with its own address, never a load balancer's." required:"true"`
	Sources      []Source      `yaml:"sources" doc:"Where the cluster's lines come from. Lines from anywhere else are reported and ignored. Without sources custom-vault never seals the cluster."`
	Peers        []Peer        `yaml:"peers" doc:"The tokens with which other managers ask this cluster. Each manager has its own."`
	AppRole      AppRole       `yaml:"approle" doc:"A login by AppRole instead of token_file. The token's entity then stays the same over all logins."`
	AuditDevices []AuditDevice `yaml:"audit_devices" doc:"The audit devices whose files the agents collect. Which device wrote a line is not in the line."`
	HashIndex    HashIndex     `yaml:"hash_index" doc:"An index from hashed accessors to raw ones, for audit devices that hash them. It needs the policy wazuh-lookup-list, and each hash adds 2.7 kB to the audit log."`
	Namespaces   []string      `yaml:"namespaces" doc:"Namespaces of Vault Enterprise or OpenBao, such as team1 and team1/dev, in which entities are looked up. Our own token belongs to the root namespace, and its policy has to allow the lookup in each of them."`
	SecretMounts []string      `yaml:"secret_mounts" doc:"Secret engines, such as secret/, for which an identity says who reads, writes or deletes all of them."`
	Kubernetes   Kubernetes    `yaml:"kubernetes" doc:"The StatefulSet that runs the cluster, so that a seal can scale it to zero."`
}

// AppRole is a login by role id and secret id.
type AppRole struct {
	Mount        string `yaml:"mount" doc:"Where the AppRole method is mounted; approle if empty."`
	RoleID       string `yaml:"role_id" doc:"The role id, which is no secret."`
	SecretIDFile string `yaml:"secret_id_file" doc:"File with the secret id, mode 0400 or 0600."`
}

// HashIndex bounds the index of hashed accessors.
type HashIndex struct {
	Enabled   bool `yaml:"enabled" doc:"true: hashed accessors are looked up by the index. Otherwise they are known by their entity only."`
	PerSecond int  `yaml:"per_second" doc:"Most calls of audit-hash per second; 50 if it is 0."`
}

// Node is one Vault server.
type Node struct {
	Name       string        `yaml:"name" doc:"Name of the node, as it appears in plans and reports." required:"true"`
	Address    string        `yaml:"address" doc:"The node's own API address, such as https://vault-1.example.com:8200." required:"true"`
	ServerName string        `yaml:"server_name" doc:"Name to check the certificate for, where it is not the one in the address."`
	Agent      wazuh.AgentID `yaml:"agent" doc:"Id of the Wazuh agent on the node, such as 001. Without it and without direct, the node cannot receive a seal command."`
	Direct     string        `yaml:"direct" doc:"HOST:PORT where vault-seal serve accepts this node's commands without Wazuh, such as vault-1.example.com:8210. Its certificate is verified against the cluster's ca_file, for server_name or else for this host. If agent is also set, each command uses both transports."`
}

// AuditDevice is an audit device of the cluster.
type AuditDevice struct {
	Name   string `yaml:"name" doc:"Path of the audit device, such as file/." required:"true"`
	Hashed bool   `yaml:"hashed" doc:"true where accessors are hashed, which is Vault's default; false for devices enabled with hmac_accessor=false."`
}

// Lookup bounds what identities may cost.
type Lookup struct {
	Timeout   time.Duration `yaml:"timeout" doc:"How long an alert waits for Vault's lookup. After that, the actor is taken from the audit record."`
	Cache     time.Duration `yaml:"cache" doc:"How long a lookup result is cached."`
	Entries   int           `yaml:"entries" doc:"Maximum number of cached results."`
	PerSecond int           `yaml:"per_second" doc:"Maximum lookups of new actors per second and cluster. Further ones are delayed. An alert that could cause a seal is looked up at once."`

	CanaryEvery time.Duration `yaml:"canary_every" doc:"The longest interval between tests of the alert pipeline. The daemon sends a request to Vault and an event to Wazuh, and waits until both are in alerts.json. 0 disables the test, also in enrich check."`
}

// Mode says what happens to a decision to act.
type Mode string

// The modes, the first being the default.
const (
	ModeObserve Mode = "observe" // decide, publish and do nothing
	ModeApprove Mode = "approve" // ask a person first
	ModeArmed   Mode = "armed"   // do it
)

// RuleSets are names of sets and files of rules. One may stand alone.
type RuleSets []string

// UnmarshalText reads a name that stands alone.
func (r *RuleSets) UnmarshalText(text []byte) error {
	*r = RuleSets{string(text)}
	return nil
}

func (r RuleSets) String() string { return strings.Join(r, ", ") }

// Decide chooses rules, and arms them action by action.
type Decide struct {
	Rules       RuleSets `yaml:"rules" doc:"One rule set or a list: default, article, or the path of your own file (docs/rules.md). A rule replaces one of the same name from an earlier entry. article seals for rules 100617 and 100618, like the published article. Any Vault token can trigger these two with ten requests: read docs/threat-model.md before you arm them."`
	ObserveOnly bool     `yaml:"observe_only" doc:"true: custom-vault only writes events, whatever else is set here."`
	Seal        Mode     `yaml:"seal" doc:"armed: custom-vault may seal Vault. observe: events only report what it would do. approve: it seals after approval (see access)."`
	Revoke      Mode     `yaml:"revoke" doc:"The same for revoking tokens. It takes a Vault token of its own (clusters[].responder_token_file)."`
	Disable     Mode     `yaml:"disable" doc:"The same for disabling entities, with the same token."`
	SealsPerDay int      `yaml:"seals_per_day" doc:"How often one cluster may be sealed within 24 hours."`

	SealsPerHour    int           `yaml:"seals_per_hour" doc:"How often within an hour; 0: as often as within a day."`
	RevokesPerDay   int           `yaml:"revokes_per_day" doc:"Maximum number of actors per cluster whose tokens may be revoked within 24 hours. Tokens that an actor created count as the same actor."`
	RevokesPerHour  int           `yaml:"revokes_per_hour" doc:"How many within an hour."`
	DisablesPerDay  int           `yaml:"disables_per_day" doc:"How many entities of one cluster may be disabled within 24 hours."`
	DisablesPerHour int           `yaml:"disables_per_hour" doc:"How many within an hour."`
	WaitAfterChange time.Duration `yaml:"wait_after_change" doc:"How long responses pause after the configuration or a rule file changes, such as 5m; 0s: no pause."`

	DrilledWithin time.Duration `yaml:"drilled_within" doc:"custom-vault seals a cluster only if enrich drill has succeeded there within this time, such as 30d; 0s: no drill is required."`
	DrillEvery    time.Duration `yaml:"drill_every" doc:"How often the daemon repeats drills by itself while sealing is armed, at each cluster where enrich drill has succeeded once with the same agents; 0s: never."`

	StaleAfter time.Duration `yaml:"stale_after" doc:"Alerts older than this, by Wazuh's or by Vault's clock, never lead to a response. Audit records older than this are not counted."`
	ArmedNode  string        `yaml:"armed_node" doc:"If more than one manager watches the same clusters: the name of the only one that may seal, as in the alert's cluster.node, or manager.name without a Wazuh cluster. Empty with a single manager."`
	HaltFile   string        `yaml:"halt_file" doc:"While this file exists, custom-vault does not seal, revoke or disable. enrich halt creates it, and enrich resume removes it."`
}

// Publish chooses what is worth an event.
type Publish struct {
	What string `yaml:"what" doc:"notable: alerts of level 7 and above, alerts that a rule wants to be watched or more, and the first request of each actor on a day; repeats are folded into a count. all: every alert, with no folding and no budget, for tests and demonstrations."`
	Pace int    `yaml:"pace" doc:"Most events per second that are sent to wazuh-analysisd, which drops events that come faster."`
	// SeenWithin is a matter of the manager's load, not of this daemon's.
	SeenWithin time.Duration `yaml:"seen_within" doc:"How long the daemon waits for an event to appear in alerts.json. Then it sends the event again, with the same id, five times in all."`

	NotificationsPerDay int `yaml:"notifications_per_day" doc:"Maximum number of alert events at level 12 and 13 that may page per day (UTC); 0: unlimited. One actor may use a quarter. Further events get level 11, and a digest lists their incidents. Responses, approvals and the first page of each rule are always sent (docs/notify.md)."`
}

// All reports whether each alert gets an event of its own.
func (p Publish) All() bool { return p.What == "all" }

// Budget is how many calls a day may have; 0: any number.
func (p Publish) Budget() int {
	if p.All() {
		return 0
	}
	return p.NotificationsPerDay
}

// Store says where the state is, and how much of it there may be.
type Store struct {
	Dir          string        `yaml:"dir" doc:"Folder of the daemon, mode 0700, on a local file system."`
	URL          string        `yaml:"url" doc:"PostgreSQL database instead of SQLite, as postgres://USER@HOST:5432/DATABASE. With several comma-separated hosts, the writable one is used. Managers that share a database form a high availability group (docs/managers.md). Empty for SQLite in store.dir."`
	PasswordFile string        `yaml:"password_file" doc:"File with the password of that user."`
	CAFile       string        `yaml:"ca_file" doc:"Certificates of the authorities for that database. TLS is always used and verified."`
	ServerName   string        `yaml:"server_name" doc:"Name or common name in the database's certificate. Empty: the host in store.url."`
	Manager      string        `yaml:"manager" doc:"Name of this manager among those that share that database. Empty: its node_name in the Wazuh cluster, or else the host's name."`
	Keep         time.Duration `yaml:"keep" doc:"How long incidents, their evidence, plans and events are kept after they were handled, at least 48h. What still waits is never deleted."`
	UsageKeep    time.Duration `yaml:"usage_keep" doc:"How long the usage index keeps a row after its last use, at least 48h."`
	UsageRows    int           `yaml:"usage_rows" doc:"How many rows about secrets the usage index keeps for one identity. Above it, the least recently used rows are deleted."`
	MaxSize      int           `yaml:"max_size" doc:"Maximum size of the database in MiB. Above it, delivered events and alerts outside incidents are deleted after 48 hours. Incidents, responses, certificates and the ledger are never deleted early."`
}

// Continues says why a running daemon cannot go on from one store section to this one; nil: it can.
func (s Store) Continues(old Store) error {
	switch {
	case s.Dir != old.Dir:
		return fmt.Errorf("store.dir changes from %s to %s: that takes a restart", old.Dir, s.Dir)
	case s.ServerName != old.ServerName:
		return errors.New("store.server_name changes: that takes a restart")
	case s.URL != old.URL || s.PasswordFile != old.PasswordFile || s.CAFile != old.CAFile || s.Manager != old.Manager:
		return errors.New("store.url, store.password_file, store.ca_file or store.manager changes: that takes a restart")
	}
	return nil
}

// Log says how much is logged, and how.
type Log struct {
	Level  string `yaml:"level" doc:"error, warning, info or debug."`
	Format string `yaml:"format" doc:"json or text."`
	File   string `yaml:"file" doc:"File that the log is appended to besides stderr; empty for none. Relative names are below wazuh.home."`
}

// Default is what holds for keys that the file leaves out. It arms nothing.
func Default() Config {
	return Config{
		Wazuh: Wazuh{
			Home: "/var/ossec", Version: "4.14", Engine: "logs/custom-vault/custom-vault.json",
			API: WazuhAPI{OrderKeyFile: "/etc/custom-vault/secrets/order.key", Timeout: 15 * time.Second, CheckEvery: 5 * time.Minute, Command: "!vault-seal",
				DrillCommand: "!vault-seal-drill", MeasureEvery: 20 * time.Second},
		},
		Lookup: Lookup{Timeout: 2 * time.Second, Cache: time.Minute, Entries: 10_000, PerSecond: 100, CanaryEvery: 5 * time.Minute},
		Decide: Decide{
			Rules: RuleSets{"default"},
			Seal:  ModeObserve, Revoke: ModeObserve, Disable: ModeObserve, SealsPerDay: 1, RevokesPerDay: 50, RevokesPerHour: 10, DisablesPerDay: 10, DisablesPerHour: 5,
			DrillEvery: time.Hour, StaleAfter: 15 * time.Minute, HaltFile: "/etc/custom-vault/halt",
		},
		Publish: Publish{What: "notable", Pace: 1500, SeenWithin: time.Minute, NotificationsPerDay: 20},
		Store: Store{
			Dir: "/var/lib/custom-vault", Keep: 30 * 24 * time.Hour, MaxSize: 4096, UsageKeep: defaultUsageKeep, UsageRows: usage.DefaultMaxRows,
		},
		Control: Control{Socket: "/run/custom-vault/control.sock"},
		Access:  Access{ApproveWithin: 15 * time.Minute, Approvers: Approvers{Seal: 1, Revoke: 1, Disable: 1}},
		Console: Console{Session: time.Hour, OIDC: OIDC{GroupsClaim: "groups"}},
		Log:     Log{Level: "info", Format: "json", File: "logs/integrations.log"},
	}
}

// DefaultPath is where the packages put the configuration.
const DefaultPath = "/etc/custom-vault/config.yml"
