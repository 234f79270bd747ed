package main

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/respond/response"
	model "custom-vault/test/vaultmodel"
)

// judge holds the core to the invariants. It keeps its own record of each goal, made of what was asked for and what is true in
// the model. Of the core it takes only what people would see: acts, events, the ledger and the views.
//
//	1 judge_acts.go      No command leaves without a live authority and the guards of that moment. Nobody protected is touched.
//	2 judge_done.go      "Done" is said only if nothing works that the attacker has stolen or made. All else is named.
//	3 judge_endings.go   Each goal ends as met, expired or withdrawn, with one event. If faults stop in time, it is met.
//	4 judge_budget.go    Only an observed effect costs budget or starts a cooldown. No budget is exceeded.
//	5 judge_entities.go  Nobody stays disabled by us after the last goal has ended.
//	6 judge_entities.go, judge_nodes.go  What a person did later is never undone without new evidence.
//	7 judge_acts.go, judge_endings.go    "Ours" and "spared" go by recorded accessors, and can be taken back.
//	8 judge_views.go     The ledger verifies after every history, and every view tells the model's truth.
//	9 judge_hits.go      No bystander loses a token, a secret id or a login.
type judge struct {
	w         *world
	violation *violation // the first
	goals     []*goal
	questions []*question
	spent     []spending
	entities  [entities]entityRecord
	cluster   clusterRecord
	// accused: the owner has set off a false alert, and is treated as an attacker.
	accused [accounts]bool
	// looks is when Vault was last asked about a token, and sent when its revocation last left.
	looks, sent map[model.TokenID]time.Duration

	firstRevoked time.Duration // when a response first ended a token

	latest       time.Time     // the most that the manager's clock has shown
	stepped      time.Duration // when it was last set
	reloaded     time.Duration
	crashes      int
	step         int                     // of the core
	restartFound [maxNodes]time.Duration // when the manager last found that a node had been restarted
	fenceLost    bool                    // a crash may have taken a fencing number away
	calmSince    time.Duration
}

type violation struct {
	invariant  int
	rule, text string
}

func (v *violation) String() string {
	return fmt.Sprintf("invariant %d, %s: %s", v.invariant, v.rule, v.text)
}

func (j *judge) violated(invariant int, rule, format string, args ...any) {
	if j.violation == nil {
		j.violation = &violation{invariant, rule, fmt.Sprintf(format, args...)}
		j.w.say("VIOLATED: %s", j.violation)
	}
}

// goal is the judge's record of one intent. Times of type Duration are true ones, and 0 is never.
type goal struct {
	number       int
	intent, plan string
	wish
	// inCore: the running process has got the intent. lost: it was a person's, and a crash came before it was stored.
	inCore, lost bool
	began        time.Time
	beganAt      time.Duration
	ending       response.Ending
	endedAt      time.Duration
	endEvents    int
	told         response.Standing // at its end
	undone       undo
	// owesQuestion: it was withdrawn only because its blast radius has grown since the approval.
	owesQuestion, askedAgain bool

	excuses
	attempts
}

// wish is what was asked for, and on whose authority.
type wish struct {
	action  escalation.Action
	token   model.TokenID
	entity  int
	lasts   time.Duration  // of a disable; 0: for good
	request *loggedRequest // the evidence; nil: an operator has ordered it

	evidence      time.Duration
	alerted       time.Time     // by the manager's clock
	ordered       time.Time     // likewise; a repetition keeps it
	asked, waited time.Duration // when approvers were asked, and how long they took

	byHand, approved bool
	disabled         time.Duration // when the entity was first found disabled; a repetition inherits that
	serves           *goal         // that needs this entity disabled, and whose authority it has
	repeats          *goal         // whose authority it has
}

