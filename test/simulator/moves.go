package main

import (
	"strings"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/respond/response"
	model "custom-vault/test/vaultmodel"
)

// move is something that can happen. One that makes no sense at its moment does nothing. A variant that is listed twice comes
// twice as often, and shrinking prefers the first.
type move struct {
	name     string
	weight   int
	variants []string
	do       func(*world, step)
}

var moves = []move{
	{"attacker", 16, strings.Fields("orphan orphan orphan child child batch-orphan batch-child lease orphan-named-vault-sealer slow-orphan " +
		"wrapped-orphan wrapped-batch-orphan long-orphan one-use revoke-self hops secret-id secret-id user user-logs-in " +
		"steals steals-password steals-secret-id logs-in logs-in"), attackerMove},
	{"attacker-makes-orphans", 1, strings.Fields("2 2 2 3 3 3 4 20"), attackerOrphans},
	{"owner", 7, strings.Fields("reading-orphan reading-orphan orphan child lease batch-orphan logs-in logs-in reads reads " +
		"secret-id user-logs-in"), ownerMove},
	{"alert", 10, strings.Fields("decoy decoy decoy revoke disable-12s disable-12s disable-10m disable seal seal " +
		"revoke+disable-12s revoke+seal"), alarm},
	{"late-alert", 2, strings.Fields("decoy revoke disable-12s disable seal"), alarm},
	{"false-alert", 1, strings.Fields("decoy revoke disable-12s"), alarm},
	{"deliver", 3, strings.Fields("late late doubled"), deliver},
	{"order", 2, strings.Fields("revoke revoke disable disable disable-12s seal seal"), orderByHand},
	{"approver", 5, strings.Fields("ann-yes ann-yes ben-yes ben-yes ann-no"), answerQuestion},
	{"operator", 5, strings.Fields("resume resume resume halt undo undo undo-plan release"), operator},
	{"admin", 8, strings.Fields("enables enables enables disables edits revokes seals quota no-quota " +
		"own-token own-token-as-child inspects"), admin},
	{"keys", 7, strings.Fields("unseal-all unseal-all unseal"), keyHolders},
	{"node", 2, strings.Fields("restarts restarts stops"), node},
	{"reload", 5, strings.Fields("same armed armed approve approve observe two-approvers tight roomy protect unprotect " +
		"fewer-nodes all-nodes agentless observe-only maintenance no-cluster defaults defaults defaults"), reload},
	{"crash", 4, strings.Fields("restart restart after-requests stay-down"), crash},
	{"takeover", 4, strings.Fields("same ahead behind after-requests"), takeover},
	{"fault", 9, strings.Fields("vault-away node-away no-right lost-request late-request lost-answer lost-answer api-away api-refuses " +
		"agent-away orders-late log-late log-late lost-records unwritable unwritable unreadable"), fault},
	{"heal", 6, strings.Fields("all all all log store"), heal},
	{"clock", 2, strings.Fields("0s 0s 0s -30s 30s -5m 5m -2h 2h"), clock},
	{"wait", 12, strings.Fields("1s 1s 300ms 4s 4s 20s 20s 50s 75s 6m 16m 2h 25h"), wait},
}

func orderByHand(w *world, s step) {
	if token := w.attackersToken(s.target); w.manager != nil && (token != none || s.variant == "seal") {
		action, lasts := actOf(s.variant)
		w.manager.order(action, token, lasts)
	}
}

func answerQuestion(w *world, s step) {
	name, said, _ := strings.Cut(s.variant, "-")
	if waiting := w.store.waitingApprovals(); w.manager != nil && len(waiting) > 0 {
		w.manager.answer(waiting[s.target%len(waiting)], name, said == "yes")
	}
}

func operator(w *world, s step) {
	switch m := w.manager; {
	case s.variant == "halt", s.variant == "resume":
		w.halted = s.variant == "halt"
	case m == nil:
	case s.variant == "release":
		if g := w.judge.newest(escalation.Seal, s.target); g != nil {
			m.take(response.Released{Cluster: cluster, Of: g.plan, By: "ann"})
		}
	default:
		g := w.judge.newest(escalation.Disable, s.target)
		if g == nil || g.entity == none {
			return
		}
		of := entityIDs[g.entity]
		if s.variant == "undo-plan" {
			of = g.plan
		}
		w.judge.undone(of)
		m.take(response.Undone{Of: of, By: "ann"})
	}
}

// accountOf counts from the last account, with which the attacker begins.
func accountOf(target int) int { return accounts - 1 - target%accounts }

