package main

import (
	"fmt"
	"io"
	"regexp"
	"slices"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/wazuh"
	model "custom-vault/test/vaultmodel"
)

const (
	cluster = "prod"
	// entities counts the accounts, and the users that a history can add.
	entities = accounts + 3
	maxNodes = 3
	none     = model.None
	// staleAfter is how long evidence counts.
	staleAfter = 15 * time.Minute
	ownTTL     = 1000 * time.Hour
)

// Client addresses, as a quota counts them.
const (
	managerAddress = iota
	agentAddress
)

var (
	epoch     = model.Epoch
	nodeNames = [maxNodes]string{"node0", "node1", "node2"}
	agentIDs  = [maxNodes]wazuh.AgentID{"001", "002", "003"}
	entityIDs = func() (ids [entities]string) {
		for entity := range ids {
			ids[entity] = model.EntityID(entity)
		}
		return ids
	}()
)

// world is one Vault cluster with its agents, the owners and the attacker, the store, and a manager.
type world struct {
	setup setup
	vault model.Vault
	// By the model's indexes.
	tokens, leases, credentials []origin
	thefts                      []*theft
	// hopper is the token from which the attacker moves to a new orphan, so many more times.
	hopper   model.TokenID
	hopsLeft int
	// own is the daemon's token, and sealer that of vault-seal.
	own, sealer model.TokenID
	restarts    [maxNodes]int
	agents      agents
	delayed     *delayed
	// serving is the goal whose task the driver runs.
	serving *goal
	contact contact

	config siteConfig
	halted bool
	quota  bool // is set in Vault
	faults faults
	// skew is how far the manager's clock is ahead of Vault's, which is true.
	skew time.Duration

	log     auditLog
	store   store
	manager *manager // nil: the daemon is down
	term    int      // counts the takeovers
	// crashAhead: the history has a crash yet to come.
	crashAhead bool
	planted    *plantedFault // nil: none
	judge      judge
	trace      io.Writer // nil: none
	*equipment
}

type mode uint8

const (
	armed mode = iota
	approve
	observing
)

// siteConfig is the daemon's configuration.
type siteConfig struct {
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

	apiAway     bool // the Wazuh API is down, or answers 429
	apiRefuses  bool // it does not take the manager's password
	agentAway   [maxNodes]bool
	ordersLate  bool
	logLate     bool
	lostRecords int // so many requests never reach Wazuh
	unwritable  bool
	unreadable  bool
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
		w.deliverLog()
		if w.work(s.pace); w.judge.violation != nil {
			return
		}
	}
	w.crashAhead = false
	w.calm()
}

func (w *world) reset(s setup) {
	*w = world{
		setup: s, vault: w.vault, tokens: append(w.tokens[:0], origin{account: none, maker: none}),
		planted: w.planted, trace: w.trace, equipment: w.equipment,
	}
	w.log.requests, w.store.alerts = map[int]*loggedRequest{}, map[alert.Key]bool{}
	w.config = siteConfig{budgets: roomy, nodes: 1, needed: 1}
	if s.has(threeNodes) {
		w.config.nodes = maxNodes
	}
	if s.has(tightBudgets) {
		w.config.budgets = tight
	}
	w.vault.Reset(w.config.nodes, 0, s.has(autoUnseal))
	w.judge = judge{w: w, looks: map[model.TokenID]time.Duration{}, sent: map[model.TokenID]time.Duration{}}
	w.populate()
	w.start()
}

// markerPace is how long the core takes to notice that the record of its marker is stored.
const markerPace = 250 * time.Millisecond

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
		case w.manager != nil && w.manager.markerArrived:
			w.manager.markerArrived = false
			w.vault.Now += markerPace
			w.manager.tick()
		default:
			return
		}
	}
}

