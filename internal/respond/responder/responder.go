// Package responder drives the core of package response: it feeds it facts, stores its output, and runs its tasks. It is
// the only place from which a response leaves. It must never decide anything, nor remember what a task has found.
package responder

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/observe"
	"custom-vault/internal/domain/wazuh"
	"custom-vault/internal/platform/report"
	"custom-vault/internal/platform/wait"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/vault/sealwatch"
)

// Store keeps the state of the core.
type Store interface {
	// Goals gives what the core needs at a start; see response.Restored.
	Goals(ctx context.Context, since time.Time) (response.Restored, error)
	// WaitingIntents gives the intents without a plan: the gravest first, among equals the oldest.
	WaitingIntents(ctx context.Context) ([]response.Intent, error)
	// SaveGoals keeps a change in one transaction, which is on the disk when it returns nil.
	SaveGoals(ctx context.Context, c response.Change) error
}

// Prober asks a node itself.
type Prober interface {
	// Probe asks whether it is sealed.
	Probe(ctx context.Context, cluster, node string) (sealwatch.NodeStatus, error)
	// Leads asks whether it leads its cluster.
	Leads(ctx context.Context, cluster, node string) (bool, error)
	// Words are what the nodes of a cluster last said, by their names. They are asked every few seconds.
	Words(cluster string) map[string]sealwatch.Word
}

// Dialer reaches the services of nodes.
type Dialer interface {
	// Dial connects within seconds, and sends nothing of the order. A failure shows in the line's receipt.
	Dial(context.Context, response.Order) response.Line
}

// Kubernetes acts on the StatefulSets of clusters.
type Kubernetes interface {
	// Scale returns soon when ctx ends. The error says more than the receipt, for the log.
	Scale(context.Context, response.ScaleToZero) (response.Receipt, error)
	Inspect(context.Context, response.InspectPods) response.PodsSeen
}

// Config is what the responder works with under one configuration.
type Config struct {
	Site  response.Site
	Store Store
	// Carrier takes orders to agents, and Direct to the services of nodes. Each may be nil where no node has that way.
	Carrier    response.Carrier
	Direct     Dialer
	Kubernetes Kubernetes // may be nil where no StatefulSet may be scaled
	Prober     Prober
	// Unlisted names the nodes that a cluster has beyond its target, each once. It returns within seconds. nil: none.
	Unlisted func(ctx context.Context, cluster string) []string
	// Vault answers the tasks about tokens, leases and entities.
	Vault func(context.Context, response.Task) response.Fact
	// Guards is response.Guards.
	Guards func(ctx context.Context, cluster string, evidence *alert.Alert) (escalation.State, error)
	// Memory is that of the responder before a reload, which has ended when Run begins; nil for a new one.
	Memory *Memory

	// The rest may be empty.

	// Spool is a file apart from the store, which keeps what that cannot take for the next process.
	Spool string
	// ShareSpool copies its text to where the next leader finds it. version grows with each text.
	ShareSpool func(ctx context.Context, text []byte, version int64) error
	// Patience bounds reads of the store while an operator waits.
	Patience *wait.Patience
	// Fence is the least fencing number of an order, and MayAct says why this process may not act for a rule any more.
	Fence  int64
	MayAct func() error
	// PredatesReset says whether the store was lost or replaced since a time, so that what was told by then is not known.
	PredatesReset func(at time.Time) bool
	Took          func(observe.Revocation) // is told of each token that was taken, or could not be
	Stored        func()                   // follows a change that has left events or holds in the store
	Report        report.Func
}

// Memory is what outlives a reload: the core, and what the store has not taken yet.
type Memory struct {
	mu                sync.Mutex
	state             response.State
	started, restored bool
	spooled           response.Change // by the process before, until it is restored
	queue             queue
	journal           journal
	reports           []response.Report           // that the core has not had yet
	heard             map[wazuh.AgentID]time.Time // when each agent last reported
}

