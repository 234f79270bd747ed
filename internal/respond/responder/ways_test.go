package responder_test

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/respond/ledger"
	signing "custom-vault/internal/respond/order"
	. "custom-vault/internal/respond/response"
	"custom-vault/test/golden"
)

// services are the vault-seal services of all nodes. The world's lock guards them.
type services struct {
	*world
	awayUntil time.Time
	says      map[string]Report // by node, in place of a seal
	got       []time.Time
}

func (w *world) withServices() *services {
	s := &services{world: w, says: map[string]Report{}}
	w.config.Direct = s
	for i := range w.config.Site.Targets[0].Nodes {
		w.config.Site.Targets[0].Nodes[i].Direct = true
	}
	return s
}

func (s *services) Dial(context.Context, Order) Line { return s }
func (s *services) Release()                         {}

func (s *services) Carry(_ context.Context, o Order) (Receipt, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	content := o.Content()
	if s.got = append(s.got, time.Now()); time.Now().Before(s.awayUntil) {
		return Receipt{Delivery: Refused, Reason: "direct-unreachable", Retry: true}, nil
	}
	said, resists := s.says[content.Node]
	if !resists && content.Action == signing.Seal {
		said, s.nodes[content.Node].sealed = Report{Level: alert.ReportSuccess}, true
	} else if !resists {
		said = Report{Level: alert.ReportDrill}
	}
	said.Plan, said.Node = content.Plan, content.Node
	time.AfterFunc(50*time.Millisecond, func() { s.responder.Hear(said) })
	return Receipt{Delivery: Sent, Reason: "direct-sent"}, nil
}

// kubernetes ends the pods some seconds after a scale.
type kubernetes struct {
	*world
	refuses      *Receipt
	undoes       bool // a controller sets the replicas back at once
	linger       bool // the pods are deleted by force, and their processes go on
	zero, gone   bool
	scales, dry  int
	sealedBefore bool // all nodes were, at the first scale
}

func (w *world) inKubernetes() *kubernetes {
	k := &kubernetes{world: w}
	w.config.Kubernetes = k
	for i := range w.config.Site.Targets[0].Nodes {
		w.config.Site.Targets[0].Nodes[i].StatefulSet = "vault/vault"
	}
	return k
}

func (k *kubernetes) Scale(_ context.Context, act ScaleToZero) (Receipt, error) {
	k.mu.Lock()
	defer k.mu.Unlock()
	switch {
	case k.refuses != nil:
		return *k.refuses, nil
	case act.DryRun():
		k.dry++
	case k.undoes:
		k.scales++
	default:
		k.scales, k.zero, k.sealedBefore = k.scales+1, true, k.nodes["vault-1"].sealed
		time.AfterFunc(12*time.Second, func() { k.change(k.endPods) })
	}
	return Receipt{Delivery: Sent, Reason: "kubernetes-scaled"}, nil
}

func (k *kubernetes) endPods() {
	k.zero, k.gone = true, true
	for _, n := range k.nodes {
		n.away = !k.linger
	}
}

func (k *kubernetes) Inspect(_ context.Context, task InspectPods) PodsSeen {
	k.mu.Lock()
	defer k.mu.Unlock()
	seen := PodsSeen{Ref: task.Ref, Asked: time.Now()}
	for name := range k.nodes {
		if !k.zero {
			seen.Wanted++
		}
		if !k.gone {
			seen.Running, seen.Pods = seen.Running+1, append(seen.Pods, name)
		}
	}
	return seen
}

func (w *world) lastPlan(t *testing.T, action escalation.Action) Plan {
	t.Helper()
	plans, err := w.store.LastPlans(t.Context(), action)
	if err != nil || len(plans) != 1 {
		t.Fatalf("%d plans, %v", len(plans), err)
	}
	return plans[0]
}

