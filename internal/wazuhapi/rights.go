package wazuhapi

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"slices"
	"strings"

	"custom-vault/internal/domain/wazuh"
)

// Command is the right to run active responses on an agent.
const Command = "active-response:command"

// Rights are what the API user may do, as the API has worked it out of the policies of all roles.
type Rights struct {
	// otherwise is the answer about what no policy names.
	otherwise bool
	grants    map[string][]grant
}

// grant allows an action on a resource, such as agent:id:001, agent:group:vault or agent:id:*, or denies it.
type grant struct {
	resource string
	allowed  bool
}

// Rights asks what the API user may do. Any user may ask that.
func (c *Client) Rights(ctx context.Context) (Rights, error) {
	ctx, done, err := c.begin(ctx)
	if err != nil {
		return Rights{}, err
	}
	defer done()
	req := request{method: http.MethodGet, path: "/security/users/me/policies", repeatable: true}
	got, failed := c.do(ctx, req)
	if failed != nil {
		return Rights{}, failed
	}
	rights, err := readRights(got.body)
	if err != nil {
		return Rights{}, badAnswer(got.address, req, err.Error())
	}
	return rights, nil
}

var errNotRights = errors.New("the answer does not list the user's rights as the API documents")

func readRights(body []byte) (Rights, error) {
	var a struct {
		Data map[string]json.RawMessage `json:"data"`
	}
	if json.Unmarshal(body, &a) != nil || a.Data == nil {
		return Rights{}, errNotRights
	}
	var mode string
	if json.Unmarshal(a.Data["rbac_mode"], &mode) != nil || mode != "white" && mode != "black" {
		return Rights{}, errNotRights
	}
	delete(a.Data, "rbac_mode")
	rights := Rights{otherwise: mode == "black", grants: make(map[string][]grant)}
	for action, resources := range a.Data {
		grants, err := readGrants(resources)
		if err != nil {
			return Rights{}, err
		}
		rights.grants[action] = grants
	}
	return rights, nil
}

// readGrants keeps the order of an object's members: of several that name an agent the last one counts.
func readGrants(resources json.RawMessage) (grants []grant, err error) {
	d := json.NewDecoder(bytes.NewReader(resources))
	if begin, err := d.Token(); err != nil || begin != json.Delim('{') {
		return nil, errNotRights
	}
	for d.More() {
		var effect string
		resource, err := d.Token()
		if err != nil || d.Decode(&effect) != nil {
			return nil, errNotRights
		}
		name, _ := resource.(string)
		grants = append(grants, grant{name, effect == "allow"})
	}
	return grants, nil
}

// Allow reports whether the user may do an action on an agent. Where the agent's groups are not known (nil), what is
// allowed for any group may be allowed for it.
func (r Rights) Allow(action string, agent wazuh.AgentID, groups []string) bool {
	allowed := r.otherwise
	for _, g := range r.grants[action] {
		if g.names(agent, groups) {
			allowed = g.allowed
		}
	}
	return allowed
}

func (g grant) names(agent wazuh.AgentID, groups []string) bool {
	if id, ok := strings.CutPrefix(g.resource, "agent:id:"); ok {
		return id == "*" || id == string(agent)
	}
	group, ok := strings.CutPrefix(g.resource, "agent:group:")
	if !ok {
		return false
	}
	if groups == nil {
		return g.allowed
	}
	return group == "*" || slices.Contains(groups, group)
}

// ResponsesDisabled asks an agent itself whether it runs active responses. The manager waits for the agent's answer,
// and does nothing else meanwhile: ask only agents that are connected. The API user needs agent:read on it.
func (c *Client) ResponsesDisabled(ctx context.Context, agent wazuh.AgentID) (bool, error) {
	if err := checkAgent(agent); err != nil {
		return false, err
	}
	ctx, done, err := c.begin(ctx)
	if err != nil {
		return false, err
	}
	defer done()
	req := request{method: http.MethodGet, path: "/agents/" + string(agent) + "/config/com/active-response"}
	got, failed := c.do(ctx, req)
	if failed != nil {
		return false, failed
	}
	var a struct {
		Data struct {
			Responses struct {
				Disabled string `json:"disabled"`
			} `json:"active-response"`
		} `json:"data"`
	}
	if json.Unmarshal(got.body, &a) != nil || a.Data.Responses.Disabled == "" {
		return false, badAnswer(got.address, req, "the answer does not say whether active responses are disabled")
	}
	return a.Data.Responses.Disabled == "yes", nil
}
