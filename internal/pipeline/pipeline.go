// Package pipeline takes alerts through the stages: accept, screen, identify, observe, decide, and one commit for all
// that a batch leads to. Each stage has a file of its name here, and its logic in a package of its own. It must never
// send anything: what has to leave waits in the store.
package pipeline

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/maypok86/otter/v2"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/domain/observe"
	"custom-vault/internal/pipeline/screen"
	"custom-vault/internal/platform/report"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/store"
	"custom-vault/internal/vault/sealwatch"
	"custom-vault/internal/vaultlookup"
	"custom-vault/internal/wazuh/follow"
)

// Store is what the pipeline needs of the state.
type Store interface {
	Known(ctx context.Context, alerts []*alert.Alert) (map[alert.Key]bool, error)
	LastIncident(ctx context.Context, cluster, subject string) (*incident.Incident, error)
	GraveIncident(ctx context.Context, cluster string, since time.Time) (*incident.Incident, error)
	PlanState(ctx context.Context, cluster string, action escalation.Action, since time.Time) (store.PlanState, error)
	SealingPlan(ctx context.Context, cluster string, from, to time.Time) (plan response.Plan, ok bool, err error)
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
	// Forgot says whether an alert of this time may have been handled by a daemon of whose store nothing is left.
	Forgot(at time.Time) bool
	// KnowsOwn says whether it knows how its own token shows in the audit log of a cluster.
	KnowsOwn(cluster string) bool
}

// fullHistory is the history of a dry run: nothing is unknown.
type fullHistory struct{}

func (fullHistory) Began(time.Time) time.Time { return time.Time{} }
func (fullHistory) Forgot(time.Time) bool     { return false }
func (fullHistory) KnowsOwn(string) bool      { return true }

// Deps is what the pipeline works with.
type Deps struct {
	Store    Store
	Resolver Resolver
	Screen   *screen.Screen
	Rules    *escalation.RuleSet
	// Meaning is the id in docs/detections.md of a rule that was moved to another one; nil where none was.
	Meaning func(rule string) string
	// Tuned says whether the operator has changed a frequency rule on the manager, or made exceptions; nil: none.
	Tuned func(rule string) bool
	// Unhide finds out what a record says behind hashes, and writes it there; nil: nobody can.
	Unhide func(ctx context.Context, cluster string, record *alert.Record)
	Now    func() time.Time
	Report report.Func // nil for nobody
	// Committed is called after a commit that left events or intents; it must not block.
	Committed func(events, intents int)
	// KeepMemory is called now and then, beside everything else, to write the memory down: observe.Save(…, next). nil
	// for nobody.
	KeepMemory func(next func() (observe.Part, error))
	// Explain is given what each decision goes by, before anything is remembered of it; nil for nobody.
	Explain func(escalation.Input)
	// Recall gives what an earlier decision about the alert went by, else what it is given; nil for nobody.
	Recall func(escalation.Input) escalation.Input
	// OnRead is called when all lines were handled that a source had until a time; it must not block.
	OnRead       func(source string, until time.Time)
	RetryLookups <-chan struct{} // signals that lookups which gave too little may give more now; may be nil
	Memory       *Memory         // that of the pipeline before this one, which has ended; nil for a new one
	// Unable says why custom-vault cannot revoke tokens and disable entities of a cluster; empty: it can. nil: it can.
	Unable func(cluster string) string
	// Revocations gives the tokens that custom-vault has revoked lately. The list must not change any more. nil: none.
	Revocations func() []observe.Revocation
	// Directory gives what a cluster has answered about the declared names. nil: no cluster is asked.
	Directory func(cluster string) identity.Directory
	// HostAt names the Wazuh agent on the machine of an address; empty: none is known. nil: nobody knows.
	HostAt  func(address string) string
	Seals   Seals   // nil: nothing is known of sealing but what plans did
	History History // nil for a dry run
}

// Pipeline takes alerts through the stages. Run has one goroutine for that, so that alerts are decided one after the
// other.
type Pipeline struct {
	*Memory
	cfg       config.Config
	deps      Deps
	report    report.Func
	urgent    chan struct{}   // receives while an alert waits that a rule could act on
	indexed   map[string]bool // clusters with an index of hashed accessors
	noSources map[string]bool // clusters without sources
	armed     map[escalation.Action]struct{}
	approve   map[escalation.Action]struct{}
	budgets   map[escalation.Action]escalation.Budget
	nodes     map[[2]string][]string // by cluster and agent
	incidents *otter.Cache[[2]string, *incident.Incident]

	pending              pendingCommits
	rulesKept            time.Time // when the store was last told which rules decide
	keepEvery, pollEvery time.Duration
	headStart            time.Duration
	noSourcesReported    string      // the day of the last report
	otherManagerReported time.Time   // when it was last reported that another manager acts
	catchingUp           atomic.Bool // lines that alerts.json had when Run began are still to be handled
	lastIntents          sync.Map    // cluster → time of the evidence of its last intent
}