func admin(w *world, s step) {
	root, entity := w.root(), accountOf(s.target)
	switch s.variant {
	case "enables", "disables", "edits":
		if w.vault.Leader == none {
			return
		}
		was := w.vault.Entities[entity].Disabled
		w.dropDelayed(entity)
		if s.variant == "edits" {
			w.vault.Edit(root, entity)
		} else {
			w.vault.SetDisabled(root, entity, s.variant == "disables")
		}
		w.say("an administrator %s %s", s.variant, entityIDs[entity])
		w.judge.personWrote(entity, was, s.variant == "disables")
	case "revokes":
		if token := w.pick(s.target, w.vault.Alive); token != none {
			w.say("an administrator revokes %s: %s", accessor(token), w.vault.Revoke(root, token))
		}
	case "seals":
		for w.vault.Leader != none {
			root.Node = w.vault.Leader
			w.vault.Seal(root)
			w.nodeChanged(root.Node, byPerson)
		}
	case "quota":
		w.vault.SetQuota(root, 1+s.target, 10*time.Second)
		w.quota = true
	case "inspects":
		w.inspect()
	case "no-quota":
		w.vault.SetQuota(root, 0, 0)
	default:
		if maker := w.ownersToken(s.target); maker != none {
			w.replaceOwn(maker, s.variant == "own-token")
		}
	}
}

func keyHolders(w *world, s step) {
	for node := range w.vault.Nodes {
		if s.variant == "unseal-all" && w.vault.Nodes[node] == model.NodeStopped {
			w.restart(node)
		}
		if s.variant == "unseal-all" || node == s.target%len(w.vault.Nodes) {
			w.unseal(node)
		}
	}
}

func node(w *world, s step) {
	if node := s.target % len(w.vault.Nodes); s.variant == "restarts" {
		w.restart(node)
	} else {
		w.vault.Stop(node)
		w.nodeChanged(node, byPerson)
	}
}

func reload(w *world, s step) {
	if w.manager != nil { // under the old configuration
		w.manager.abandonTasks(s.target%2 == 1)
	}
	c := &w.config
	setModes := func(m mode) {
		for i, action := range []escalation.Action{escalation.Revoke, escalation.Disable, escalation.Seal} {
			if s.target == 0 || s.target == i+1 {
				c.modes[action] = m
			}
		}
	}
	switch s.variant {
	case "armed":
		setModes(armed)
	case "approve":
		setModes(approve)
	case "observe":
		setModes(observing)
	case "two-approvers":
		setModes(approve)
		c.needed = 2
	case "tight":
		c.budgets = tight
	case "roomy":
		c.budgets = roomy
	case "protect":
		c.protected[accountOf(s.target)] = true
	case "unprotect":
		c.protected = [entities]bool{}
	case "fewer-nodes":
		c.nodes = max(1, c.nodes-1)
	case "all-nodes":
		c.nodes, c.agentless = len(w.vault.Nodes), false
	case "agentless":
		c.agentless = true
	case "observe-only":
		c.observeOnly = true
	case "maintenance":
		c.maintenance = true
	case "no-cluster": // and the next reload has it again
		c.noCluster = true
		w.reload()
		c.noCluster = false
	case "defaults":
		*c = siteConfig{budgets: c.budgets, nodes: len(w.vault.Nodes), needed: 1}
	}
	w.reload()
}

func crash(w *world, s step) {
	if w.manager != nil {
		w.manager.abandonTasks(s.variant == "after-requests")
		w.manager = nil
		w.judge.crashed()
	}
	if s.variant != "stay-down" {
		w.start()
	}
}

func fault(w *world, s step) {
	switch f, node := &w.faults, s.target%len(w.vault.Nodes); s.variant {
	case "vault-away":
		f.vaultAway = true
	case "node-away":
		f.nodeAway[node] = true
	case "no-right":
		f.noRight = true
	case "lost-request":
		f.lostRequests = 1 + s.target
	case "late-request":
		f.lateRequest = true
	case "lost-answer":
		f.lostAnswers = 1 + s.target
	case "api-away":
		f.apiAway = true
	case "api-refuses":
		f.apiRefuses = true
	case "agent-away":
		f.agentAway[node] = true
	case "orders-late":
		f.ordersLate = true
	case "log-late":
		f.logLate = true
	case "lost-records":
		f.lostRecords = 1 + s.target
	case "unwritable":
		f.unwritable = true
	case "unreadable":
		f.unwritable, f.unreadable = true, true
	}
}

func heal(w *world, s step) {
	switch s.variant {
	case "log":
		w.faults.logLate = false
	case "store":
		w.faults.unwritable, w.faults.unreadable = false, false
	default:
		w.faults = faults{}
	}
	if w.manager != nil && w.manager.flush() {
		w.manager.tick()
	}
}

func clock(w *world, s step) { w.setSkew(duration(s.variant)) }
func wait(w *world, s step)  { w.wait(duration(s.variant)) }

func duration(text string) time.Duration {
	d, err := time.ParseDuration(text)
	if err != nil {
		panic(err)
	}
	return d
}

// actOf reads "revoke", "seal", "disable", or "disable-12s".
func actOf(text string) (action escalation.Action, lasts time.Duration) {
	name, suffix, timed := strings.Cut(text, "-")
	if timed {
		lasts = duration(suffix)
	}
	switch name {
	case "revoke":
		return escalation.Revoke, 0
	case "disable":
		return escalation.Disable, lasts
	}
	return escalation.Seal, 0
}