// attempts is what has left for a goal, and what the manager has learned for it.
type attempts struct {
	sentAt      time.Duration     // the first act
	lastSentAt  time.Duration     // the last request to disable
	budget      escalation.Budget // when the last act left
	unsure      int               // disables and orders that may have arrived
	tried       []string          // revocations that may have, by accessor
	effectAt    time.Duration     // its last true effect
	charged     time.Time         // the core's Plan.Effect
	storeFailed bool              // when it last asked for the graph
	spell       time.Duration     // the entityRecord.since that it has seen or brought about
	nodes       [maxNodes]nodeLog // what its probes have shown

	// A person's act has left, and the store does not know yet. After a crash it never will.
	unrecorded, forgotten bool
	// The core's steps at which its last act has left, and at which it was charged.
	leftStep, chargedStep int

	sealedAt    time.Time     // when a node was first closed while it was open, by the manager's clock
	sealedSince time.Duration // since when Vault has answered all its requests that it is sealed
	sawDisabled time.Duration
	confirmed   bool // the manager knows what became of its last request to disable
	surveyed    bool // Vault has named a node that the configuration lacks
}

func (g *goal) String() string {
	if g == nil {
		return "no goal"
	}
	return fmt.Sprintf("goal %d (%s)", g.number, g.action)
}

func (g *goal) open() bool { return g.ending == "" && !g.lost }

// byRule reports whether the goal is subject to all guards, and to the budgets.
func (g *goal) byRule() bool { return !g.byHand && g.repeats == nil }

func (j *judge) now() time.Duration { return j.w.vault.Now }

func (j *judge) add(g *goal, intent string) {
	if g.number, g.intent, g.entity = len(j.goals), intent, none; g.token != none {
		g.entity = j.w.vault.Tokens[g.token].Entity
	}
	j.goals = append(j.goals, g)
}

// decided takes a goal that the pipeline has stored.
func (j *judge) decided(g *goal, intent string) {
	if g.action == escalation.Seal && !strings.HasPrefix(g.request.Path, sitePrefix) {
		j.violated(9, "wrong seal", "a default rule asks for a seal, because of %s", model.RequestID(g.request.Number))
	}
	j.add(g, intent)
}

func (j *judge) byIntent(id string) *goal {
	for _, g := range j.goals {
		if g.intent == id {
			return g
		}
	}
	return nil
}

func (j *judge) byPlan(id string) *goal {
	for _, g := range j.goals {
		if id != "" && g.plan == id {
			return g
		}
	}
	return nil
}

// newest is the nth newest goal of a kind that has begun, counting round.
func (j *judge) newest(action escalation.Action, n int) *goal {
	found := slices.DeleteFunc(slices.Clone(j.goals), func(g *goal) bool { return g.action != action || g.plan == "" })
	if len(found) == 0 {
		return nil
	}
	return found[len(found)-1-n%len(found)]
}

func (j *judge) anyOpen(kinds ...escalation.Action) bool {
	return slices.ContainsFunc(j.goals, func(g *goal) bool { return g.open() && slices.Contains(kinds, g.action) })
}

// request notes that the core gets an intent, and reports whether that is the first time for this process.
func (j *judge) request(intent string) bool {
	g := j.byIntent(intent)
	first := !g.inCore
	g.inCore = true
	return first
}

func (j *judge) clockSteps() {
	j.stepped = j.now()
	j.readClock()
}

func (j *judge) readClock() {
	if now := j.w.clock(); now.After(j.latest) {
		j.latest = now
	}
}

