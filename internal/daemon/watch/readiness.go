package watch

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/domain/wazuh"
	"custom-vault/internal/platform/wait"
	"custom-vault/internal/respond/activeresponse"
	"custom-vault/internal/wazuh/manager"
	"custom-vault/internal/wazuhapi"
)

// How soon is looked again after something was wrong. A refused login counts against this machine's address, which the
// API blocks after 50 within five minutes.
const (
	unreadyFor = time.Minute
	apiAwayFor = 10 * time.Second // it may only be starting
)

// Readiness is whether the agents of Vault's nodes could be told to seal. The zero value: nobody has checked yet.
type Readiness struct {
	NoLogin string // why the Wazuh API refuses our login
	NoAPI   string // why it does not answer
	Checked bool
	Unready []Unready
}

// Unready is a Vault node whose agent would not carry out an order to seal it.
type Unready struct {
	Cluster, Node string
	activeresponse.Unready
}

// LookoutAt also finds agents that report to another node of this manager's Wazuh cluster, if this one is to decide. With a shared
// store the caller sets the nodes that share it.
func LookoutAt(cfg config.Config, client *wazuhapi.Client) *activeresponse.Lookout {
	lookout := activeresponse.NewLookout(client, time.Now)
	host, _ := manager.Inspect(cfg.Wazuh.Home) // a manager that cannot be read counts as the only one
	if node, armed := host.Cluster.Node, cfg.Decide.ArmedNode; cfg.Store.URL == "" && node != "" && (armed == "" || armed == node) {
		lookout.Nodes = []string{node}
	}
	return lookout
}

// CheckReadiness logs in at the Wazuh API, and asks it about the agents of some clusters.
func CheckReadiness(ctx context.Context, client *wazuhapi.Client, lookout *activeresponse.Lookout, clusters []config.Cluster) Readiness {
	var found Readiness
	err := client.TryLogin(ctx)
	if err == nil {
		found, err = CheckAgents(ctx, lookout, clusters)
	}
	if err != nil {
		return APIFailed(err, err.Error())
	}
	return found
}

// APIFailed is the readiness after an error of the Wazuh API.
func APIFailed(err error, text string) Readiness {
	if refused := new(wazuhapi.Error); errors.As(err, &refused) && refused.RefusesLogin() {
		return Readiness{NoLogin: text}
	}
	return Readiness{NoAPI: text}
}

// CheckAgents finds the Vault nodes whose agents would not carry out an order.
func CheckAgents(ctx context.Context, lookout *activeresponse.Lookout, clusters []config.Cluster) (Readiness, error) {
	nodes := make(map[wazuh.AgentID][]Unready)
	var agents []wazuh.AgentID
	for _, cluster := range clusters {
		for _, node := range cluster.Nodes {
			if node.Agent != "" && nodes[node.Agent] == nil {
				agents = append(agents, node.Agent)
			}
			nodes[node.Agent] = append(nodes[node.Agent], Unready{Cluster: cluster.Name, Node: node.Name})
		}
	}
	found := Readiness{Checked: true}
	if len(agents) == 0 {
		return found, nil
	}
	unready, err := lookout.Check(ctx, agents)
	if err != nil {
		return Readiness{}, err
	}
	for _, agent := range unready {
		for _, node := range nodes[agent.Agent] {
			node.Unready = agent
			found.Unready = append(found.Unready, node)
		}
	}
	return found, nil
}

// Report adds what keeps an order from an agent. The caller leaves it out where nothing may seal.
func (s Readiness) Report(r *catalog.Report) {
	if !s.Checked {
		r.Checking(catalog.Any, slices.Collect(maps.Values(obstacles))...)
	}
	switch {
	case !s.Checked && s.NoLogin == "" && s.NoAPI == "":
		r.Awaited = true
		r.Checking(catalog.Any, catalog.APILoginRefused, catalog.APIUnreachable)
	case armedElsewhere(r):
	case s.NoLogin != "":
		r.Add(catalog.APILoginRefused, "", "the Wazuh API rejects the daemon's login, so no seal command can be sent: %s", s.NoLogin)
	case s.NoAPI != "":
		r.Add(catalog.APIUnreachable, "", "the Wazuh API does not answer correctly, so no seal command can be sent: %s", s.NoAPI)
	default:
		for _, n := range s.Unready {
			r.Add(obstacles[n.Obstacle], n.Cluster+"/"+n.Node, "node %s of cluster %s: its agent %s %s", n.Node, n.Cluster, n.Agent, n.Why)
		}
	}
}

var obstacles = map[activeresponse.Obstacle]catalog.Code{
	activeresponse.NotPermitted: catalog.APINotPermitted, activeresponse.Away: catalog.AgentAway, activeresponse.TooOld: catalog.AgentTooOld,
	activeresponse.Disabled: catalog.AgentDisabled, activeresponse.Unseen: catalog.AgentUnseen, activeresponse.Elsewhere: catalog.AgentElsewhere,
}

// again is how long the next look can wait. Several managers do not look at the same time for long.
func (s Readiness) again(every time.Duration) time.Duration {
	switch {
	case s.NoAPI != "":
		return apiAwayFor
	case s.NoLogin != "", len(s.Unready) > 0:
		return min(every, unreadyFor)
	}
	return every*9/10 + rand.N(every/5)
}

// Agents checks the readiness again and again. Otherwise nobody would learn that a password was changed, or an agent
// stopped, before Vault has to be sealed.
type Agents struct {
	Config config.Config
	API    *wazuhapi.Client // nil: none is configured
	Nodes  func() []string  // of the Wazuh cluster, that share the store; nil: none does

	last atomic.Pointer[Readiness]
}

func (a *Agents) needed() bool { return a.API != nil && a.Config.Decide.MaySeal() }

// Run checks until ctx ends.
func (a *Agents) Run(ctx context.Context) {
	if !a.needed() {
		return
	}
	for lookout := LookoutAt(a.Config, a.API); ; {
		if a.Nodes != nil {
			lookout.Nodes = a.Nodes()
		}
		found := CheckReadiness(ctx, a.API, lookout, a.Config.Clusters)
		if ctx.Err() != nil {
			return
		}
		a.last.Store(&found)
		wait.For(ctx, found.again(a.Config.Wazuh.API.CheckEvery))
	}
}

// Report adds what the last check found.
func (a *Agents) Report(r *catalog.Report) {
	if a.needed() {
		cmp.Or(a.last.Load(), &Readiness{}).Report(r)
	}
}
