package response

import (
	"context"
	"maps"
	"sync"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/wazuh"
	"custom-vault/internal/platform/report"
	"custom-vault/internal/platform/wait"
	"custom-vault/internal/vault/sealwatch"
)

// Prober asks a node itself.
type Prober interface {
	// Probe asks whether it is sealed.
	Probe(ctx context.Context, cluster, node string) (sealwatch.NodeStatus, error)
	// Leads asks whether it leads its cluster.
	Leads(ctx context.Context, cluster, node string) (bool, error)
	// Words are what the nodes of a cluster last said, by their names. They are asked every few seconds.
	Words(cluster string) map[string]sealwatch.Word
}

// Target is a cluster as a plan needs it.
type Target struct {
	Name  string
	Nodes []TargetNode
}

// TargetNode is a node and the agent that runs on it.
type TargetNode struct {
	Name  string
	Agent wazuh.AgentID
}

// Config is what the responder works with.
type Config struct {
	Store   Store
	Carrier Carrier // nil: no wazuh.api is configured, and every intent is dropped with that reason
	Prober  Prober
	Targets []Target
	// Unlisted names the nodes that a cluster has beyond its target, each once. It returns within seconds. nil: none.
	Unlisted func(ctx context.Context, cluster string) []string

	// State says how things stand with the guards now, for the cluster that the alert belongs to now.
	State func(ctx context.Context, a *alert.Alert) (escalation.State, error)
	// ClusterState says the same of a cluster, for what people order: there is no alert.
	ClusterState func(ctx context.Context, cluster string) (escalation.State, error)
	// Acts are the actions that Vault is asked for, and no agent.
	Acts map[escalation.Action]Act
	// Budgets say how often each action may be done to one cluster; what is not there may not be done.
	Budgets map[escalation.Action]escalation.Budget

	// PredatesReset says whether a store was lost or replaced since a time, so that what was told by then is not known;
	// nil: never.
	PredatesReset func(at time.Time) bool

	PlanTime    time.Duration // how long a plan may try; default 1 min
	ProbeEvery  time.Duration // default 100 ms
	RepeatAfter time.Duration // how long an agent has before its order is repeated; default 15 s

	Now           func() time.Time
	Report        report.Func // nil for nobody
	EventsWritten func()      // called after events were written to the outbox
}

// Responder carries intents out: side by side in different lanes, one after the other in the same one.
type Responder struct {
	Config
	wake  wait.Signal
	began time.Time

	reopened map[string]bool // plans and nodes of which is told that they serve again

	mu       sync.Mutex
	last     map[string]time.Time     // see Progress
	heard    map[string][]Report      // by plan, see Hear
	lastPlan map[wazuh.AgentID]string // the last plan in which each agent had an order
}

// New returns a responder; Run does the work.
func New(cfg Config) *Responder {
	if cfg.PlanTime <= 0 {
		cfg.PlanTime = time.Minute
	}
	if cfg.ProbeEvery <= 0 {
		cfg.ProbeEvery = 100 * time.Millisecond
	}
	if cfg.RepeatAfter <= 0 {
		cfg.RepeatAfter = 15 * time.Second
	}
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	if cfg.Report == nil {
		cfg.Report = report.Nobody
	}
	if cfg.PredatesReset == nil {
		cfg.PredatesReset = func(time.Time) bool { return false }
	}
	if cfg.EventsWritten == nil {
		cfg.EventsWritten = func() {}
	}
	return &Responder{Config: cfg, wake: wait.NewSignal(), began: cfg.Now(), reopened: make(map[string]bool), last: make(map[string]time.Time), heard: make(map[string][]Report), lastPlan: make(map[wazuh.AgentID]string)}
}

// Wake says that there may be a new intent. It never blocks.
func (r *Responder) Wake() { r.wake.Give() }

// pollEvery is how often the store is looked at without having been woken.
const pollEvery = 5 * time.Second

// Run has a runner for each lane that has something to do, until ctx ends. It returns when all of them have ended.
func (r *Responder) Run(ctx context.Context) error {
	var runners sync.WaitGroup
	defer r.markIdle(Lane{})
	defer runners.Wait()
	serving, ended := make(map[Lane]bool), make(chan Lane)
	for ctx.Err() == nil {
		r.markActive(Lane{})
		lanes, err := r.Store.Lanes(ctx)
		if err != nil && ctx.Err() == nil {
			r.Report(report.Failure("response: the store cannot be read; the daemon tries again", err, nil))
		}
		if err := r.watchClosed(ctx); err != nil && ctx.Err() == nil {
			r.Report(report.Failure("response: it is not known whether a cluster that was sealed serves again; the daemon tries again", err, nil))
		}
		for _, lane := range lanes {
			if serving[lane] {
				continue
			}
			serving[lane] = true
			runners.Go(func() {
				r.serve(ctx, lane)
				select {
				case ended <- lane:
				case <-ctx.Done():
				}
			})
		}
		select {
		case <-ctx.Done():
		case lane := <-ended:
			delete(serving, lane)
		case <-r.wake:
		case <-time.After(pollEvery):
		}
	}
	return nil
}

// afterFailure is when a runner tries again after a fault of the store. To give up would lose the response.
var afterFailure = wait.Pace{First: time.Second, Most: time.Second}

// serve works for one lane until nothing is left to do.
func (r *Responder) serve(ctx context.Context, lane Lane) {
	defer r.markIdle(lane)
	r.retry(ctx, lane, func() error { return r.serveOnce(ctx, lane) })
}

// serveOnce carries the lane's plans through that were interrupted, then its intents.
func (r *Responder) serveOnce(ctx context.Context, lane Lane) error {
	r.markActive(lane)
	if err := r.goOn(ctx, lane); err != nil {
		return err
	}
	for {
		r.markActive(lane)
		intent, ok, err := r.Store.NextIntent(ctx, lane)
		if err != nil || !ok {
			return err
		}
		if err := r.handleIntent(ctx, intent); err != nil {
			return err
		}
	}
}

// markActive notes that a runner goes on; the zero lane is that of Run itself.
func (r *Responder) markActive(lane Lane) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.last[lane.String()] = time.Now()
}

func (r *Responder) markIdle(lane Lane) {
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.last, lane.String())
}

// Progress says when each runner that is at work last went on, by its lane, and under the empty name Run itself. One
// that hangs does not go on.
func (r *Responder) Progress() map[string]time.Time {
	r.mu.Lock()
	defer r.mu.Unlock()
	return maps.Clone(r.last)
}
