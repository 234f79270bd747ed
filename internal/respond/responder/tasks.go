package responder

import (
	"context"
	"time"

	"custom-vault/internal/platform/report"
	"custom-vault/internal/respond/response"
)

// How long an act waits for the store. Then that of a rule is not sent, and that of a person is journalled and sent.
const (
	ruleWaits   = 5 * time.Second
	personWaits = 500 * time.Millisecond
)

// carryTime bounds one order. The carrier has shorter limits of its own.
const carryTime = time.Minute

// run runs a task, and hands its answer to the core. A look ends with ctx, and an act with acting. An act follows so many
// outputs into the store.
func (r *Responder) run(ctx, acting context.Context, task response.Task, outputs int) {
	act, acts := task.(response.Act)
	if !acts {
		if fact := r.do(ctx, task); ctx.Err() == nil {
			r.step(fact)
		}
		return
	}
	carrier := r.Carrier
	order, orders := task.(response.Order)
	if orders && order.Content().Node != "" { // the handshake takes as long as the store, so they go side by side
		line := r.Direct.Dial(acting, order)
		defer line.Release()
		carrier = line
	}
	if act.ByHand() || r.endsManualDisable(task) {
		if stored := r.secure(acting, outputs, personWaits); !stored {
			r.awaitShared(acting, task, outputs)
		}
	} else if !r.Memory.queue.await(acting, outputs, ruleWaits) {
		r.step(act.Unsent("the store cannot be written"))
		return
	}
	if r.MayAct != nil && !act.ByHand() {
		if err := r.MayAct(); err != nil { // the process may have slept since the store took the step
			r.step(act.Unsent(err.Error()))
			return
		}
	}
	if orders {
		r.step(response.Delivered{Order: order, Receipt: r.carry(acting, carrier, order)})
		return
	}
	r.step(r.do(acting, task))
}

func (r *Responder) endsManualDisable(task response.Task) bool {
	r.Memory.mu.Lock()
	defer r.Memory.mu.Unlock()
	return r.Memory.state.EndsManualDisable(task)
}

func (r *Responder) do(ctx context.Context, task response.Task) response.Fact {
	switch task := task.(type) {
	case response.ProbeNode:
		return r.probe(ctx, task)
	case response.Survey:
		found := response.Surveyed{Ref: task.Ref}
		if r.Unlisted != nil {
			found.Unlisted = r.Unlisted(ctx, task.Cluster)
		}
		return found
	case response.ScaleToZero:
		receipt, err := r.Kubernetes.Scale(ctx, task)
		r.Report(response.Carried{Plan: task.About().Plan, To: task.About().ID, Receipt: receipt, Err: err})
		return response.Scaled{Ref: task.About(), Receipt: receipt}
	case response.InspectPods:
		return r.Kubernetes.Inspect(ctx, task)
	}
	return r.Vault(ctx, task)
}

func (r *Responder) probe(ctx context.Context, task response.ProbeNode) response.NodeSeen {
	ctx, cancel := context.WithTimeout(ctx, task.Within)
	defer cancel()
	seen := response.NodeSeen{Ref: task.Ref, Asked: time.Now()}
	var err error
	if seen.Status, err = r.Prober.Probe(ctx, task.Cluster, task.ID); err != nil {
		seen.Problem.Text = err.Error()
	} else if task.AskLeader && !seen.Status.Sealed && seen.Status.Raft {
		leads, err := r.Prober.Leads(ctx, task.Cluster, task.ID)
		seen.Follows = !leads && err == nil
	}
	return seen
}

func (r *Responder) carry(ctx context.Context, carrier response.Carrier, order response.Order) response.Receipt {
	ctx, cancel := context.WithTimeout(ctx, carryTime)
	defer cancel()
	plan, agent := order.Content().Plan, order.Content().Agent
	receipt, err := carrier.Carry(ctx, order)
	if ctx.Err() != nil {
		err = nil
	}
	r.Report(response.Carried{Plan: plan, Agent: agent, To: order.Content().Node, Receipt: receipt, Err: err})
	if len(receipt.Unasked) > 0 {
		r.Report(report.Failure("response: the Wazuh API sent the command to unintended agents", nil,
			report.Fields{"plan": plan, "agent": agent, "agents": receipt.Unasked}))
	}
	return receipt
}
