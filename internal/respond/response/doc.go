// Package response is the pure core of every response. It never reads a clock, a file or the network:
//
//	State.Step(now, Fact) → Output{Tasks, Notes, what to store}
//
// Package responder stores the output and runs its tasks. Each task comes back as a fact. Drivers have no memory, and
// the core believes no answer to an act: it repeats the act until an observation meets the goal.
//
// A decision, an approval or a person's order is an Intent. It becomes a Goal: this token is dead, this entity is
// disabled, this cluster is sealed. The store and all views know a goal as a Plan.
//
//	            ┌─ no authority, a guard, the budget ──▶ held
//	Intent ─▶ waiting ─▶ running ─┬─ observed ─────────────────────▶ met ─────▶ watched for 10 minutes
//	                      │   ▲   ├─ its time is over ─────────────▶ expired      │ a late orphan, or a restart
//	                      ▼   │   └─ a guard, a person's later ────▶ withdrawn    ▼ that a key service unseals
//	                   look ▶ act    act, or nothing left to try               another Intent
//
// A node has up to two ways, through its agent and to its service: each order goes both, and the first to arrive acts.
// Where sealing is not enough and the configuration allows it, the goal scales the cluster's StatefulSet to zero (scale.go).
//
// Goals about one entity share its record. Each leaves a Hold on it, and the last hold to end enables it:
//
//	unconfirmed ─▶ holding ─┬─ its time is over, or an undo ─▶ enabling ─▶ enabled
//	     │                  ├─ … and another hold lasts ─────────────────▶ prolonged
//	     ▼                  ├─ … and a person has changed the entity ────▶ left
//	 not-needed             └─ a person has enabled or deleted it ───────▶ overtaken
//
// Acts leave only at a Tick, under the guards of that moment. test/simulator holds the core to the promises of
// docs/responses.md.
package response