func (w *world) certificate(t *testing.T) ledger.Certificate {
	t.Helper()
	c, err := Certificate(w.lastPlan(t, escalation.Seal), ledger.Signed{})
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func TestAHangingAPIDelaysNoDirectOrder(t *testing.T) {
	t.Parallel()
	in(t, []*agent{{hangs: true}, nil}, func(t *testing.T, w *world) {
		w.withServices()
		w.want(t, "int-1", decision())
		w.respond(t)
		plan, c := w.lastPlan(t, escalation.Seal), w.certificate(t)
		var told []string
		for _, o := range c.Orders {
			told = append(told, string(o.Agent)+o.Node+" "+o.Answer)
		}
		if plan.State != PlanClosed || plan.Ended.Sub(plan.Started) > time.Second ||
			!slices.Equal(told, []string{"vault-1 direct-sent", "001 no-answer", "vault-2 direct-sent"}) {
			t.Errorf("%s after %s, by %q", plan.State, plan.Ended.Sub(plan.Started), told)
		}
	})
}

// The API says "sent" for 15 minutes after an agent has died.
func TestEachWayIsTriedAgainAtItsOwnPace(t *testing.T) {
	t.Parallel()
	in(t, []*agent{sentInVain()}, func(t *testing.T, w *world) {
		s := w.withServices()
		s.awayUntil = time.Now().Add(3 * time.Second)
		w.want(t, "int-1", decision())
		w.respond(t)
		if w.states(t) != "dispatched sealed" || len(s.got) != 3 || len(w.sent()) != 1 {
			t.Errorf("%s after %d direct orders and %q", w.states(t), len(s.got), w.sent())
		}
	})
}

func TestAServicesWordClosesANodeThatTheManagerCannotAsk(t *testing.T) {
	t.Parallel()
	in(t, []*agent{nil}, func(t *testing.T, w *world) {
		w.withServices()
		w.nodes["vault-1"].away = true
		w.want(t, "int-1", decision())
		w.respond(t)
		if n := w.certificate(t).Nodes[0]; n.State != "sealed" || n.Witness != "service" || n.Agent != "" {
			t.Errorf("%+v", n)
		}
	})
}

func TestADrillTriesBothWaysAndNamesTheOneThatFails(t *testing.T) {
	t.Parallel()
	drills := func(level string) *agent { return &agent{delivery: Sent, reports: level, after: 3 * time.Second} }
	for name, c := range map[string]struct {
		agent    *agent
		away     bool
		state    string
		detailed bool
		mute     int
	}{
		"both work":         {drills(alert.ReportDrill), false, PlanClosed, false, 0},
		"the API is down":   {notActive(), false, PlanClosed, true, 0},
		"the agent is mute": {sentInVain(), false, PlanClosed, true, 1},
		"the agent cannot":  {drills(alert.ReportUnready), false, PlanClosed, true, 0},
		"no service":        {drills(alert.ReportDrill), true, PlanClosed, true, 0},
		"neither":           {drills(alert.ReportUnready), true, PlanPartly, true, 0},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			in(t, []*agent{c.agent}, func(t *testing.T, w *world) {
				if s := w.withServices(); c.away {
					s.awayUntil = time.Now().Add(time.Hour)
				}
				w.order(t, byAlice(escalation.Drill))
				w.respond(t)
				plan := w.lastPlan(t, escalation.Drill)
				detail := StandingOf(plan).Nodes[0].Detail
				golden.Check(t, "", detail)
				if plan.State != c.state || (detail != "") != c.detailed || len(OutcomeOf(plan).Mute) != c.mute {
					t.Errorf("%s: %q, mute %q", plan.State, detail, OutcomeOf(plan).Mute)
				}
			})
		})
	}
}

func TestWhenAStatefulSetIsScaledToZero(t *testing.T) {
	t.Parallel()
	autoUnseal := func(w *world) {
		for _, n := range w.nodes {
			n.autoUnseal = true
		}
	}
	standby := func(s *services) {
		s.raft, s.says["vault-3"] = true, Report{Level: alert.ReportError, Text: "not sealed: no quorum: it is a standby"}
	}
	forbidden := &Receipt{Delivery: Refused, Reason: "kubernetes-forbidden"}
	for name, c := range map[string]struct {
		prepare func(*services, *kubernetes)
		scales  int
		events  string
		witness string // of the last node
	}{
		"all seal, and stay so":  {func(*services, *kubernetes) {}, 0, "dispatched sealed", ""},
		"a restart would unseal": {func(s *services, _ *kubernetes) { autoUnseal(s.world) }, 1, "dispatched sealed", "kubernetes"},
		"the same, and the nodes answer only after their seal": {func(s *services, _ *kubernetes) {
			autoUnseal(s.world)
			for _, n := range s.nodes {
				n.away = true
				time.AfterFunc(time.Millisecond, func() { s.change(func() { n.away = false }) })
			}
		}, 1, "dispatched sealed", "kubernetes"},
		"a standby without quorum": {func(s *services, _ *kubernetes) { standby(s) }, 1, "dispatched sealed", "kubernetes"},
		"no service answers": {func(s *services, _ *kubernetes) { s.awayUntil = time.Now().Add(time.Hour) },
			1, "dispatched stuck sealed", "kubernetes"},
		"it is at zero already": {func(s *services, k *kubernetes) { s.awayUntil = time.Now().Add(time.Hour); k.endPods() },
			0, "dispatched sealed", "kubernetes"},
		"people have sealed it": {func(s *services, _ *kubernetes) {
			autoUnseal(s.world)
			for _, n := range s.nodes {
				n.sealed = true
			}
		}, 0, "dispatched sealed", ""},
		"a host is halted": {func(s *services, _ *kubernetes) {
			s.says["vault-3"] = Report{Level: alert.ReportRefused, Text: "the order does nothing: " + signing.Halted + ": /etc/vault-seal/halt is there"}
		}, 0, "dispatched stuck partly", ""},
		"the role is missing, and all are sealed": {func(s *services, k *kubernetes) { autoUnseal(s.world); k.refuses = forbidden },
			0, "dispatched sealed", ""},
		"the API server is down, and all are sealed": {func(s *services, k *kubernetes) {
			autoUnseal(s.world)
			k.refuses = &Receipt{Delivery: Refused, Reason: "kubernetes-unreachable", Retry: true}
		}, 0, "dispatched sealed", ""},
		"the role is missing, and a node is left": {func(s *services, k *kubernetes) { standby(s); k.refuses = forbidden },
			0, "dispatched partly", ""},
		"a controller scales it up": {func(s *services, k *kubernetes) { standby(s); k.undoes = true }, 2, "dispatched stuck partly", ""},
		"a pod is gone and answers": {func(s *services, k *kubernetes) { standby(s); k.linger = true }, 1, "dispatched stuck partly", ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			in(t, []*agent{nil, nil, nil}, func(t *testing.T, w *world) {
				k := w.inKubernetes()
				c.prepare(w.withServices(), k)
				w.want(t, "int-1", decision())
				w.respond(t)
				got := w.certificate(t)
				if k.scales != c.scales || w.states(t) != c.events || got.Nodes[2].Witness != c.witness {
					t.Errorf("%d scales, told %q, %+v: %+v", k.scales, w.states(t), got.Nodes[2], w.last(t))
				}
				if c.witness != "" && (got.Scale.StatefulSet != "vault/vault" || got.Nodes[2].State != "stopped" || got.Scale.At.IsZero() != (c.scales == 0)) {
					t.Errorf("the certificate has %+v", got)
				}
				if name == "a restart would unseal" && !k.sealedBefore {
					t.Error("it has scaled before the quicker seal")
				}
			})
		})
	}
}

