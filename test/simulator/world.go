package main

import (
	"fmt"
	"io"
	"slices"
	"strconv"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/wazuh"
	"custom-vault/internal/respond/response"
	model "custom-vault/test/vaultmodel"
)

const (
	cluster  = "prod"
	entities = 3
	maxNodes = 3
	none     = model.None
	// staleAfter is how long evidence counts.
	staleAfter = 15 * time.Minute
)

// Client addresses, as a quota counts them.
const (
	managerAddress = iota
	agentAddress
)

var (
	epoch     = time.Date(2026, 1, 5, 9, 0, 0, 0, time.UTC)
	nodeNames = [maxNodes]string{"node0", "node1", "node2"}
	agentIDs  = [maxNodes]wazuh.AgentID{"001", "002", "003"}
	entityIDs = [entities]string{"bob", "carol", "dave"}
)

// world is one Vault cluster with its agents, the people and the thief, the store, and a manager.
type world struct {
	setup  setup
	vault  model.Vault
	tokens []origin // by TokenID
	leases []origin
	// own is the daemon's token.
	own      model.TokenID
	restarts [maxNodes]int
	agents   agents
	delayed  *delayed

	config config
	halted bool
	faults faults
	// skew is how far the manager's clock is ahead of Vault's, which is true.
	skew time.Duration

	log     auditLog
	store   store
	manager *manager // nil: the daemon is down
	term    int      // counts the takeovers
	// crashAhead: the history has a crash yet to come.
	crashAhead bool
	wrap       func(core) core
	judge      judge
	trace      io.Writer // nil: none
}

// origin is what is true of a token or a lease beyond what Vault knows.
type origin struct {
	byThief bool
	held    bool // the thief has it
	name    string
	at      time.Duration
	// loggedAfter is how long the request was under way in Vault, whose record has the time of the answer.
	loggedAfter time.Duration
	// row counts the store's offspring up to and with this one; 0: the log has not shown it yet.
	row int
}

type mode uint8

const (
	armed mode = iota
	approve
	observe
)

// config is the daemon's configuration.
type config struct {
	modes       [escalation.Seal + 1]mode
	budgets     map[escalation.Action]escalation.Budget
	protected   [entities]bool
	nodes       int // how many of the cluster's nodes it lists
	agentless   bool
	noCluster   bool
	observeOnly bool
	maintenance bool
	needed      int // approvers
}

var (
	roomy = map[escalation.Action]escalation.Budget{
		escalation.Revoke: {Hour: 20, Day: 50}, escalation.Disable: {Hour: 20, Day: 50}, escalation.Seal: {Hour: 5, Day: 9},
	}
	tight = map[escalation.Action]escalation.Budget{
		escalation.Revoke: {Hour: 2, Day: 3}, escalation.Disable: {Hour: 1, Day: 2}, escalation.Seal: {Hour: 1, Day: 1},
	}
)

// faults are what is broken now. The zero value is a sound world.
type faults struct {
	vaultAway bool           // the manager reaches no node
	nodeAway  [maxNodes]bool // or not this one
	noRight   bool           // its token may look, but not act
	// Of the manager's next acts, so many never arrive, and so many lose their answer.
	lostRequests, lostAnswers int
	lateRequest               bool // the next one to disable times out, and arrives all the same

	apiAway    bool // the Wazuh API is down, or answers 429
	apiRefuses bool // it does not take the manager's password
	agentAway  [maxNodes]bool
	ordersLate bool
	logLate    bool
	unwritable bool
	unreadable bool
}

// play plays a history and the calm after it. The result is in w.judge.
func (w *world) play(h history) {
	defer func() {
		if p := recover(); p != nil && w.trace == nil {
			w.judge.violated(0, "panic", "%v", p)
		} else if p != nil {
			panic(p)
		}
	}()
	w.reset(h.setup)
	for i, s := range h.steps {
		if i == 0 || h.steps[i-1].crashes() {
			w.crashAhead = slices.ContainsFunc(h.steps[i:], step.crashes)
		}
		if w.trace != nil {
			fmt.Fprintln(w.trace, s)
		}
		w.vault.Now += 10 * time.Millisecond
		s.move.do(w, s)
		if w.work(s.pace); w.judge.violation != nil {
			return
		}
	}
	w.crashAhead = false
	w.calm()
}

func (w *world) reset(s setup) {
	*w = world{setup: s, vault: w.vault, tokens: append(w.tokens[:0], origin{}), leases: w.leases[:0], wrap: w.wrap, trace: w.trace}
	w.config = config{budgets: roomy, nodes: 1, needed: 1}
	if s.has(threeNodes) {
		w.config.nodes = maxNodes
	}
	if s.has(tightBudgets) {
		w.config.budgets = tight
	}
	w.vault.Reset(w.config.nodes, entities, s.has(autoUnseal))
	w.judge.w = w
	w.own = w.create(model.Root, model.TokenSpec{Orphan: true, TTL: 1000 * time.Hour}, origin{})
	for entity := range entities {
		w.login(entity, origin{})
	}
	w.start()
}

