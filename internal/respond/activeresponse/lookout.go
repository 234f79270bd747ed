package activeresponse

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/domain/wazuh"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/wazuhapi"
)

// Manager is what the Wazuh server API knows of agents and of the user who commands them.
type Manager interface {
	Rights(ctx context.Context) (wazuhapi.Rights, error)
	Agents(ctx context.Context, agents []wazuh.AgentID) ([]wazuhapi.Agent, error)
	ResponsesDisabled(ctx context.Context, agent wazuh.AgentID) (bool, error)
}

// Obstacle is why an agent would not get an order, or would not obey it.
type Obstacle string

// The obstacles.
const (
	NotPermitted Obstacle = "not-permitted" // the API user may not command it
	Away         Obstacle = "away"          // it is not connected, not known, or does not answer
	TooOld       Obstacle = "too-old"       // its release hands programs other messages than vault-seal reads
	Disabled     Obstacle = "disabled"      // its configuration disables active responses
	Unseen       Obstacle = "unseen"        // the API user may not ask about it, so all else is not known
	Elsewhere    Obstacle = "elsewhere"     // it would obey, but its lines go to another node of the Wazuh cluster, so no rule sees them
)

// Unready is an agent that would not carry out an order now.
type Unready struct {
	Agent    wazuh.AgentID
	Obstacle Obstacle
	Why      string // in words that follow "agent 001"
}

const (
	// silentAfter is much longer than agents take between two keepalives (10 s by default). The manager itself calls an
	// agent disconnected after 15 minutes.
	silentAfter = 3 * time.Minute
	// hungFor is how long an agent is not asked again that let the manager wait: the API answers nobody else meanwhile,
	// for up to 109 s.
	hungFor = time.Hour
	maxNode = 80 // bytes of a name that are shown
)

// Lookout finds out which agents would not carry out an order, before one is needed. It is for one goroutine.
type Lookout struct {
	// Nodes are those of the Wazuh cluster whose alerts this daemon gets; empty: it does not matter where agents report.
	Nodes []string

	manager Manager
	now     func() time.Time
	hung    map[wazuh.AgentID]time.Time // when an agent let the manager wait
}

// NewLookout returns a lookout that has not looked yet.
func NewLookout(manager Manager, now func() time.Time) *Lookout {
	return &Lookout{manager: manager, now: now, hung: make(map[wazuh.AgentID]time.Time)}
}

// Check asks the manager about agents, and those agents themselves that are connected. An error says that the manager
// did not tell.
func (l *Lookout) Check(ctx context.Context, agents []wazuh.AgentID) (unready []Unready, err error) {
	rights, err := l.manager.Rights(ctx)
	if err != nil {
		return nil, err
	}
	for some := range slices.Chunk(agents, wazuhapi.MaxAgents) {
		listed, err := l.manager.Agents(ctx, some)
		if notPermitted(err) {
			listed, err = unseen(some), nil
		}
		if err != nil {
			return nil, err
		}
		for _, agent := range listed {
			if obstacle, why := l.judge(ctx, agent, rights); obstacle != "" {
				unready = append(unready, Unready{agent.ID, obstacle, why})
			}
		}
	}
	return unready, ctx.Err()
}

func notPermitted(err error) bool {
	var failed *wazuhapi.Error
	return errors.As(err, &failed) && failed.Reason == wazuhapi.ReasonNotPermitted
}

func unseen(agents []wazuh.AgentID) []wazuhapi.Agent {
	listed := make([]wazuhapi.Agent, len(agents))
	for i, id := range agents {
		listed[i] = wazuhapi.Agent{ID: id, Problem: wazuhapi.ReasonNotPermitted}
	}
	return listed
}

func (l *Lookout) judge(ctx context.Context, agent wazuhapi.Agent, rights wazuhapi.Rights) (obstacle Obstacle, why string) {
	groups := agent.Groups
	if agent.Problem == "" && groups == nil {
		groups = []string{}
	}
	heard, silent := "", time.Duration(0)
	if !agent.LastKeepAlive.IsZero() {
		silent = l.now().Sub(agent.LastKeepAlive)
		heard = fmt.Sprintf(", and was last heard of %s ago", display.Age(silent))
	}
	switch {
	case !rights.Allow(wazuhapi.Command, agent.ID, groups):
		return NotPermitted, "may not be commanded by the API user"
	case agent.Problem == wazuhapi.ReasonNotPermitted:
		return Unseen, "may not be looked at by the API user"
	case agent.Problem != "":
		return Away, "is not known to the manager"
	case agent.Status == wazuhapi.StatusNeverConnected:
		return Away, "has never connected to the manager"
	case agent.Status != wazuhapi.StatusActive:
		return Away, fmt.Sprintf("is %s%s", agent.Status, heard)
	case silent > silentAfter:
		return Away, "does not report any more" + heard
	case agent.OlderThan("4.2"):
		return TooOld, "runs " + agent.Version
	}
	if obstacle, why = l.ask(ctx, agent.ID); obstacle == "" && len(l.Nodes) > 0 && agent.Node != "" && !slices.Contains(l.Nodes, agent.Node) {
		return Elsewhere, fmt.Sprintf("reports to manager %s, and this daemon gets the alerts of %s", display.Word(agent.Node, maxNode),
			display.Line(strings.Join(l.Nodes, ", "), 10*maxNode))
	}
	return obstacle, why
}

// ask asks the agent itself, through the manager.
func (l *Lookout) ask(ctx context.Context, agent wazuh.AgentID) (obstacle Obstacle, why string) {
	const noAnswer = "is connected, and does not answer the manager"
	if hung, ok := l.hung[agent]; ok && l.now().Sub(hung) < hungFor {
		return Away, noAnswer
	}
	delete(l.hung, agent)
	disabled, err := l.manager.ResponsesDisabled(ctx, agent)
	var failed *wazuhapi.Error
	switch {
	case disabled:
		return Disabled, "has active responses disabled"
	case !errors.As(err, &failed):
		return "", ""
	case failed.Reason == wazuhapi.ReasonTimeout:
		l.hung[agent] = l.now()
		return Away, noAnswer
	case failed.Reason == wazuhapi.ReasonAgentNoAnswer:
		return Away, noAnswer
	}
	return "", "" // the manager's trouble, which is noticed at the next login
}
