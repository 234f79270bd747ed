package config

import (
	"regexp"
	"strings"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/wazuh"
)

// GroupResolver says whether an agent is in a group. Alerts do not: only the Wazuh API knows.
type GroupResolver interface {
	InGroup(agent wazuh.AgentID, group string) bool
}

var (
	agentPattern = regexp.MustCompile(`^[\w.*-]{1,128}$`)
	groupName    = regexp.MustCompile(`^[\w.-]{1,255}$`)
)

// Collects reports whether an agent is the source's, or one of them.
func (cfg *Config) Collects(s Source, agent alert.Agent) bool {
	switch {
	case s.AgentName == "" && s.AgentGroup == "":
		return s.Agent == agent.ID
	case agent.ID == "" || agent.ID == wazuh.Manager: // remote syslog arrives as the manager's own
		return false
	case s.AgentName != "":
		return matches(s.AgentName, agent.Name)
	}
	return cfg.Groups != nil && cfg.Groups.InGroup(agent.ID, s.AgentGroup)
}

func matches(pattern, text string) bool {
	return pattern == text || strings.Contains(pattern, "*") && overlap(pattern, text, false)
}

// collector names the source's agents for people.
func (s Source) collector() string {
	if s.AgentGroup != "" {
		return "group " + s.AgentGroup
	}
	return "agent " + string(s.Agent) + s.AgentName
}

// sharesAgents reports whether the configuration shows that two sources can have an agent in common.
func (s Source) sharesAgents(other Source) bool {
	return s.Agent != "" && s.Agent == other.Agent || s.AgentGroup != "" && s.AgentGroup == other.AgentGroup ||
		s.AgentName != "" && other.AgentName != "" && overlap(s.AgentName, other.AgentName, true)
}

func (s Source) checkAgent(c *checker, at string, api WazuhAPI) {
	switch {
	case s.AgentName == "" && s.AgentGroup == "" && s.Agent == "":
		c.fail(at, "wants one of agent, agent_name and agent_group")
	case s.AgentName == "" && s.AgentGroup == "":
		c.agent(at+".agent", s.Agent)
	case s.Agent != "" || s.AgentName != "" && s.AgentGroup != "":
		c.fail(at, "wants only one of agent, agent_name and agent_group")
	case s.AgentName != "" && strings.Trim(s.AgentName, "*") == "", s.AgentGroup == "default":
		c.fail(at, "%s matches every agent, so any machine could forge records and have Vault sealed", s.collector())
	case s.AgentName != "":
		c.matches(at+".agent_name", s.AgentName, agentPattern, "the name of an agent, or a pattern such as vault-*")
	case len(api.Addresses) == 0:
		c.fail(at+".agent_group", "wazuh.api.addresses is empty, and only the Wazuh API knows the groups of an agent")
	default:
		c.matches(at+".agent_group", s.AgentGroup, groupName, "the name of a group of agents")
	}
}