// work lets the drivers work; see step.pace.
func (w *world) work(pace int) {
	if pace > 0 {
		for range pace - 1 {
			w.halfRound()
		}
		return
	}
	// The core asks for a tick every 5 ms while a seal is under way. It gets a few, to save time.
	for rounds, hurried := 0, 0; ; rounds++ {
		switch {
		case rounds > 2000:
			w.judge.violated(3, "busy loop", "the core makes tasks without end")
			return
		case w.halfRound():
		case w.manager != nil && w.manager.within < 100*time.Millisecond && hurried < 3:
			hurried++
			w.vault.Now += 130 * time.Millisecond
			w.manager.tick()
		default:
			return
		}
	}
}

// halfRound has either all requests arrive, or all answers. It reports whether there were any.
func (w *world) halfRound() bool {
	busy := w.obeyOrders()
	if m := w.manager; m != nil {
		busy = m.halfRound() || busy
	}
	if busy {
		w.vault.Now += time.Millisecond
	}
	return busy
}

// wait lets time pass. Tasks have deadlines, so those under way end first. To save time the core gets only two ticks, as in a
// process that is suspended in between.
func (w *world) wait(d time.Duration) {
	w.work(0)
	if d > 5*time.Second {
		w.pass(time.Second)
		w.work(0)
		d -= time.Second
	}
	w.pass(d)
}

func (w *world) pass(d time.Duration) {
	if w.passLeaderless(d); w.manager == nil {
		w.start()
		return
	}
	w.manager.hearNodes()
	w.manager.tick()
}

// passLeaderless lets time pass for all but the manager.
func (w *world) passLeaderless(d time.Duration) {
	if late := w.delayed; late != nil && late.due <= w.vault.Now+d {
		first := max(0, late.due-w.vault.Now)
		w.vault.Now, w.delayed, d = w.vault.Now+first, nil, d-first
		w.say("a request to disable %s arrives late", entityIDs[late.entity])
		w.setDisabled(late.goal, late.entity, true)
	}
	w.vault.Now += d
}

const (
	calmTick = 5 * time.Second
	// grace is how long a goal may stay open once nothing is in its way.
	grace = 45 * time.Second
)

// calm ends all faults, lets the key holders unseal, and gives every goal and every hold the time to end.
func (w *world) calm() {
	w.say("calm")
	w.work(0)
	if w.delayed != nil {
		w.wait(10 * time.Second)
		w.work(0)
	}
	w.faults = faults{}
	w.setSkew(0)
	w.denyAll()
	for rounds, quiet := 0, 0; quiet < 2 && w.judge.violation == nil; rounds++ {
		if w.mend() || rounds == 0 {
			w.judge.calmSince, quiet = w.vault.Now, 0
		}
		w.work(0)
		goals := len(w.judge.goals)
		if quiet++; w.judge.anyOpen(escalation.Revoke, escalation.Disable, escalation.Seal) {
			quiet = 0
		}
		if w.vault.Now-w.judge.calmSince > grace {
			w.judge.checkProgress()
			w.pass(staleAfter)
		} else {
			w.pass(calmTick)
		}
		w.work(0)
		if w.denyAll(); len(w.judge.goals) > goals {
			quiet = 0
		}
		if rounds > 100 {
			w.judge.violated(3, "never ends", "a goal is still open long after the last fault")
		}
	}
	w.judge.checkLateOffspring()
	if w.config.observeOnly { // under which nobody is enabled
		w.config.observeOnly = false
		w.reload()
	}
	w.pass(3 * time.Hour)
	w.work(0)
	w.judge.checkEnd()
}

// mend does what people do once no seal is under way. It reports whether anything was left to do.
func (w *world) mend() (mended bool) {
	if w.manager != nil && w.manager.flush() {
		w.manager.tick()
	}
	closed := func(state model.NodeState) bool { return state != model.NodeUnsealed }
	if slices.ContainsFunc(w.vault.Nodes, closed) && !w.judge.anyOpen(escalation.Seal) {
		for node, state := range w.vault.Nodes {
			if state == model.NodeStopped {
				w.restart(node)
			}
			w.unseal(node)
		}
		mended = true
	}
	w.vault.SetQuota(w.caller(model.Root), 0, 0)
	if w.vault.Leader != none && !w.vault.Works(w.own) {
		w.replaceOwn(model.Root, true)
		mended = true
	}
	return mended
}

// clock is the manager's, and vaultClock is Vault's.
func (w *world) clock() time.Time      { return epoch.Add(w.vault.Now + w.skew) }
func (w *world) vaultClock() time.Time { return epoch.Add(w.vault.Now) }

