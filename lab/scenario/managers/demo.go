package managers

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/tidwall/gjson"

	"custom-vault/lab/scenario/story"
)

// patience bounds each step of the demo; a busy machine takes long.
const patience = 90 * time.Second

// Demo spreads a theft over three managers, and kills the leader halfway.
func Demo(ctx context.Context, repository, dir string, out io.Writer) (err error) {
	began := time.Now()
	say := func(format string, args ...any) {
		fmt.Fprintf(out, "%5.1f s  %s\n", time.Since(began).Seconds(), fmt.Sprintf(format, args...))
	}
	g, err := startGroup(ctx, setting{repository: repository, dir: dir, bySetup: true})
	if err != nil {
		return fmt.Errorf("set-up: %w", err)
	}
	defer func() { err = errors.Join(err, g.stop()) }()
	say("a real Vault, a real PostgreSQL, and the lab's stand-ins for three Wazuh managers run")
	say("enrich setup has installed the master and both workers; each Wazuh API has its own certificate")
	if err := g.startDaemons(ctx); err != nil {
		return err
	}
	var first *node
	if !within(ctx, patience, func() bool { first = g.leader(ctx, g.nodes[2]); return first != nil }) {
		return errors.New("no manager leads")
	}
	say("each has its daemon, and %s leads", first.name)
	for _, follower := range g.others(first) {
		if !within(ctx, patience, func() bool { return g.takeover(ctx, first, follower).Get("ready").Bool() }) {
			return fmt.Errorf("%s is not ready to take over: %s", follower.name, g.takeover(ctx, first, follower))
		}
	}
	say("both followers have proved that they could take over")
	if err := g.stealAcross(ctx, first, say); err != nil {
		return err
	}
	if err := g.proveOneResponse(ctx, g.others(first)[0], say); err != nil {
		return err
	}
	status, _ := g.enrich(ctx, g.others(first)[1], "status") // it fails: Vault is sealed, and a manager is silent
	fmt.Fprintf(out, "\n$ enrich status\n%s\none incident, one response\n", status)
	return nil
}

func (g *group) stealAcross(ctx context.Context, leader *node, say func(string, ...any)) error {
	thief, err := g.Vault.Root().AddPerson(ctx, "mallory", story.UserPolicy)
	if err != nil {
		return err
	}
	g.inTurn(g.nodes...)
	const half = story.Reads / 2
	client, _, err := g.Story.Visit(ctx, thief, half)
	if err != nil {
		return err
	}
	if !within(ctx, patience, func() bool { all, unanswered, _ := g.record.count(); return all >= 2*half && unanswered == 0 }) {
		return fmt.Errorf("the first reads have no events: %s", leader.daemon.LastWords())
	}
	say("mallory reads a secret %d times; the agent's lines reach the managers in turn. %d reads would seal Vault", half, story.Reads)
	if err := leader.daemon.Kill(); err != nil {
		return err
	}
	g.inTurn(append(g.others(leader), g.others(leader)[0])...) // an odd number, so that both get requests
	say("the daemon of %s is killed", leader.name)
	for range story.Reads - half {
		if _, _, err := client.ReadSecret(ctx, story.Mount, story.Secret); err != nil {
			return err
		}
	}
	say("mallory reads it %d times more", story.Reads-half)
	return nil
}

func (g *group) proveOneResponse(ctx context.Context, asked *node, say func(string, ...any)) error {
	if !within(ctx, patience, func() bool { return g.isSealed(ctx) }) {
		return fmt.Errorf("vault stays open:\n%s\n%s", g.nodes[1].daemon.LastWords(), g.nodes[2].daemon.LastWords())
	}
	var leader *node
	if !within(ctx, patience, func() bool { leader = g.leader(ctx, asked); return leader != nil }) {
		return errors.New("vault is sealed, and no manager leads")
	}
	if leader.api != nil && leader.orders.Load() == 0 { // in other groups all managers use the master's
		return fmt.Errorf("vault is sealed, but not through the Wazuh API of %s", leader.name)
	}
	say("%s has taken over and sent the command through its own Wazuh API; Vault says that it is sealed", leader.name)
	if !within(ctx, patience, func() bool { return len(g.record.plans()) > 0 && len(obeyed(g.reportsFile())) > 0 }) {
		return errors.New("no event and no report tells how the response has ended")
	}
	listed, err := g.enrich(ctx, asked, "incident", "list", "--json")
	if err != nil {
		return err
	}
	incidents := gjson.Get(listed, `incidents.#(name%"*mallory*")#`).Array()
	g.record.mu.Lock()
	defer g.record.mu.Unlock()
	seen := g.record.perNode
	say("the managers have seen %d, %d and %d of the reads, and Wazuh's own rule has fired %d times",
		seen[names[0]], seen[names[1]], seen[names[2]], g.record.frequency)
	if orders := obeyed(g.reportsFile()); g.record.frequency > 0 || len(incidents) != 1 || len(g.record.ended) != 1 || len(orders) != 1 {
		return fmt.Errorf("%d incidents, the responses %v, and the seals %v", len(incidents), g.record.ended, orders)
	}
	if len(g.record.accusing) > 0 {
		return fmt.Errorf("the managers accuse each other: %q", g.record.accusing)
	}
	return nil
}
