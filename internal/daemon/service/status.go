package service

import (
	"context"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/daemon/health"
	"custom-vault/internal/domain/access"
	"custom-vault/internal/domain/baseline"
	"custom-vault/internal/domain/budget"
	"custom-vault/internal/domain/coverage"
)

// Status looks at the daemon now.
func (s *Service) Status(ctx context.Context, who access.Principal) (Status, error) {
	if err := who.Check(access.Look); err != nil {
		return Status{}, err
	}
	return s.deps.Status(ctx), nil
}

// Status is how the running daemon stands. Its JSON form is a contract: fields are only ever added.
type Status struct {
	Healthy    bool                `json:"healthy"`
	Faults     []health.Fault      `json:"faults"`
	Version    string              `json:"version"`
	PID        int                 `json:"pid"`
	Started    time.Time           `json:"started"`
	Config     string              `json:"config"`
	ConfigSum  string              `json:"config_sha256"` // of the file, when the daemon read it
	Seal       string              `json:"seal"`          // armed, observe, off
	Modes      config.Modes        `json:"modes"`
	Unaccepted []string            `json:"unaccepted_rules,omitempty"` // responding rules that only page
	Halted     bool                `json:"halted"`
	Publish    string              `json:"publish"`
	Budget     budget.Status       `json:"notifications"`
	Sources    []Source            `json:"sources"`
	Suspects   int                 `json:"suspects_waiting"`
	Outbox     Outbox              `json:"outbox"`
	Responses  Responses           `json:"responses"`
	Clusters   []Cluster           `json:"clusters"`
	Learning   []baseline.Progress `json:"learning,omitempty"`
	Coverage   []coverage.Lack     `json:"coverage"` // missing signals; they do not make the daemon unhealthy
	StoreBytes int64               `json:"store_bytes"`
	StoreMost  int64               `json:"store_max_bytes"`
	Workers    map[string]int64    `json:"workers_ms"` // since each last showed that it goes on

	AuditStream AuditStream `json:"audit_stream"`

	// With a store in PostgreSQL: this manager, and all that share the store. The daemon's own fields are then this one's, and the
	// rest is the leader's.
	Manager  string    `json:"manager,omitempty"`
	Managers []Manager `json:"managers,omitempty"`
}

// Manager is one of those that share the store.
type Manager struct {
	Name    string    `json:"name"`
	Node    string    `json:"node,omitempty"` // its name in the Wazuh cluster
	Role    string    `json:"role,omitempty"` // master or worker
	Version string    `json:"version"`
	Leads   bool      `json:"leads"`
	Silent  bool      `json:"silent"`
	Seen    time.Time `json:"seen"`
	Unread  int64     `json:"unread_bytes"`      // of its alerts.json
	Differs []string  `json:"differs,omitempty"` // from the leader: version, rules, sections of the configuration, secrets, clock

	Takeover *Takeover `json:"takeover,omitempty"` // of a follower; nil: it has not checked yet
}

// Takeover is the result of a follower's last check that it could lead.
type Takeover struct {
	Ready     bool      `json:"ready"`
	Checked   time.Time `json:"checked"`
	Obstacles []string  `json:"obstacles,omitempty"`
}

// WazuhNodes lists the nodes of these managers; nil if one does not know its own, as a sidecar.
func WazuhNodes(managers []Manager) (nodes []string) {
	for _, m := range managers {
		if m.Node == "" {
			return nil
		}
		nodes = append(nodes, m.Node)
	}
	return nodes
}

// Source is a file of alerts, and how much of it was not read yet.
type Source struct {
	Name   string `json:"name"`
	Unread int64  `json:"unread_bytes"`
}

// Outbox is how many events have to leave.
type Outbox struct {
	Pending       int       `json:"pending"`
	OldestPending time.Time `json:"oldest_pending,omitzero"`
	Sent          int       `json:"sent"` // and not seen yet
	Faults        int       `json:"faults"`
}

// Responses is how many responses wait, and how many plans run.
type Responses struct {
	Waiting int `json:"waiting"`
	Running int `json:"running"`
}

// Cluster is how a Vault cluster answers the daemon, and what it thinks of the daemon's token.
type Cluster struct {
	Name         string    `json:"name"`
	Nodes        int       `json:"nodes"`
	NodesAway    int       `json:"nodes_away"`               // left alone, since several calls in a row told nothing
	NodesSilent  int       `json:"nodes_silent"`             // the last call told nothing
	Silent       []string  `json:"silent_because,omitempty"` // sealed, timeout, tls …
	Sealed       bool      `json:"sealed"`                   // its nodes say so
	Asked        bool      `json:"asked"`                    // since the start; what is said of the nodes is of then
	TokenTried   bool      `json:"token_tried"`              // false: Vault has not said yet whether it takes our token
	TokenValid   bool      `json:"token_valid"`
	TokenExpires time.Time `json:"token_expires,omitzero"` // zero: never, or not known
	Renewable    bool      `json:"token_renewable"`
}