func (w *world) setSkew(skew time.Duration) {
	if skew == w.skew {
		return
	}
	w.judge.clockSteps()
	w.delayed = nil                      // a process waits for that by its monotonic clock, which the simulator's times lack
	if w.skew = skew; w.manager != nil { // a process orders these by its monotonic clock: an old word never looks new
		for name, word := range w.manager.words {
			word.Asked = time.Time{}
			w.manager.words[name] = word
		}
	}
}

// caller is somebody whom no quota stops.
func (w *world) caller(token model.TokenID) model.Caller {
	return model.Caller{Token: token, Address: none, Node: max(w.vault.Leader, 0)}
}

func (w *world) address(thief bool) string {
	if thief && !w.setup.has(sharedAddress) {
		return "203.0.113.9"
	}
	return "10.0.0.7"
}

func (w *world) login(entity int, o origin) {
	if id, answer := w.vault.Login(w.caller(none), entity, model.TokenSpec{TTL: 100 * time.Hour}); answer == model.OK {
		o.at = w.vault.Now
		w.tokens = append(w.tokens, o)
		w.say("%s logs in: %s", entityIDs[entity], accessor(id))
	}
}

// create makes a token, and its line in the audit log.
func (w *world) create(maker model.TokenID, spec model.TokenSpec, o origin) model.TokenID {
	id, answer := w.vault.Create(w.caller(maker), spec)
	if answer != model.OK {
		return none
	}
	o.at = w.vault.Now
	w.tokens = append(w.tokens, o)
	w.say("%s makes %s", accessor(maker), accessor(id))
	if made := w.offspring(maker, accessor(id), o); !spec.Batch {
		w.writeLog(line{made: &made, token: id})
	} else if spec.Orphan { // the pipeline notes no batch child, which ends with its parent
		made.Expires = w.vaultClock().Add(spec.TTL)
		w.writeLog(line{made: &made, token: id})
	}
	return id
}

func (w *world) takeLease(token model.TokenID, o origin) {
	if w.vault.TakeLease(w.caller(token), 30*time.Hour) != model.OK {
		return
	}
	o.at = w.vault.Now
	made := w.offspring(token, leaseID(len(w.leases)), o)
	made.Lease, w.leases = true, append(w.leases, o)
	w.say("%s takes %s", accessor(token), made.Child)
	w.writeLog(line{made: &made, lease: len(w.leases) - 1})
}

func (w *world) offspring(maker model.TokenID, child string, o origin) response.Offspring {
	made := response.Offspring{Cluster: cluster, Entity: w.entityOf(maker), Child: child, Address: w.address(o.byThief)}
	made.At = w.vaultClock().Add(o.loggedAfter)
	if !w.vault.Tokens[maker].Batch {
		made.Parent = accessor(maker)
	}
	return made
}

func (w *world) entityOf(token model.TokenID) string {
	if entity := w.vault.Tokens[token].Entity; entity != none {
		return entityIDs[entity]
	}
	return ""
}

// replaceOwn gives the daemon a new token. The old one lives on, and is not ours any more.
func (w *world) replaceOwn(maker model.TokenID, orphan bool) {
	w.work(0)
	if id := w.create(maker, model.TokenSpec{Orphan: orphan, TTL: 1000 * time.Hour}, origin{}); id != none {
		w.own = id
		w.reload()
	}
}

// spared reports whether no response may touch a token.
func (w *world) spared(token model.TokenID) bool {
	entity := w.vault.Tokens[token].Entity
	return token == w.own || entity != none && w.config.protected[entity]
}

func (w *world) sparedEntity(entity int) bool {
	return w.config.protected[entity] || w.vault.Tokens[w.own].Entity == entity
}

func (w *world) unseal(node int) {
	if w.vault.Nodes[node] == model.NodeSealed {
		w.vault.Unseal(node)
		w.nodeChanged(node, byPerson)
	}
}

func (w *world) restart(node int) {
	w.vault.Restart(node)
	w.restarts[node]++
	w.nodeChanged(node, byRestart)
}

type cause uint8

const (
	byPerson cause = iota
	byRestart
	byOrder
)

func (w *world) nodeChanged(node int, by cause) {
	w.say("%s is %s", nodeNames[node], w.vault.Nodes[node])
	if w.judge.nodeChanged(node, by) {
		w.writeLog(line{closed: w.vaultClock()})
	}
}

func (w *world) say(format string, args ...any) {
	if w.trace != nil {
		fmt.Fprintf(w.trace, "  %14s  %s\n", w.vault.Now, fmt.Sprintf(format, args...))
	}
}

func accessor(id model.TokenID) string { return "t" + strconv.Itoa(int(id)) }
func leaseID(i int) string             { return "l" + strconv.Itoa(i) }

// numberOf reads an accessor, or the id of a lease.
func numberOf(id string) int {
	n, err := strconv.Atoi(id[1:])
	if err != nil {
		panic("the core has made up the id " + id)
	}
	return n
}