// halfRound has either all requests arrive, or all answers. It reports whether there were any.
func (w *world) halfRound() bool {
	busy := w.obeyOrders()
	busy = w.deliverLog() || busy
	if m := w.manager; m != nil {
		busy = m.halfRound() || busy
	}
	if busy {
		w.vault.Now += time.Millisecond
		w.hop()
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
	w.hop()
	w.manager.hearNodes()
	w.manager.readLog()
	w.manager.tick()
}

// passLeaderless lets time pass for all but the manager.
func (w *world) passLeaderless(d time.Duration) {
	if late := w.delayed; late != nil && late.due <= w.vault.Now+d {
		first := max(0, late.due-w.vault.Now)
		w.vault.Now, w.delayed, d = w.vault.Now+first, nil, d-first
		w.say("a request to disable %s arrives late", entityIDs[late.entity])
		w.setDisabled(model.Caller{Token: w.own, Address: none, Node: max(w.vault.Leader, 0), From: managerHost}, late.goal, late.entity, true)
	}
	w.vault.Now += d
}

const (
	calmTick = 5 * time.Second
	// hopsInCalm lets the attacker run on, but not for all of grace.
	hopsInCalm = 3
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
	w.faults, w.hopsLeft = faults{}, min(w.hopsLeft, hopsInCalm)
	if w.skew != 0 {
		w.vault.Now += time.Millisecond // the judge must see that this comes after the last step
		w.setSkew(0)
	}
	w.denyAll()
	for rounds, quiet := 0, 0; quiet < 2 && w.judge.violation == nil; rounds++ {
		if w.mend() || rounds == 0 {
			w.judge.calmSince, quiet = w.vault.Now, 0
		}
		w.work(0)
		goals := len(w.judge.goals)
		if quiet++; len(w.log.unread) > 0 || w.judge.anyOpen(escalation.Revoke, escalation.Disable, escalation.Seal) {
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
	w.judge.checkAttackerOut()
	if w.judge.violation != nil {
		return
	}
	if w.config.observeOnly { // under which nobody is enabled
		w.config.observeOnly = false
		w.reload()
	}
	for mended := true; mended; {
		w.pass(day + 3*time.Hour)
		mended = w.mend() // the daemon's token may have expired with its parent, and then a response that spared it goes on
		w.work(0)
		w.pass(time.Minute)
		w.work(0)
		w.denyAll()
	}
	w.judge.checkEnd()
}

func isClosed(state model.NodeState) bool { return state != model.NodeUnsealed }

// mend does what people do once no seal is under way. It reports whether anything was left to do.
func (w *world) mend() (mended bool) {
	if w.manager != nil && w.manager.flush() {
		w.manager.tick()
	}
	if slices.ContainsFunc(w.vault.Nodes, isClosed) && !w.judge.anyOpen(escalation.Seal) {
		for node, state := range w.vault.Nodes {
			if state == model.NodeStopped {
				w.restart(node)
			}
			w.unseal(node)
		}
		mended = true
	}
	if w.quota && w.vault.SetQuota(w.root(), 0, 0) == model.OK {
		w.quota = false
	}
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

func (w *world) entityOf(token model.TokenID) string {
	if entity := w.vault.Tokens[token].Entity; entity != none {
		return entityIDs[entity]
	}
	return ""
}

// replaceOwn gives the daemon a new token. The old one lives on, and is not ours any more.
func (w *world) replaceOwn(maker model.TokenID, orphan bool) {
	w.work(0)
	who := w.administrator()
	if maker != model.Root {
		who = w.owner(w.tokens[maker].account)
	}
	if id := w.create(who, maker, model.TokenSpec{Orphan: orphan, TTL: ownTTL}); id != none {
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

var randomID = regexp.MustCompile(`\b(plan)-[0-9a-z]{8,}`)

func (w *world) say(format string, args ...any) {
	if w.trace != nil {
		fmt.Fprintf(w.trace, "  %14s  %s\n", w.vault.Now, randomID.ReplaceAllString(model.Shorten(fmt.Sprintf(format, args...)), "$1"))
	}
}

func accessor(id model.TokenID) string      { return model.Accessor(id) }
func tokenOf(accessor string) model.TokenID { return model.TokenID(numberOf(accessor)) }

// numberOf reads an accessor, or the id of an entity or a lease.
func numberOf(id string) int {
	n := model.NumberOf(id)
	if n == none {
		panic("the product has made up the id " + id)
	}
	return n
}
