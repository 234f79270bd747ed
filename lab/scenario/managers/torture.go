package managers

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"custom-vault/lab/scenario/story"
	"custom-vault/lab/testbed/pause"
	"custom-vault/lab/testbed/scratch"
	"custom-vault/lab/vault"
)

// Options of a torture.
type Options struct {
	Seed            uint64
	Time            time.Duration
	Rules           string // article, or default: the default rules with a learned baseline
	Break           string // lease, fence or dedupe; empty: the product as it is
	Repository, Dir string
	Out             io.Writer
}

// Result is what the receivers have seen: Vault, vault-seal, and the three analysisd.
type Result struct {
	Lost        int // alerts without an event, and thefts within the budget without a response
	Twice       int // alerts with two different events or two revocations, and seals beyond one for a theft
	StaleOrders int // that sealed Vault after their manager was replaced, and a person had halted
	OverBudget  int
	Accusations []string
	Hits        []string // innocents that were stopped
}

// Failed reports whether anything is wrong.
func (r Result) Failed() bool {
	return r.Lost+r.Twice+r.StaleOrders+r.OverBudget+len(r.Accusations)+len(r.Hits) > 0
}

func (r Result) String() string {
	return fmt.Sprintf("lost %d, responses twice %d, stale orders obeyed %d, over budget %d", r.Lost, r.Twice, r.StaleOrders, r.OverBudget)
}

// Times of the torture.
const (
	skew = 5 * time.Second
	// roundTime is about how long a theft with its fault takes. The budget is for fewer thefts than fit into a run.
	roundTime = 45 * time.Second
	// sealTime is how long a seal may take once all is well again, and openTime how long none must come.
	sealTime = 45 * time.Second
	openTime = 25 * time.Second
)

type torture struct {
	*group
	Result
	options Options
	random  *rand.Rand
	thief   vault.Account
	trap    trap
	budget  int
	seals   int            // that Vault has shown
	done    map[string]int // faults, by name
}

// Torture lets one theft after the other happen, each with a fault, while ordinary work goes on.
func Torture(ctx context.Context, o Options) (_ Result, err error) {
	t := &torture{options: o, random: rand.New(rand.NewPCG(o.Seed, 0)), budget: max(2, int(o.Time/roundTime)), done: make(map[string]int)}
	set := setting{repository: o.Repository, dir: o.Dir, sealsPerDay: t.budget, skew: skew, onOrder: t.trap.pass}
	switch o.Rules {
	case "article":
	case "default":
		set.responderTokenFile = filepath.Join(o.Dir, "responder-token")
	default:
		return Result{}, fmt.Errorf("RULES is %q, and can be article or default", o.Rules)
	}
	if err := breakProduct(ctx, o, &set); err != nil {
		return Result{}, err
	}
	if t.group, err = startGroup(ctx, set); err != nil {
		return Result{}, fmt.Errorf("set-up: %w", err)
	}
	defer func() { err = errors.Join(err, t.stop()) }()
	if set.responderTokenFile != "" {
		return t.tortureFleet(ctx, set.responderTokenFile)
	}
	worker, err := t.Vault.Root().AddPerson(ctx, "alice", story.UserPolicy)
	if err == nil {
		t.thief, err = t.Vault.Root().AddPerson(ctx, "mallory", story.UserPolicy)
	}
	if err = errors.Join(err, t.startDaemons(ctx)); err != nil {
		return Result{}, err
	}
	working, stopWork := context.WithCancel(ctx)
	var work sync.WaitGroup
	work.Go(func() {
		for pause.For(working, 500*time.Millisecond) {
			_, _, _ = t.Story.Visit(working, worker, 2) // Vault may be sealed
		}
	})
	err = t.play(ctx)
	stopWork()
	if work.Wait(); err != nil {
		return Result{}, err
	}
	t.awaitEvents(ctx)
	return t.judge(ctx)
}

// play goes through the faults in a drawn order, again and again, until the time is over and two thefts have met an empty budget.
func (t *torture) play(ctx context.Context) error {
	var faults []fault
	for began, beyond := time.Now(), 0; time.Since(began) < t.options.Time || beyond < 2 && !t.Failed(); {
		if len(faults) == 0 {
			faults = t.faults()
			t.random.Shuffle(len(faults)-1, func(i, j int) { faults[i+1], faults[j+1] = faults[j+1], faults[i+1] })
		}
		f := faults[0]
		if faults = faults[1:]; t.seals >= t.budget {
			if beyond++; f.needsOrder {
				continue
			}
		}
		outcome, err := t.round(ctx, f)
		if err != nil {
			return fmt.Errorf("%s: %w", f.name, err)
		}
		t.done[f.name]++
		fmt.Fprintf(t.options.Out, "%4.0f s  %-46s %s\n", time.Since(began).Seconds(), f.name, outcome)
	}
	return ctx.Err()
}