// Responder is safe for concurrent use.
type Responder struct {
	Config
	tick, inbox wait.Signal
	sharing     wait.Signal // the spool file has changed
	adopting    sync.Mutex
	ready       chan struct{} // closed when Run has taken up what is stored
	overdue     *report.Trouble
	active      atomic.Pointer[time.Time]
}

// New returns a responder; Run does the work.
func New(cfg Config) *Responder {
	if cfg.Memory == nil {
		cfg.Memory = new(Memory)
	}
	if cfg.Report == nil {
		cfg.Report = report.Nobody
	}
	return &Responder{
		Config: cfg, tick: wait.NewSignal(), inbox: wait.NewSignal(), sharing: wait.NewSignal(), ready: make(chan struct{}),
		overdue: report.NewTrouble(cfg.Report, time.Now, "response", "entities that were disabled for a time are enabled again"),
	}
}

// Wake says that there may be a new intent in the store. It never blocks.
func (r *Responder) Wake() { r.inbox.Give() }

const (
	// pollEvery is how often the store is asked for intents without a Wake.
	pollEvery = 5 * time.Second
	// leaveTime is how long acts on their way may still be answered when Run ends.
	leaveTime = 2 * time.Second
)

// Run pursues goals until ctx ends. It may be called once.
func (r *Responder) Run(ctx context.Context) error {
	ctx = wait.WithPatience(ctx, r.Patience)
	acting, stopActing := context.WithCancel(context.WithoutCancel(ctx))
	storing, stopStoring := context.WithCancel(context.WithoutCancel(ctx))
	var tasks, writer sync.WaitGroup
	r.Memory.queue.open()
	if !r.Memory.started {
		r.Memory.started, r.Memory.spooled = true, r.queueSpool()
	}
	writer.Go(func() { r.write(storing) })
	writer.Go(func() { r.shareJournal(storing) })
	r.step(response.Configured{Site: r.Site})
	r.load(ctx)
	close(r.ready)

	polls, words, next := time.NewTicker(pollEvery), time.NewTicker(time.Second), time.NewTimer(0)
	for ctx.Err() == nil {
		r.active.Store(new(time.Now()))
		out, changes := r.step(response.Tick{Guards: r.guards(ctx)})
		for _, task := range out.Tasks {
			tasks.Go(func() { r.run(ctx, acting, task, changes) })
		}
		next.Reset(out.Within)
		select {
		case <-r.tick:
		case <-next.C:
		case <-r.inbox:
			r.load(ctx)
		case <-polls.C:
			r.load(ctx)
		case <-words.C:
			r.watch()
		case <-ctx.Done():
		}
	}

	r.active.Store(nil)
	late := time.AfterFunc(leaveTime, stopActing)
	tasks.Wait()
	late.Stop()
	stopActing()
	stopStoring()
	writer.Wait()
	return nil
}

func (r *Responder) guards(ctx context.Context) response.Guards {
	return func(cluster string, evidence *alert.Alert) (escalation.State, error) {
		return r.Guards(ctx, cluster, evidence)
	}
}

// step hands a fact to the core, and queues its output for the store. changes is what queue.await takes.
func (r *Responder) step(fact response.Fact) (out response.Output, changes int) {
	r.Memory.mu.Lock()
	defer r.Memory.mu.Unlock()
	return r.stepLocked(fact)
}

func (r *Responder) stepLocked(fact response.Fact) (out response.Output, changes int) {
	now := time.Now()
	if _, tick := fact.(response.Tick); tick {
		r.takeReports(now)
	} else {
		r.tick.Give()
	}
	out = r.Memory.state.Step(now, fact)
	return out, r.enqueue(out, now)
}

// load takes up what the process before has left, once, and then the intents that wait.
func (r *Responder) load(ctx context.Context) {
	m := r.Memory
	var err error
	if !m.restored { // only Run writes it
		err = r.restore(ctx)
	}
	// While changes are not stored, intents seem to wait that do not.
	if err == nil && !r.Site.StandIn && !m.queue.fails() {
		var intents []response.Intent
		intents, err = r.Store.WaitingIntents(ctx)
		m.mu.Lock()
		for _, intent := range intents {
			r.stepLocked(response.Requested{Intent: intent})
		}
		m.mu.Unlock()
	}
	if err != nil && ctx.Err() == nil {
		r.Report(report.Failure("response: the store cannot be read; the daemon tries again", err, nil))
	}
}

