// Package revoke takes access to Vault away from somebody: it revokes a token with all that was made with it, or
// disables an entity, and looks again until Vault itself says so. What was disabled for a time it enables again. It
// must never touch custom-vault's own tokens, or somebody whom the configuration protects, and never take an answer of
// Vault to a request for its effect.
package revoke

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/domain/observe"
	"custom-vault/internal/platform/report"
	"custom-vault/internal/respond/ledger"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/vault/vaultclient"
	"custom-vault/internal/vault/vaultcluster"
)

// Disabled is an entity that custom-vault has disabled, or is about to.
type Disabled struct {
	Plan      string    `json:"plan"`
	Cluster   string    `json:"cluster"`
	Entity    string    `json:"entity"`
	Namespace string    `json:"namespace,omitempty"`
	Name      string    `json:"name,omitempty"`
	Incident  string    `json:"incident,omitempty"`
	Until     time.Time `json:"until,omitzero"`     // when it is enabled again; zero: when a person does it
	Changed   string    `json:"changed,omitempty"`  // when Vault says that it was changed last, which was by us; empty: it is not known to be disabled yet
	Enabling  bool      `json:"enabling,omitempty"` // Vault was asked, or is about to be, to enable it again
	Ended     time.Time `json:"ended,omitzero"`
	How       string    `json:"how,omitempty"` // it has ended
}

// Store keeps what has to outlive the process. Each method that changes something is one transaction, which is on the
// disk when it returns.
type Store interface {
	// OffspringOf gives what was made with any of the tokens.
	OffspringOf(ctx context.Context, cluster string, accessors ...string) ([]response.Offspring, error)
	// KeepDisabled keeps an entity that is disabled, or is about to be, by its plan.
	KeepDisabled(ctx context.Context, d Disabled) error
	// EndDisabled keeps how that has ended, with the entry and the events that tell it.
	EndDisabled(ctx context.Context, d Disabled, at time.Time, entry ledger.Entry, events ...event.Message) error
	// Revocations gives the plans to revoke tokens that ended since a time.
	Revocations(ctx context.Context, since time.Time) ([]response.Plan, error)
	// Disabled gives the entities that nobody has enabled since, and besides what became of the one of a plan.
	Disabled(ctx context.Context, plan string) ([]Disabled, error)
}

// Vault is a cluster that is asked with one token.
type Vault interface {
	ReadIn(ctx context.Context, namespace, path string) (vaultcluster.Fields, vaultclient.Failure)
	Write(ctx context.Context, path string, body map[string]any) (vaultcluster.Fields, vaultclient.Failure)
	Submit(ctx context.Context, namespace, path string, body map[string]any) vaultclient.Failure
}

// Cluster is how a Vault cluster is asked.
type Cluster struct {
	Lookups   Vault // with the daemon's token, which can change nothing
	Responder Vault // with the responder's token, which can see nobody
	// Namespaces are those that entities can be in besides the root one, as the audit log has them: team1/.
	Namespaces []string
	// Who asks Vault anew whose an accessor, a hashed accessor or an entity is.
	Who func(ctx context.Context, key string) (identity.Identity, error)
	// Spares says why custom-vault must not touch somebody; empty: it may.
	Spares func(identity.Identity) string
	// Changed is told that an entity is not as it was, so that nothing is believed of it that was known before.
	Changed func(entity string)
	// Ours says whether an accessor, raw or hashed, is that of one of custom-vault's own tokens.
	Ours func(accessor string) bool
	// Ready says why nothing can be asked with the responder's token now; nil: it can. It is ErrNotYet where that may
	// pass by itself.
	Ready func() error
}

// Why nothing can be asked with the responder's token.
var (
	ErrNoToken = errors.New("custom-vault has no Vault token for it (clusters[].responder_token_file)")
	ErrNotYet  = errors.New("Vault has not said yet whether it accepts the responder's token") //nolint:staticcheck // a name
)

// Config is what a Desk works with.
type Config struct {
	Store    Store
	Clusters map[string]Cluster // those that have a token for it, or may get one
	// ObserveOnly says that nothing may be changed in Vault, not even to give access back. The halt file does not: it
	// stops responses, and whoever was locked out by mistake must not wait for them.
	ObserveOnly bool
	// Again has a plan to revoke repeated, under the authority that it had.
	Again func(context.Context, response.Plan) error
	// Took is told of each token that was taken, or could not be.
	Took          func(observe.Revocation)
	Now           func() time.Time
	Report        report.Func // nil for nobody
	EventsWritten func()      // called after events were written to the outbox
}

// Desk revokes, disables, and enables again. It is safe for concurrent use.
type Desk struct {
	Config
	overdue *report.Trouble // an entity stays disabled whose time is over
	looked  atomic.Bool     // Run has set overdue
	checked map[string]bool // see livesOn; Run alone has it
}

// New returns a desk.
func New(cfg Config) *Desk {
	if cfg.Took == nil {
		cfg.Took = func(observe.Revocation) {}
	}
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	if cfg.Report == nil {
		cfg.Report = report.Nobody
	}
	if cfg.EventsWritten == nil {
		cfg.EventsWritten = func() {}
	}
	return &Desk{Config: cfg, checked: make(map[string]bool), overdue: report.NewTrouble(cfg.Report, cfg.Now, "response", "entities that were disabled for a time are enabled again")}
}

// ReportFaults adds an entity that stays disabled although its time is over.
func (d *Desk) ReportFaults(r *catalog.Report) {
	if !d.looked.Load() {
		r.Checking(catalog.Any, catalog.EntityOverdue)
	}
	if why := d.overdue.Reason(); why != "" {
		r.Add(catalog.EntityOverdue, "", "%s", why)
	}
}

// cluster finds the way to ask a cluster, and says why there is none now.
func (d *Desk) cluster(name string) (Cluster, error) {
	c, ok := d.Clusters[name]
	if !ok {
		return c, ErrNoToken
	}
	return c, c.Ready()
}
