// Package sealwatch knows when a Vault cluster was last sealed as a whole, and whether it serves again. It asks the
// nodes every few seconds, hears what Vault's logs say of sealing, and weighs who can have forged what: the nodes' own
// words count most, and the server's log alone counts for nothing. What it knows outlives a restart. It must never send
// Vault anything but questions that need no token.
package sealwatch

import (
	"context"
	"slices"
	"sync"
	"time"

	"custom-vault/internal/platform/report"
	"custom-vault/internal/platform/wait"
)

// Prober asks nodes about themselves.
type Prober interface {
	// SealStatus gives the status but for since when the node leads.
	SealStatus(ctx context.Context, cluster, node string) (NodeStatus, error)
	// LeadsSince is zero where another node leads, or the cluster has no leader.
	LeadsSince(ctx context.Context, cluster, node string) (time.Time, error)
}

// Store keeps the last seal that each witness told.
type Store interface {
	Seals(ctx context.Context) ([]Seal, error)
	KeepSeals(ctx context.Context, seals ...Seal) error
}

// Config is what the watch works with.
type Config struct {
	Prober Prober
	Store  Store
	Nodes  map[string][]string // the names of each cluster's nodes
	// Started is from when on the nodes have been asked all the time, by this watch or by one before it.
	Started time.Time
	Every   time.Duration // default 2 s
	Now     func() time.Time
	Report  report.Func // nil for nobody
}

// Watch watches all clusters. Its methods may be called by anybody.
type Watch struct {
	cfg Config

	mu       sync.Mutex
	clusters map[string]*cluster
	kept     map[string]time.Time // until when the store knows a cluster to have been closed
}

const (
	askTime = 2 * time.Second // for one node to answer
	// silentFor is how long a node is silent before that is told: more than a single question may be lost on the way.
	silentFor = 5 * time.Second
	// keepEvery is how often the store is told that a cluster is still closed.
	keepEvery = 30 * time.Second
)

// New makes a watch that knows nothing yet.
func New(cfg Config) *Watch {
	if cfg.Every <= 0 {
		cfg.Every = 2 * time.Second
	}
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	if cfg.Report == nil {
		cfg.Report = report.Nobody
	}
	w := &Watch{cfg: cfg, clusters: make(map[string]*cluster), kept: make(map[string]time.Time)}
	for name, nodes := range cfg.Nodes {
		w.clusters[name] = &cluster{
			nodes: nodes, statuses: make(map[string]NodeStatus), asked: make(map[string]time.Time), served: make(map[string]time.Time),
			seals: make(map[sealKey]time.Time), silent: make(map[string]noAnswer), clocks: make(map[string]time.Duration),
		}
	}
	return w
}

// Load learns what was known before.
func (w *Watch) Load(ctx context.Context) error {
	seals, err := w.cfg.Store.Seals(ctx)
	w.enter(seals)
	return err
}

// ProbeAll asks every node once. It takes no longer than one of them may take to answer.
func (w *Watch) ProbeAll(ctx context.Context) {
	var asking sync.WaitGroup
	for name, nodes := range w.cfg.Nodes {
		for _, node := range nodes {
			asking.Go(func() { w.ask(ctx, name, node) })
		}
	}
	asking.Wait()
}

// Run asks all nodes every few seconds until ctx ends. One that hangs delays no other.
func (w *Watch) Run(ctx context.Context) {
	var asking sync.WaitGroup
	defer asking.Wait()
	for name, nodes := range w.cfg.Nodes {
		for _, node := range nodes {
			asking.Go(func() { w.follow(ctx, name, node) })
		}
	}
}

func (w *Watch) follow(ctx context.Context, cluster, node string) {
	ticks := time.NewTicker(w.cfg.Every)
	defer ticks.Stop()
	for {
		w.ask(ctx, cluster, node)
		select {
		case <-ctx.Done():
			return
		case <-ticks.C:
		}
	}
}

// ask asks a node for all that it says of itself. That it does not answer says nothing about seals.
func (w *Watch) ask(ctx context.Context, cluster, node string) {
	if status, err := w.Probe(ctx, cluster, node); !status.Sealed && err == nil {
		_, _ = w.Leads(ctx, cluster, node)
	}
}

