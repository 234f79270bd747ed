package daemon

import (
	"context"
	"time"

	"custom-vault/internal/daemon/console"
	"custom-vault/internal/daemon/service"
	"custom-vault/internal/domain/access"
)

// newConsole makes the console of the instance's service; nil where none is configured.
func (inst *instance) newConsole() (*console.Console, error) {
	failing := func() error { return nil }
	if inst.term != nil {
		failing = inst.term.Failing
	}
	c, err := console.New(console.Deps{
		Config: inst.cfg, Service: inst.service, Store: inst.store, Memory: &inst.consoleMemory, Report: inst.report, Failing: failing,
		Ping: inst.pingDatabase,
	})
	if err != nil {
		return nil, &ConfigError{err}
	}
	return c, nil
}

// roster is who has which rights now.
func (inst *instance) roster(ctx context.Context) (*access.Roster, error) {
	accounts, _ := inst.cfg.ConsoleGrants() // a Unix user that is unknown takes no right away
	removals, err := inst.store.Removals(ctx)
	return &access.Roster{Users: inst.people, Accounts: accounts, Issuer: inst.cfg.Console.OIDC.Issuer, Removals: removals}, err
}

func (inst *instance) runConsole(ctx context.Context) {
	inst.console.Run(ctx, func(err error) { inst.monitor.setEndpointError("console", err) })
}

// wordLasts is how long a node's last word is shown as its state. Nodes are asked every two seconds.
const wordLasts = 15 * time.Second

// vitals is what the daemon has last heard of each cluster. It asks nobody.
func (inst *instance) vitals() []service.Vitals {
	all := []service.Vitals{}
	for _, cluster := range inst.cfg.Clusters {
		v, words := service.Vitals{Name: cluster.Name, Sealed: inst.seals.Status(cluster.Name).Sealed}, inst.seals.Words(cluster.Name)
		for _, node := range cluster.Nodes {
			state := "unsealed"
			if word := words[node.Name]; time.Since(word.Asked) > wordLasts {
				state = "silent"
			} else if word.Sealed {
				state = "sealed"
			}
			v.Nodes = append(v.Nodes, service.NodeVitals{Name: node.Name, State: state})
		}
		v.Canary = inst.canaryState(cluster.Name, v.Sealed)
		all = append(all, v)
	}
	return all
}

func (inst *instance) canaryState(cluster string, sealed bool) string {
	c := inst.canaries[cluster]
	if c == nil {
		return "off"
	}
	switch trip := c.Trip(); {
	case sealed: // it answers no request
		return "untested"
	case !trip.Request.Lost.IsZero() || !trip.Event.Lost.IsZero():
		return "dead"
	case trip.Request.Back() && trip.Event.Back():
		return "alive"
	}
	return "untested"
}