// round is one theft with a fault. Afterwards all runs, and Vault is open.
func (t *torture) round(ctx context.Context, f fault) (outcome string, err error) {
	t.inTurn(t.nodes...)
	if t.random.IntN(3) == 0 {
		t.inTurn(t.nodes[t.random.IntN(len(t.nodes))])
	}
	pause.For(ctx, skew+3*time.Second) // no record of this theft is dated before the last seal
	leader, err := t.awaitLeader(ctx)
	if err != nil {
		return "", err
	}
	if t.isSealed(ctx) {
		t.Twice++
		return "SEALED WITHOUT A THEFT", t.reopen(ctx, -1)
	}
	client, _, err := t.Story.Visit(ctx, t.thief, story.Reads/2)
	if err != nil {
		return "", err
	}
	plans, allowed := len(t.record.plans()), t.seals < t.budget
	halted, err := f.do(ctx, leader, func() {
		for range story.Reads - story.Reads/2 {
			_, _, _ = client.ReadSecret(ctx, story.Mount, story.Secret) // a product that counts twice has sealed Vault already
		}
	})
	if err != nil {
		return "", err
	}
	patient := sealTime
	if halted || !allowed {
		patient = openTime
	}
	switch sealed := within(ctx, patient, func() bool { return t.isSealed(ctx) }); {
	case sealed && !allowed:
		t.OverBudget++
		return "SEALED OVER BUDGET", t.reopen(ctx, plans)
	case sealed:
		return "sealed", t.reopen(ctx, plans)
	case halted:
		return "halted, not sealed", nil
	case !allowed:
		return "no budget, not sealed", nil
	}
	t.Lost++
	return "NOT SEALED", nil
}

func (t *torture) awaitLeader(ctx context.Context) (leader *node, err error) {
	found := within(ctx, patience, func() bool {
		leader = t.leader(ctx, t.nodes[t.random.IntN(len(t.nodes))])
		return leader != nil
	})
	if !found {
		return nil, errors.New("no manager leads")
	}
	return leader, nil
}

// reopen unseals as key holders do: once Wazuh has shown that the response has ended.
func (t *torture) reopen(ctx context.Context, plansBefore int) error {
	t.seals++
	within(ctx, sealTime, func() bool { return len(t.record.plans()) > plansBefore })
	pause.For(ctx, 2*time.Second) // vault-seal seals again what it does not find sealed
	opening, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	if err := t.Vault.Unseal(opening); err != nil {
		return err
	}
	return t.Vault.WaitActive(opening)
}

// awaitEvents returns when each alert has its event, or the patience is over.
func (t *torture) awaitEvents(ctx context.Context) {
	pause.For(ctx, 3*time.Second)
	within(ctx, patience, func() bool { _, unanswered, _ := t.record.count(); return unanswered == 0 })
}

func (t *torture) judge(ctx context.Context) (Result, error) {
	all, unanswered, twice := t.record.count()
	orders := obeyed(t.reportsFile())
	t.Lost, t.Twice = t.Lost+unanswered, t.Twice+twice+max(0, len(orders)-t.seals)
	t.Twice += t.record.repeatedRevocations()
	t.record.mu.Lock()
	t.Accusations = slices.Clone(t.record.accusing)
	t.record.mu.Unlock()
	out := t.options.Out
	fmt.Fprintln(out)
	for _, name := range slices.Sorted(maps.Keys(t.done)) {
		fmt.Fprintf(out, "%4d × %s\n", t.done[name], name)
	}
	fmt.Fprintf(out, "\n%d alerts about reads: %d without an event, %d with two\n", all, unanswered, twice)
	fmt.Fprintf(out, "Vault was sealed %d times with a budget of %d, and vault-seal has reported %d seals\n", t.seals, t.budget, len(orders))
	for _, accusation := range t.Accusations {
		fmt.Fprintln(out, "A MANAGER WAS TAKEN FOR AN INTRUDER:", accusation)
	}
	for _, hit := range t.Hits {
		fmt.Fprintln(out, "AN INNOCENT WAS HIT:", hit)
	}
	_, err := t.enrich(ctx, t.nodes[0], "ledger", "verify")
	if err != nil && t.Failed() { // the result says more
		fmt.Fprintln(out, err)
		return t.Result, nil
	}
	return t.Result, err
}

// ownLeases has each role see a lease of its own, so that all managers lead.
const ownLeases = `
SET ROLE custom_vault;
CREATE TABLE lease (one BOOLEAN, holder TEXT, fence BIGINT, timeline TEXT, until TIMESTAMPTZ, role NAME DEFAULT session_user);
ALTER TABLE lease ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
CREATE POLICY own ON lease USING (role=session_user);`

// breakProduct takes a promise out: the lease in the database, the others in test/brokenserve.
func breakProduct(ctx context.Context, o Options, set *setting) error {
	way := map[string]string{"fence": "fence", "dedupe": "keys"}[o.Break]
	switch {
	case o.Break == "":
		return nil
	case o.Break == "lease":
		set.prepare = ownLeases
		return nil
	case way == "":
		return fmt.Errorf("BREAK is %q, and can be lease, fence or dedupe", o.Break)
	}
	program, err := filepath.Abs(filepath.Join(o.Repository, "build", "bin", "brokenserve"))
	if err != nil {
		return err
	}
	build := exec.CommandContext(ctx, "go", "build", "-trimpath", "-o", program, "./test/brokenserve")
	build.Dir, build.Env = o.Repository, append(os.Environ(), "CGO_ENABLED=0")
	if out, err := build.CombinedOutput(); err != nil {
		return fmt.Errorf("break the product: %w\n%s", err, out)
	}
	set.program = program + "-" + way
	return scratch.WriteProgram(set.program, fmt.Appendf(nil, "#!/bin/sh\nexec \"${0%%-*}\" %s \"$@\"\n", way), 0o755)
}