// Leads asks a node whether it leads its cluster.
func (w *Watch) Leads(ctx context.Context, cluster, node string) (bool, error) {
	ctx, cancel := context.WithTimeout(ctx, askTime)
	defer cancel()
	since, err := w.cfg.Prober.LeadsSince(ctx, cluster, node)
	if err != nil {
		return false, err
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	c, ok := w.clusters[cluster]
	if !ok {
		return !since.IsZero(), nil
	}
	if status := c.statuses[node]; !status.Sealed {
		status.Leads = since
		if !since.IsZero() {
			status.Leads = since.Add(-c.ahead([]string{node}))
		}
		c.statuses[node] = status
	}
	return !since.IsZero(), nil
}

// Probe asks a node whether it is sealed.
func (w *Watch) Probe(ctx context.Context, cluster, node string) (NodeStatus, error) {
	within, cancel := context.WithTimeout(ctx, askTime)
	defer cancel()
	asked := w.cfg.Now()
	status, err := w.cfg.Prober.SealStatus(within, cluster, node)
	if err != nil {
		if ctx.Err() == nil { // or else nobody waited for the answer
			w.recordNoAnswer(cluster, node, asked, err)
		}
		return NodeStatus{}, err
	}
	w.recordStatus(within, cluster, node, status, asked)
	return status, nil
}

// recordNoAnswer notes that a node gave no answer.
func (w *Watch) recordNoAnswer(cluster, node string, asked time.Time, why error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	c, ok := w.clusters[cluster]
	if !ok || asked.Before(c.asked[node]) {
		return
	}
	since := asked
	if before, already := c.silent[node]; already {
		since = before.since
	}
	c.silent[node] = noAnswer{since, why}
}

// Silent says why nodes of a cluster give no answer, for each that has given none for some seconds.
func (w *Watch) Silent(cluster string) (why []error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	c, ok := w.clusters[cluster]
	if !ok {
		return nil
	}
	for _, node := range c.nodes {
		if mute, is := c.silent[node]; is && w.cfg.Now().Sub(mute.since) >= silentFor {
			why = append(why, mute.why)
		}
	}
	return why
}

// recordStatus enters what a node says, and keeps what changes by it. A cluster is known to be closed until the last
// question whose answer says so. An answer that comes after that to a later question is out of date.
func (w *Watch) recordStatus(ctx context.Context, name, node string, status NodeStatus, asked time.Time) {
	w.mu.Lock()
	c, ok := w.clusters[name]
	if !ok || asked.Before(c.asked[node]) {
		w.mu.Unlock()
		return
	}
	delete(c.silent, node)
	if !status.Clock.IsZero() {
		c.setClock(node, aheadBy(status.Clock, asked, w.cfg.Now()))
	}
	before, byPeople := c.closed(), c.unsealedByPeople(node, status)
	restarted := !c.asked[node].IsZero() && !status.Restarted.Equal(c.statuses[node].Restarted)
	if !status.Sealed {
		status.Leads, c.served[node] = c.statuses[node].Leads, status.Restarted
	}
	c.statuses[node], c.asked[node] = status, asked
	closed, last := c.closed(), c.seals[sealKey{witness: Nodes}]
	if closed && asked.After(last) {
		last = asked
		c.seals[sealKey{witness: Nodes}] = asked
	}
	keep := before != closed || closed && last.Sub(w.kept[name]) >= keepEvery
	if keep {
		w.kept[name] = last
	}
	seals := []Seal{{Cluster: name, Witness: Nodes, At: last}}
	if before && !closed && byPeople {
		c.seals[sealKey{witness: KeyHolders}] = last
		seals = append(seals, Seal{Cluster: name, Witness: KeyHolders, At: last})
	}
	w.mu.Unlock()
	if restarted {
		fields := report.Fields{"cluster": name, "node": node, "restarted": true}
		w.cfg.Report(report.Entry{Text: "seal watch: the node was restarted", Fields: fields})
	}
	if before != closed {
		text := "seal watch: the cluster serves again"
		if closed {
			text = "seal watch: every node of the cluster is sealed"
		}
		w.cfg.Report(report.Entry{Level: report.Warning, Text: text, Fields: report.Fields{"cluster": name, "node": node, "closed": closed}})
	}
	if !keep {
		return
	}
	wait.Write(func() { // this answer may be the proof that a seal waits for
		if err := w.cfg.Store.KeepSeals(context.WithoutCancel(ctx), seals...); err != nil {
			const text = "seal watch: the cluster's state could not be stored; after a restart the daemon may not know that it was sealed"
			w.cfg.Report(report.Failure(text, err, report.Fields{"cluster": name}))
		}
	})
}

// RecordSeals enters what Vault's logs say. When it returns nil, it is known after a restart, too.
func (w *Watch) RecordSeals(ctx context.Context, seals ...Seal) error {
	news := slices.DeleteFunc(slices.Clone(seals), func(seal Seal) bool { return !w.isNews(seal) })
	if len(news) == 0 {
		return nil
	}
	if err := w.cfg.Store.KeepSeals(ctx, news...); err != nil {
		return err
	}
	w.enter(news)
	return nil
}

func (w *Watch) isNews(seal Seal) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	c, ok := w.clusters[seal.Cluster]
	return ok && !seal.At.After(w.cfg.Now().Add(future)) && seal.At.After(c.seals[sealKey{seal.Agent, seal.Witness}])
}

func (w *Watch) enter(seals []Seal) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, seal := range seals {
		if c, ok := w.clusters[seal.Cluster]; ok && seal.At.After(c.seals[sealKey{seal.Agent, seal.Witness}]) {
			c.seals[sealKey{seal.Agent, seal.Witness}] = seal.At
		}
	}
}

// Status says what is known of a cluster.
func (w *Watch) Status(cluster string) Status {
	w.mu.Lock()
	defer w.mu.Unlock()
	c, ok := w.clusters[cluster]
	if !ok {
		return Status{}
	}
	c.takeBack(w.cfg.Now())
	return c.status(w.cfg.Started)
}