// crashed takes back all that the store does not have.
func (j *judge) crashed() {
	j.crashes++
	j.fenceLost = j.fenceLost || j.w.faults.unwritable
	for _, g := range j.goals {
		g.inCore, g.charged = false, time.Time{}
		g.lost = j.w.store.intent(g.intent) == nil || (g.lost && g.serves != nil)
		if j.w.faults.unwritable {
			g.sealedSince = 0
		}
		if g.undone == undoUnstored {
			g.undone = notUndone
		}
		if g.forgotten = g.forgotten || g.unrecorded; g.sentAt == 0 {
			for i := range g.nodes { // that a node serves is not worth a write before the first order
				if g.nodes[i].sealed == 0 {
					g.nodes[i].served = 0
				}
			}
		}
		if j.w.faults.unwritable {
			for i := range g.nodes {
				g.nodes[i].served, g.nodes[i].sealed = 0, 0
			}
		}
		if g.serves != nil && g.ending == held { // the next process may ask for it again
			g.lost, g.endEvents = true, 0
		}
		if g.endEvents == 0 {
			g.ending, g.told = "", response.Standing{}
		}
		for _, plan := range j.w.store.plans {
			if plan.Intent == g.intent {
				if g.charged = plan.Effect; g.open() && g.disabled > 0 {
					if stored, _ := response.TriggerOf(plan); stored.Disabled.IsZero() {
						g.disabled = 0
					}
				}
			}
		}
	}
	for i := range j.entities {
		e := &j.entities[i]
		if e.overruledUnstored || j.forgotten(i) {
			e.overruled = 0
		}
		if j.w.faults.unwritable {
			e.seenEnabled = 0
		}
	}
}

// output takes what the core says after a fact.
func (j *judge) output(out response.Output) {
	j.step++
	for _, intent := range out.Intents {
		j.repeated(intent)
	}
	for _, said := range out.Goals {
		g := j.byIntent(said.Intent)
		if said.Work.Trigger.PartOf != "" && (g == nil || g.lost) {
			g = j.partOf(said)
		}
		g.plan = said.ID
		j.checkCharge(g, said)
	}
	for _, note := range out.Notes {
		if j.w.trace != nil {
			j.tell(note)
		}
		if note.Goal == nil {
			j.holdEnded(note.Hold)
			continue
		}
		switch g := j.byIntent(note.Goal.Intent); note.Kind {
		case response.NoteBegan:
			g.began, g.beganAt = j.w.clock(), j.now()
		case response.NoteHeld, response.NoteEnded:
			j.ended(g, note.Goal.Standing())
		case response.NoteReleased:
			j.overrule(g)
		case response.NoteReopened:
			j.checkReopened(g, note.Node)
		default:
		}
	}
}

func (j *judge) tell(note response.Note) {
	if e, ok := note.Event(j.w.clock()); ok {
		said, _, _ := strings.Cut(e.Sentence, " Next: ")
		j.w.say("%s: EVENT %s: %s", j.byPlan(e.Response.Plan), e.Response.State, said)
	}
}

// answer takes what the manager learns, before the core does.
func (j *judge) answer(a answer) {
	g := a.goal
	if seen, ok := a.fact.(response.EntitySeen); ok && seen.Problem.Text == "" {
		j.entitySeen(g, seen, a.at)
	}
	if g == nil {
		return
	}
	g.learn(a.fact)
	if a.asked && !a.sealed {
		g.sealedSince = 0
	} else if a.asked && g.action != escalation.Seal && g.open() {
		g.sealedSince = cmp.Or(g.sealedSince, j.now())
	}
	// That an act has had no effect is forgotten in a crash, unless the store takes it.
	kept := !j.w.faults.unwritable
	switch f := a.fact.(type) {
	case response.Traced:
		g.storeFailed = f.Problem.Text != ""
	case response.Surveyed:
		g.surveyed = g.surveyed || len(f.Unlisted) > 0 && kept
	case response.NodeSeen:
		j.nodeSeen(g, f, a.at)
	case response.Revoked:
		if i := slices.Index(g.tried, endedBy(a.task)); f.Problem.NoEffect && kept && i >= 0 && a.at != 0 { // it had left
			g.tried = slices.Delete(g.tried, i, i+1)
		}
	case response.EntitySet:
		if f.Problem.NoEffect && kept && a.at > 0 {
			g.unsure--
		}
	case response.Delivered:
		if f.Receipt.Delivery == response.Refused && kept && a.at > 0 {
			g.unsure--
		}
	}
}

// summary lists how the goals have ended, in their order.
func (j *judge) summary() string {
	var all []string
	for _, g := range j.goals {
		if !g.lost {
			all = append(all, fmt.Sprintf("%s:%s", g.action, g.ending))
		}
	}
	return strings.Join(all, " ")
}