// New makes a pipeline.
func New(cfg config.Config, deps Deps) *Pipeline {
	if deps.Now == nil {
		deps.Now = time.Now
	}
	if deps.Meaning == nil {
		deps.Meaning = func(rule string) string { return rule }
	}
	if deps.Tuned == nil {
		deps.Tuned = func(string) bool { return false }
	}
	if deps.Committed == nil {
		deps.Committed = func(int, int) {}
	}
	if deps.KeepMemory == nil {
		deps.KeepMemory = func(func() (observe.Part, error)) {}
	}
	if deps.Explain == nil {
		deps.Explain = func(escalation.Input) {}
	}
	if deps.Recall == nil {
		deps.Recall = func(in escalation.Input) escalation.Input { return in }
	}
	if deps.Unable == nil {
		deps.Unable = func(string) string { return "" }
	}
	if deps.Directory == nil {
		deps.Directory = func(string) identity.Directory { return nil }
	}
	if deps.HostAt == nil {
		deps.HostAt = func(string) string { return "" }
	}
	if deps.Revocations == nil {
		deps.Revocations = func() []observe.Revocation { return nil }
	}
	if deps.OnRead == nil {
		deps.OnRead = func(string, time.Time) {}
	}
	if deps.Report == nil {
		deps.Report = report.Nobody
	}
	if deps.Memory == nil {
		deps.Memory = NewMemory()
	}
	if deps.History == nil {
		deps.History = fullHistory{}
	}
	indexed, noSources := make(map[string]bool), make(map[string]bool)
	for _, cluster := range cfg.Clusters {
		indexed[cluster.Name], noSources[cluster.Name] = cluster.HashIndex.Enabled, len(cluster.Sources) == 0
	}
	return &Pipeline{
		Memory: deps.Memory, urgent: make(chan struct{}), cfg: cfg, deps: deps, report: deps.Report, keepEvery: keepEvery, pollEvery: pollEvery,
		headStart: headStart, indexed: indexed, noSources: noSources, nodes: nodesOf(cfg.Clusters),
		armed: inMode(cfg.Decide, config.ModeArmed), approve: inMode(cfg.Decide, config.ModeApprove), budgets: Budgets(cfg.Decide),
		incidents: otter.Must(&otter.Options[[2]string, *incident.Incident]{MaximumSize: 10_000}),
	}
}

// Batch is what a source gave, and where it is to be read on. Without a bookmark nothing came.
type Batch struct {
	Source   string
	Bookmark string
	Lines    []Line
	Gaps     []Gap
	Since    time.Time // nothing was left to read then: the lines have come since, or were there at the start; zero: not known
	Until    time.Time // all that the source had until then is in this batch or an earlier one; zero: more is there
}

// Gap is a place where lines are known to be lost.
type Gap struct {
	event.Gap
	Offset int64  // where it begins in its file
	Behind string // the bookmark right behind it: read again, the same gap has the same
}

// Result is what became of a batch.
type Result struct {
	Decided []Decided
	Events  int
	Intents int
}

// DryRun takes lines through every stage but the commit.
func (p *Pipeline) DryRun(ctx context.Context, lines []Line) (Result, error) {
	j := p.newJob(Batch{Lines: lines})
	j.dry = true
	if err := p.prepare(ctx, j); err != nil {
		return Result{}, err
	}
	return j.result, nil
}

// Take takes a batch through every stage, and keeps what it leads to. Run does the same with what its sources give.
func (p *Pipeline) Take(ctx context.Context, batch Batch) (Result, error) {
	j := p.newJob(batch)
	err := p.process(ctx, j)
	return j.result, err
}

// process takes a job from where it is to its end.
func (p *Pipeline) process(ctx context.Context, j *job) error {
	nothingCame := j.Source != "" && j.Bookmark == ""
	if !nothingCame {
		if err := p.prepare(ctx, j); err != nil {
			p.report(CommitResult{Err: err})
			return err
		}
	}
	if err := p.commit(ctx, j); err != nil {
		return err
	}
	if nothingCame || !j.Until.IsZero() {
		p.handledUntil(j)
	}
	return nil
}

// handledUntil notes that everything is handled that the job's source had until a time.
func (p *Pipeline) handledUntil(j *job) {
	if j.Source == string(follow.Alerts) {
		p.catchingUp.Store(false)
	}
	p.deps.OnRead(j.Source, j.Until)
}