func (r *Responder) restore(ctx context.Context) error {
	stored, err := r.Store.Goals(ctx, time.Now().Add(-response.Remembered))
	if err != nil {
		return err
	}
	latest := merged(response.Change{Plans: stored.Plans, Holds: stored.Holds, Fence: max(stored.Fence, r.Fence)}, r.Memory.spooled)
	stored, r.Memory.spooled = response.Restored{Plans: latest.Plans, Holds: latest.Holds, Fence: latest.Fence}, response.Change{}
	slices.SortStableFunc(stored.Plans, func(a, b response.Plan) int { return a.Started.Compare(b.Started) })
	for i := range stored.Plans {
		plan := &stored.Plans[i]
		if plan.State == response.PlanRunning && !r.Site.StandIn {
			r.Report(report.Entry{
				Level: report.Warning, Text: "response: an interrupted plan is continued", Fields: report.Fields{"plan": plan.ID, "cluster": plan.Cluster},
			})
		}
		if plan.State != response.PlanRunning && r.PredatesReset != nil && r.PredatesReset(plan.Ended) {
			plan.Released = true // what followed may have been told
		}
		if revoked, ok := response.RevocationOf(*plan); ok && r.Took != nil && plan.State != response.PlanRunning {
			r.Took(revoked)
		}
	}
	r.Memory.mu.Lock()
	defer r.Memory.mu.Unlock()
	r.stepLocked(stored)
	r.Memory.restored = true
	return nil
}

// watch tells the core what the nodes last said, and looks whether an entity is overdue.
func (r *Responder) watch() {
	if r.Site.StandIn {
		return
	}
	for _, target := range r.Site.Targets {
		r.step(response.NodesHeard{Cluster: target.Name, Words: r.Prober.Words(target.Name)})
	}
	why, _ := r.whyOverdue()
	r.overdue.Set(why)
}

func (r *Responder) whyOverdue() (why string, undecided bool) {
	r.Memory.mu.Lock()
	defer r.Memory.mu.Unlock()
	why, due := r.Memory.state.Overdue("")
	if why == "" {
		return "", due || !r.Memory.restored
	}
	return "an entity whose time is over stays disabled for now: " + why, false
}

// ReportFaults adds an entity that stays disabled although its time is over.
func (r *Responder) ReportFaults(to *catalog.Report) {
	if why, undecided := r.whyOverdue(); undecided {
		to.Checking(catalog.Any, catalog.EntityOverdue)
	} else if why != "" {
		to.Add(catalog.EntityOverdue, "", "%s", why)
	}
}

// LastActive is when Run last went on; ok is false while it does not run.
func (r *Responder) LastActive() (at time.Time, ok bool) {
	if last := r.active.Load(); last != nil {
		return *last, true
	}
	return at, false
}

// maxReports bounds the reports that wait for the core, and the agents that are known to have reported.
const maxReports = 1024

// Hear takes what vault-seal has reported. The caller has checked that it comes from the agent's own file, or from the
// node's service.
func (r *Responder) Hear(said response.Report) {
	m := r.Memory
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.heard == nil || len(m.heard) >= maxReports {
		m.heard = make(map[wazuh.AgentID]time.Time)
	}
	said.At = time.Now()
	m.heard[said.Agent], m.reports = said.At, append(m.reports[max(0, len(m.reports)+1-maxReports):], said)
	r.tick.Give()
}

// takeReports hands reports to the core once it has the goals that a restart has interrupted.
func (r *Responder) takeReports(now time.Time) {
	if m := r.Memory; m.restored {
		for _, said := range m.reports {
			r.enqueue(m.state.Step(now, said), now)
		}
		m.reports = slices.Delete(m.reports, 0, len(m.reports))
	}
}
