// Package pipeline takes alerts through five stages and one commit:
//
//	source ─▶ accept ─▶ screen ─▶ identify ─▶ observe ─▶ decide ─▶ commit
//	          dedupe    ours?     who?        counts     rules,    rows, events, intents
//	                                                     guards    and the cursor, atomically
//
// Each stage has a file of its name here, and its logic in a package of its own; job.go runs them. The pipeline never
// sends anything: what has to leave waits in the store. A dry run is a pipeline whose store is Discard.
package pipeline

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/fingerprint"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/domain/lineage"
	"custom-vault/internal/domain/observe"
	"custom-vault/internal/pipeline/screen"
	"custom-vault/internal/platform/report"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/store"
	"custom-vault/internal/vault/sealwatch"
	"custom-vault/internal/vaultlookup"
	"custom-vault/internal/wazuh/source"
)

// Store is what the pipeline needs of the state. storetest.RunPipeline holds its contract.
type Store interface {
	lineage.Source
	Known(ctx context.Context, alerts []*alert.Alert) (map[alert.Key]bool, error)
	LastIncidents(ctx context.Context, cluster string, subjects []string) (map[string]*incident.Incident, error)
	GraveIncident(ctx context.Context, cluster string, since time.Time) (*incident.Incident, error)
	PlanState(ctx context.Context, cluster string, action escalation.Action, since time.Time) (store.PlanState, error)
	SealingPlan(ctx context.Context, cluster string, from, to time.Time) (plan response.Plan, ok bool, err error)
	Fates(ctx context.Context, intents []string) (map[string]observe.Fate, error)
	Issued(ctx context.Context, plan string) (bool, error)
	Questions(ctx context.Context, cluster string, since time.Time) ([]escalation.Question, error)
	Silences(ctx context.Context, now time.Time) ([]escalation.Silence, error)
	Commit(ctx context.Context, c store.Commit) error
}

// Seals knows when clusters were sealed as a whole, learns from what Vault's logs say, and compares clocks.
type Seals interface {
	RecordSeals(ctx context.Context, seals ...sealwatch.Seal) error
	Status(cluster string) sealwatch.Status
	// Ahead is by how much the clocks of nodes run ahead of ours, by their own word; without nodes, of all nodes.
	Ahead(cluster string, nodes []string) time.Duration
}

// Resolver answers who acted.
type Resolver interface {
	// FromCache answers by the record, and unless the alert is about our own token also by what Vault said before. more
	// is true if Vault would have to be asked for the rest. It is called once for each alert, in their order.
	FromCache(cluster string, a *alert.Alert, own bool) (who identity.Identity, more bool)
	// Ask asks Vault, and returns soon when ctx ends.
	Ask(ctx context.Context, cluster string, a *alert.Alert, purpose vaultlookup.Purpose) identity.Identity
}

// History says what the daemon may not know.
type History interface {
	// Began is since when it remembers what was done; zero: for longer than alerts are acted on.
	Began(now time.Time) time.Time
	// PredatesReset reports whether at is before the store was last lost or restored. Such an alert may have been
	// published already, so callers must not act on it.
	PredatesReset(at time.Time) bool
	// KnowsOwn says whether it knows how its own token shows in the audit log of a cluster.
	KnowsOwn(cluster string) bool
}

// fullHistory has forgotten nothing.
type fullHistory struct{}

func (fullHistory) Began(time.Time) time.Time    { return time.Time{} }
func (fullHistory) PredatesReset(time.Time) bool { return false }
func (fullHistory) KnowsOwn(string) bool         { return true }