func TestAHaltStopsTheScale(t *testing.T) {
	t.Parallel()
	in(t, []*agent{sentInVain()}, func(t *testing.T, w *world) {
		k := w.inKubernetes()
		time.AfterFunc(2*time.Second, func() { w.change(func() { w.state.Halted = true }) })
		w.want(t, "int-1", decision())
		if w.respond(t); k.scales != 0 || len(w.sent()) != 1 {
			t.Errorf("%d scales after the orders %q", k.scales, w.sent())
		}
	})
}

// The time in which no daemon ran is no time that vault-seal had.
func TestAfterATakeoverOrdersComeBeforeTheScale(t *testing.T) {
	t.Parallel()
	in(t, []*agent{nil, nil, nil}, func(t *testing.T, w *world) {
		k := w.inKubernetes()
		w.withServices().awayUntil = time.Now().Add(10 * time.Second)
		w.want(t, "int-1", decision())
		_, end := w.run(t)
		time.Sleep(100 * time.Millisecond)
		end()
		time.Sleep(20 * time.Second)
		if w.respond(t); k.scales != 0 || w.last(t).state != "sealed" {
			t.Errorf("%d scales, told %q", k.scales, w.states(t))
		}
	})
}

func TestADrillScalesOnlyAsADryRun(t *testing.T) {
	t.Parallel()
	for _, refuses := range []*Receipt{nil, {Delivery: Refused, Reason: "kubernetes-forbidden"}} {
		in(t, []*agent{nil, nil}, func(t *testing.T, w *world) {
			k := w.inKubernetes()
			k.refuses = refuses
			w.withServices().says["vault-2"] = Report{Level: alert.ReportUnready, Text: "it is a standby without a service"}
			w.order(t, byAlice(escalation.Drill))
			w.respond(t)
			got := StandingOf(w.lastPlan(t, escalation.Drill))
			if works := refuses == nil; k.scales != 0 || (k.dry == 1) != works || (got.State == PlanClosed) != works ||
				(got.Nodes[1].Witness == ByKubernetes) != works || strings.Contains(got.Nodes[0].Detail, "kubernetes-forbidden") == works {
				t.Errorf("%d scales, %d dry runs: %+v", k.scales, k.dry, got)
			}
		})
	}
}

func TestAnApprovalIsBoundToTheWays(t *testing.T) {
	t.Parallel()
	hashes := map[string]bool{}
	for _, node := range []TargetNode{{Name: "vault-0"}, {Name: "vault-0", Direct: true}, {Name: "vault-0", StatefulSet: "vault/vault"}} {
		hashes[Propose(Target{Name: "prod", Nodes: []TargetNode{node}}, escalation.Seal, Trigger{}).Hash()] = true
	}
	if len(hashes) != 3 {
		t.Error("people who approve a seal would approve a scale that they were not shown")
	}
}
