package main

import (
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/pipeline"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/respond/revoke"
	"custom-vault/internal/vault/sealwatch"
	model "custom-vault/test/vaultmodel"
)

// core is what is under test: a response.State, or a wrapper that plants a fault in one.
type core interface {
	Step(now time.Time, fact response.Fact) response.Output
}

// manager is one process of the daemon, and all that a crash takes away. It does for the core what package responder does.
type manager struct {
	*world
	core          core
	pipeline      *pipeline.Pipeline
	memory        *pipeline.Memory
	decided       []pipeline.Decided
	driver        *revoke.Driver
	revocations   revoke.Recent
	ownRequests   ownRequests
	markers       map[string]bool // requests whose records are stored
	markerArrived bool

	site    response.Site
	changed time.Time // the configuration
	armed   map[escalation.Action]struct{}
	approve map[escalation.Action]struct{}
	ticking response.Fact

	requests []request // that have left
	answers  []answer  // that are on their way back
	// backlog is what the store has not taken yet.
	backlog    []response.Change
	within     time.Duration
	catchingUp bool

	words        map[string]sealwatch.Word
	restartsSeen [maxNodes]int // plus one; 0: the node was never reached
}

type request struct {
	task response.Task
	goal *goal // nil: an entity is looked at or enabled, for no goal
}

type answer struct {
	request
	fact response.Fact
	at   time.Duration // when the request arrived
	contact
}

func (w *world) start() {
	if w.faults.unreadable { // no daemon starts on such a store
		return
	}
	m := &manager{world: w, core: new(response.State), words: map[string]sealwatch.Word{}, catchingUp: true}
	w.manager, m.memory, m.markers = m, pipeline.NewMemory(), map[string]bool{}
	m.memory.RestoreFindings(w.store.findings)
	if w.planted != nil {
		m.core = w.planted.wrap(m.core)
	}
	w.say("the daemon starts")
	m.ticking = response.Tick{Guards: m.guards}
	m.configure()
	restored := w.store.restored(w.clock())
	if w.setup.has(severalManagers) { // the lease's number is the database's time
		restored.Fence = max(restored.Fence, w.vaultClock().UnixMilli())
	}
	m.step(restored)
	m.hearNodes()
	m.requestWaiting()
	m.readLog()
	m.tick()
}

func (w *world) reload() {
	if w.judge.reconfigured(); w.manager != nil {
		w.manager.abandonTasks(false)
		w.manager.configure()
		w.manager.tick()
	}
}

func (w *world) target() response.Target {
	target := response.Target{Name: cluster}
	for i := range w.config.nodes {
		target.Nodes = append(target.Nodes, response.TargetNode{Name: nodeNames[i], Agent: agentIDs[i]})
	}
	if w.config.agentless {
		target.Nodes[w.config.nodes-1].Agent = ""
	}
	return target
}

func (m *manager) configure() {
	c := &m.config
	m.pipeline, m.driver = m.newPipeline(), m.newDriver()
	m.armed, m.approve, m.changed = map[escalation.Action]struct{}{}, map[escalation.Action]struct{}{}, m.clock()
	for _, action := range []escalation.Action{escalation.Revoke, escalation.Disable, escalation.Seal} {
		switch c.modes[action] {
		case armed:
			m.armed[action] = struct{}{}
		case approve:
			m.approve[action] = struct{}{}
		case observing:
		}
	}
	m.site = response.Site{Targets: []response.Target{m.target()}, Budgets: c.budgets, StaleAfter: staleAfter, ObserveOnly: c.observeOnly}
	site := m.site
	if c.noCluster {
		site.Targets = nil
	}
	m.step(response.Configured{Site: site})
}

const maintenanceWindow = "patch day"

// guards gives the real guards their state.
func (m *manager) guards(string, *alert.Alert) (escalation.State, error) {
	state := escalation.State{
		Cluster: cluster, Armed: m.armed, Approve: m.approve, Budgets: m.config.budgets, StaleAfter: staleAfter, Changed: m.changed,
		ObserveOnly: m.config.observeOnly, Halted: m.halted,
	}
	if m.config.maintenance {
		state.Maintenance = maintenanceWindow
	}
	if m.faults.unreadable {
		return state, errStore
	}
	state.CatchingUp, state.Closed = m.catchingUp, m.closure()
	return state, nil
}

func (m *manager) closure() escalation.Closure {
	c := escalation.Closure{At: m.store.closed}
	if c.At.Sub(m.clock()) > ahead { // the clock was set back
		return escalation.Closure{}
	}
	for _, name := range nodeNames[:m.config.nodes] {
		word, heard := m.words[name]
		c.Open = c.Open || heard && !word.Sealed && word.Asked.After(c.At)
	}
	return c
}