// Deps is what the pipeline works with. Store, Resolver, Screen and Rules are required.
type Deps struct {
	// Unaccepted names the responding rules that only page. nil: there are none.
	Unaccepted func() []string

	Store    Store
	Resolver Resolver
	Screen   *screen.Screen
	Rules    *escalation.RuleSet
	Seals    Seals   // nil: nothing is known of sealing but what plans did
	History  History // nil: nothing was forgotten
	Decoys   Decoys  // nil: there are no decoy credentials
	Memory   *Memory // of the pipeline before this one, which has ended; nil for a new one
	Now      func() time.Time
	Report   report.Func // for the log and the metrics; see Hooks
	Hooks

	// FingerprintKey keys the fingerprints of secrets and tokens; nil: none are stored.
	FingerprintKey *fingerprint.Key
	// Meaning is the id in docs/detections.md of a rule that was moved to another one; nil where none was.
	Meaning func(rule string) string
	// Tuned says whether the operator has changed a frequency rule on the manager, or made exceptions; nil: none.
	Tuned func(rule string) bool
	// Recognize answers who acted well enough to tell that an alert is routine, without asking Vault. nil: Vault is
	// asked about every alert.
	Recognize func(cluster string, a *alert.Alert) (who identity.Identity, ok bool)
	// Unhide finds out what a record says behind hashes, and writes it there; nil: nobody can.
	Unhide func(ctx context.Context, cluster string, record *alert.Record)
	// Recall gives what an earlier decision about the alert went by, else what it is given; nil for nobody.
	Recall func(escalation.Input) escalation.Input
	// RetryLookups signals that lookups which gave too little may give more now.
	RetryLookups <-chan struct{}
	// Unable says why custom-vault cannot revoke tokens and disable entities of a cluster; empty: it can. nil: it can.
	Unable func(cluster string) string
	// Revocations gives the tokens that custom-vault has revoked lately. The list must not change any more. nil: none.
	Revocations func() []observe.Revocation
	// Directory gives what a cluster has answered about the declared names. nil: no cluster is asked.
	Directory func(cluster string) identity.Directory
	// HostAt names the Wazuh agent on the machine of an address; empty: none is known. nil: nobody knows.
	HostAt func(address string) string
	// Withheld reports whether a silent manager may hold records that count. nil: there is no other manager.
	Withheld func() bool
	// Offline says that Vault is never asked, no event is sent and no response is carried out. The pipeline then skips what
	// serves only these: Accepted.Rule stays empty, and a commit has no encoded events and no credential graph.
	Offline bool
}

// Hooks call the parts that must act on what the pipeline sees. Each may be nil. Unless it says otherwise, a hook is
// called on the pipeline's goroutine, once however often a commit is retried, and must not block.
type Hooks struct {
	// OnProgress says that the pipeline is alive, for the watchdog. It is called from several goroutines.
	OnProgress func()
	// OnEcho takes the id of an event of ours that came back. It is called on the goroutine of the source.
	OnEcho     func(eventID string)
	OnScreened func(Screened)
	OnDated    func(Dated)
	OnUndated  func(Undated)
	// Explain takes the input of each decision, before anything is remembered of it.
	Explain func(escalation.Input)
	// OnDecided takes a decision before its commit. The value is valid only during the call.
	OnDecided func(*Decided)
	// Committed follows a commit that left events or intents. It is called from several goroutines.
	Committed func(events, intents int)
	// OnMarker takes the id of a request with which a token has looked itself up. All records before it are committed.
	OnMarker func(requestID string)
	// OnRead says that all is committed that a source had until a time.
	OnRead func(source string, until time.Time)
	// KeepMemory is to write a snapshot of the memory with observe.Save. It is called on a goroutine of its own.
	KeepMemory func(next func() (observe.Part, error))
	// OnCheckpoint follows a stored checkpoint, on a goroutine of its own. If it is set, checkpoints take the place of KeepMemory.
	OnCheckpoint func(context.Context)
}

func (h *Hooks) setDefaults() {
	ignoreIfNil(&h.OnEcho)
	ignoreIfNil(&h.OnMarker)
	ignoreIfNil(&h.OnScreened)
	ignoreIfNil(&h.OnDated)
	ignoreIfNil(&h.OnUndated)
	ignoreIfNil(&h.Explain)
	ignoreIfNil(&h.OnDecided)
	ignoreIfNil(&h.KeepMemory)
	if h.OnProgress == nil {
		h.OnProgress = func() {}
	}
	if h.Committed == nil {
		h.Committed = func(int, int) {}
	}
	if h.OnRead == nil {
		h.OnRead = func(string, time.Time) {}
	}
}

func ignoreIfNil[T any](hook *func(T)) {
	if *hook == nil {
		*hook = func(T) {}
	}
}

func zeroIfNil[T any](lookup *func(string) T) {
	if *lookup == nil {
		*lookup = func(string) (zero T) { return zero }
	}
}

