package wazuhapi

import (
	"context"
	"fmt"
	"net/http"
	"time"

	"custom-vault/internal/domain/wazuh"
	"custom-vault/internal/platform/versions"
)

// AgentStatus is what the manager's database says of an agent. "active" may be up to agents_disconnection_time (15 min)
// old.
type AgentStatus string

// The statuses that the API has. An agent that it does not list has none.
const (
	StatusActive         AgentStatus = "active"
	StatusPending        AgentStatus = "pending"
	StatusNeverConnected AgentStatus = "never_connected"
	StatusDisconnected   AgentStatus = "disconnected"
)

// Agent is what the manager knows of one agent.
type Agent struct {
	ID     wazuh.AgentID
	Status AgentStatus
	// Name, Version ("Wazuh v4.14.4") and Node are bounded and printable; empty when the API does not say.
	Name, Version, Node string
	// Groups are those that the agent is in.
	Groups []string
	// LastKeepAlive is the zero time when there was none.
	LastKeepAlive time.Time
	// Problem is why the agent is unlisted (ReasonAgentUnknown, ReasonNotPermitted, ReasonNotListed, …), empty when it
	// is listed.
	Problem Reason
}

// Agents asks what the manager knows of these agents: one entry each, in their order, also for those that it does not
// know. The API user needs agent:read on them.
func (c *Client) Agents(ctx context.Context, agents []wazuh.AgentID) ([]Agent, error) {
	asked, err := listOf(agents)
	if err != nil {
		return nil, err
	}
	ctx, done, err := c.begin(ctx)
	if err != nil {
		return nil, err
	}
	defer done()
	req := request{method: http.MethodGet, path: "/agents", repeatable: true,
		query: "agents_list=" + asked + "&select=id,name,status,version,node_name,group,lastKeepAlive"}
	got, failed := c.do(ctx, req)
	if failed != nil {
		return nil, failed
	}
	type item struct {
		ID            wazuh.AgentID `json:"id"`
		Name          string        `json:"name"`
		Status        AgentStatus   `json:"status"`
		Version       string        `json:"version"`
		Node          string        `json:"node_name"`
		Groups        []string      `json:"group"`
		LastKeepAlive string        `json:"lastKeepAlive"`
	}
	affected, refused, err := readItems[item](got.body)
	if err != nil {
		return nil, badAnswer(got.address, req, err.Error())
	}
	listed := make(map[wazuh.AgentID]item, len(affected))
	for _, a := range affected {
		listed[a.ID] = a
	}
	list := make([]Agent, 0, len(agents))
	for _, id := range agents {
		a, ok := listed[id]
		if !ok {
			list = append(list, Agent{ID: id, Problem: unlisted(id, refused)})
			continue
		}
		agent := Agent{ID: id, Status: a.Status, Name: printable(a.Name), Version: printable(a.Version), Node: printable(a.Node), Groups: a.Groups}
		switch a.Status {
		case StatusActive, StatusPending, StatusNeverConnected, StatusDisconnected:
		default:
			return nil, badAnswer(got.address, req, "an agent has a status that the API does not document")
		}
		if t, err := time.Parse(time.RFC3339, a.LastKeepAlive); err == nil {
			agent.LastKeepAlive = t
		}
		list = append(list, agent)
	}
	return list, nil
}

// OlderThan reports whether the agent surely runs an older release.
func (a Agent) OlderThan(version string) bool {
	return versions.Known(a.Version) && versions.Before(a.Version, version)
}

// Machine is where an agent runs.
type Machine struct {
	ID   wazuh.AgentID `json:"id"`
	Name string        `json:"name"`
	IP   string        `json:"ip"` // from which the agent talks to its manager
}

const (
	machinesAtOnce = 500 // the API's own advice for one answer
	maxMachines    = 50_000
)

// Machines lists where active agents run. The API user needs agent:read on them.
func (c *Client) Machines(ctx context.Context) (all []Machine, err error) {
	for len(all) < maxMachines {
		page, err := c.machinesFrom(ctx, len(all))
		if err != nil {
			return nil, err
		}
		if all = append(all, page...); len(page) < machinesAtOnce {
			break
		}
	}
	return all, nil
}

func (c *Client) machinesFrom(ctx context.Context, offset int) ([]Machine, error) {
	ctx, done, err := c.begin(ctx)
	if err != nil {
		return nil, err
	}
	defer done()
	req := request{method: http.MethodGet, path: "/agents", repeatable: true,
		query: fmt.Sprintf("select=id,name,ip&status=active&limit=%d&offset=%d", machinesAtOnce, offset)}
	got, failed := c.do(ctx, req)
	if failed != nil {
		return nil, failed
	}
	page, _, err := readItems[Machine](got.body)
	if err != nil {
		return nil, badAnswer(got.address, req, err.Error())
	}
	for i := range page {
		page[i].Name, page[i].IP = printable(page[i].Name), printable(page[i].IP)
	}
	return page, nil
}

func unlisted(id wazuh.AgentID, refused map[string]failedItem) Reason {
	f, ok := refused[string(id)]
	if !ok {
		return ReasonNotListed
	}
	v, _ := codeVerdict(f.Error.Code)
	return v.reason
}

// Clock logs in and returns the API's time, to the second; the zero time if it does not say. Any user may. It avoids
// GET /, whose first call after a start parses the API's whole specification and takes up to 12 s.
func (c *Client) Clock(ctx context.Context) (time.Time, error) {
	ctx, done, err := c.begin(ctx)
	if err != nil {
		return time.Time{}, err
	}
	defer done()
	got, failed := c.do(ctx, request{method: http.MethodGet, path: "/security/users/me/policies", repeatable: true})
	if failed != nil {
		return time.Time{}, failed
	}
	return got.date, nil
}