// askNode is sys/seal-status. Like the real client, it finds a restart only at a node that this process has met before.
func (m *manager) askNode(node int) (sealwatch.NodeStatus, bool) {
	if m.faults.vaultAway || m.faults.nodeAway[node] || m.vault.Nodes[node] == model.NodeStopped {
		return sealwatch.NodeStatus{}, false
	}
	status := sealwatch.NodeStatus{
		Sealed: m.vault.Nodes[node] == model.NodeSealed, Raft: len(m.vault.Nodes) > 1, AutoUnseal: m.vault.AutoUnseal,
		Restarted: m.words[nodeNames[node]].Restarted,
	}
	if seen := m.restartsSeen[node]; seen > 0 && seen-1 != m.restarts[node] {
		status.Restarted, m.judge.restartFound[node] = m.clock(), m.vault.Now
	}
	m.restartsSeen[node] = m.restarts[node] + 1
	m.words[nodeNames[node]] = sealwatch.Word{NodeStatus: status, Asked: m.clock()}
	return status, true
}

func (m *manager) hearNodes() {
	closed := true
	for node := range m.config.nodes {
		status, _ := m.askNode(node)
		closed = closed && status.Sealed
	}
	if closed {
		m.store.closed = m.clock()
	}
	m.step(response.NodesHeard{Cluster: cluster, Words: m.words})
}

func (m *manager) take(fact response.Fact) {
	m.step(fact)
	m.tick()
}

func (m *manager) tick() {
	m.judge.beforeTick()
	m.within = m.step(m.ticking).Within
	if m.requestWaiting() { // the core has asked for one itself
		m.tick()
	}
}

// requestWaiting hands the core the store's intents that it has not got yet.
func (m *manager) requestWaiting() (found bool) {
	for i := range m.store.intents {
		if n := &m.store.intents[i]; !n.taken && !m.faults.unreadable && m.judge.request(n.ID) {
			m.step(response.Requested{Intent: n.Intent})
			found = true
		}
	}
	return found
}

// step gives the core a fact, stores what follows, and lets the tasks leave.
func (m *manager) step(fact response.Fact) response.Output {
	if r, ok := fact.(response.Requested); ok {
		m.judge.request(r.Intent.ID)
	}
	out := m.core.Step(m.clock(), fact)
	m.judge.output(out)
	for _, note := range out.Notes {
		if note.Kind != response.NoteTook && note.Kind != response.NoteEnded {
			continue
		}
		if revoked, ok := note.Goal.Revocation(m.clock()); ok {
			m.revocations.Add(revoked)
		}
	}
	if kept := m.worthStoring(out); kept.Changes() {
		change, err := kept.Change(m.clock())
		must(err)
		m.backlog = append(m.backlog, change)
		m.commit()
	}
	for _, task := range out.Tasks {
		r := request{task, m.judge.byPlan(task.About().Plan)}
		act, acts := task.(response.Act)
		if acts && len(m.backlog) > 0 && !act.ByHand() {
			m.answers = append(m.answers, answer{request: r, fact: act.Unsent(errStore.Error())})
			continue
		}
		if m.requests = append(m.requests, r); acts {
			m.judge.leaves(act, r.goal)
		}
	}
	return out
}

// worthStoring saves the time to encode the progress of a goal where no later process will read it.
func (m *manager) worthStoring(out response.Output) response.Output {
	if len(out.Goals) > 0 && len(out.Notes) == 0 && !m.crashAhead && !m.faults.unwritable {
		out.Goals = nil
	}
	return out
}

func (m *manager) commit() {
	if m.faults.unwritable {
		return
	}
	for _, change := range m.backlog {
		m.store.commit(change)
		m.judge.stored(change)
		m.askAgain(change.Outgrown)
	}
	m.backlog = m.backlog[:0]
}

// flush catches up after a fault has ended. It reports whether the core has got a fact.
func (m *manager) flush() bool {
	m.commit()
	requested := m.requestWaiting()
	return m.readLog() || requested
}

func (m *manager) halfRound() bool {
	switch {
	case len(m.answers) > 0:
		answers := m.answers
		m.answers = nil
		for _, a := range answers {
			if m.judge.answer(a); m.trace != nil {
				m.say("%s", describe(a))
			}
			m.step(a.fact)
		}
		m.tick()
	case len(m.requests) > 0:
		m.arrive()
	default:
		return false
	}
	return true
}

func (m *manager) arrive() {
	requests := m.requests
	m.requests = nil
	for _, r := range requests {
		m.contact = contact{}
		fact := m.drive(r)
		m.answers = append(m.answers, answer{r, fact, m.vault.Now, m.contact})
	}
}

// abandonTasks ends all tasks without an answer. Their requests arrive, or do not.
func (m *manager) abandonTasks(arrive bool) {
	for _, a := range m.answers {
		if a.at == 0 { // it has not left, which the driver says at once
			m.judge.answer(a)
			m.step(a.fact)
		}
	}
	if arrive {
		m.arrive()
	}
	m.requests, m.answers = nil, nil
}