func (d *Deps) setDefaults() {
	d.Hooks.setDefaults()
	zeroIfNil(&d.Tuned)
	zeroIfNil(&d.Unable)
	zeroIfNil(&d.Directory)
	zeroIfNil(&d.HostAt)
	if d.Now == nil {
		d.Now = time.Now
	}
	if d.Meaning == nil {
		d.Meaning = func(rule string) string { return rule }
	}
	if d.Revocations == nil {
		d.Revocations = func() []observe.Revocation { return nil }
	}
	if d.Report == nil {
		d.Report = report.Nobody
	}
	if d.Memory == nil {
		d.Memory = NewMemory()
	}
	if d.History == nil {
		d.History = fullHistory{}
	}
}

// Pipeline takes alerts through the stages, one after the other. Only State and ClusterState are safe for concurrent
// use.
type Pipeline struct {
	*Memory
	cfg       config.Config
	deps      Deps
	report    report.Func
	urgent    chan struct{}   // receives while an alert waits that a rule could act on
	indexed   map[string]bool // clusters with an index of hashed accessors
	noSources map[string]bool // clusters without sources
	canSeal   bool
	crowds    []subjectKey // of the incidents that many subjects make together
	armed     map[escalation.Action]struct{}
	approve   map[escalation.Action]struct{}
	budgets   map[escalation.Action]escalation.Budget
	nodes     map[agentKey][]string
	// recognizes says that alerts may be provisional: see confirm.go.
	recognizes bool

	// These have kilobytes each, and are reused.
	deciding Decided  // for each alert
	snap     snapshot // for each job
	taken    job      // for each call of Take

	inFlight          *inFlight
	notedUses         *notedUses
	fingerprinter     *fingerprinter // nil: no fingerprints are stored
	otherManager      screen.OtherManager
	rulesKept         time.Time   // when the store was last told which rules decide
	outwaited         time.Time   // when Vault last had no answer at all for alerts that could not wait
	nodeKept          string      // the manager node of the last alert that was stored whole
	noSourcesReported string      // the day of the last report
	catchingUp        atomic.Bool // the first source has alerts from before Run that are not handled yet
	lastIntents       sync.Map    // cluster → time of the evidence of its last intent
}

// New makes a pipeline.
func New(cfg config.Config, deps Deps) *Pipeline {
	deps.setDefaults()
	indexed, noSources := make(map[string]bool), make(map[string]bool)
	for _, cluster := range cfg.Clusters {
		indexed[cluster.Name], noSources[cluster.Name] = cluster.HashIndex.Enabled, len(cluster.Sources) == 0
	}
	return &Pipeline{
		Memory: deps.Memory, cfg: cfg, deps: deps, report: deps.Report, urgent: make(chan struct{}),
		indexed: indexed, noSources: noSources, nodes: nodesOf(cfg.Clusters), budgets: Budgets(cfg.Decide), canSeal: cfg.CanSeal(),
		armed: inMode(cfg.Decide, config.ModeArmed), approve: inMode(cfg.Decide, config.ModeApprove),
		recognizes:   deps.Recognize != nil && !cfg.Publish.All() && !deps.Rules.NeedsLookups(),
		otherManager: screen.OtherManager{ArmedNode: cfg.Decide.ArmedNode},
		notedUses:    newNotedUses(),
		snap:         newSnapshot(),
		crowds:       crowdsOf(cfg.Clusters),

		fingerprinter: newFingerprinter(deps.FingerprintKey, cfg.Clusters),
	}
}

// Result is what became of a batch.
type Result struct {
	Decided []Decided
	Foreign int // alerts about lines from no declared source; only the first of each place is among Decided
	Events  int
	Intents int
}

// Take takes one batch through every stage and the commit. Run does the same with what its sources yield.
func (p *Pipeline) Take(ctx context.Context, batch source.Batch) (Result, error) {
	return p.TakeInto(ctx, batch, nil)
}

// TakeInto is Take with the memory of earlier decisions, which it overwrites.
func (p *Pipeline) TakeInto(ctx context.Context, batch source.Batch, room []Decided) (Result, error) {
	j := &p.taken
	p.resetJob(j, batch)
	j.result.Decided = room[:0]
	err := p.process(ctx, j)
	return j.result, err
}
