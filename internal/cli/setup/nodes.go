package setup

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/wazuh"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/exit"
	"custom-vault/internal/vault/vaultclient"
	"custom-vault/internal/wazuh/manager"
)

// named are the nodes of answers in the form [AGENT=]ADDRESS. Agent is what the person wrote: an id, a name or nothing.
func named(answers []string) []config.Node {
	var nodes []config.Node
	for _, text := range answers {
		agent, address, found := strings.Cut(text, "=")
		if !found {
			agent, address = "", text
		}
		nodes = append(nodes, config.Node{Agent: wazuh.AgentID(agent), Address: strings.TrimSuffix(address, "/")})
	}
	return nodes
}

func at(address string) func(config.Node) bool {
	return func(node config.Node) bool { return strings.EqualFold(node.Address, address) }
}

func hostOf(text string) string {
	address, err := url.Parse(text)
	if err != nil {
		return ""
	}
	return address.Hostname()
}

// nodes finds all nodes of a new cluster, and the agent on each. Whoever agrees to the plan confirms what it prints.
func (s *Setup) nodes(ctx context.Context, cluster config.Cluster, agents []manager.Agent) ([]config.Node, error) {
	ca, err := s.authority(cluster)
	if err != nil {
		return nil, err
	}
	nodes, err := complete(cluster.Nodes, s.members(ctx))
	if err != nil {
		return nil, err
	}
	for i, node := range nodes {
		state, err := s.stateOf(ctx, node, ca)
		if err != nil {
			return nil, err
		}
		agent, err := s.agentOn(ctx, node, agents)
		if err != nil {
			return nil, err
		}
		if other := slices.IndexFunc(nodes[:i], func(n config.Node) bool { return n.Agent == agent.ID }); other >= 0 {
			return nil, fmt.Errorf("agent %s would run on both %s and %s: name the agent of each node, such as --node 001=%[3]s", agent.ID, nodes[other].Address, node.Address)
		}
		nodes[i].Name, nodes[i].Agent = agent.Name, agent.ID
		s.say("Agent %s (%s) runs on the node %s: %s.", agent.ID, agent.Name, node.Address, display.Line(state, lastWords))
	}
	return nodes, nil
}

// members are the nodes that Vault lists, with their host names. It lists a standby only once it has heard from it.
func (s *Setup) members(ctx context.Context) []config.Node {
	if s.vault == nil {
		s.say("Without a token Vault does not list its nodes: name each with a --node of its own.")
		return nil
	}
	if leader, err := s.vault.Leader(ctx); err == nil && !leader.HAEnabled {
		return nil
	}
	answer, err := s.vault.Read(ctx, "sys/ha-status")
	if err != nil {
		s.say("WARNING: Vault does not list its nodes, so name each with a --node of its own: %v", err)
		return nil
	}
	var nodes []config.Node
	list, _ := answer.Data["nodes"].([]any)
	for _, item := range list {
		fields, _ := item.(map[string]any)
		name, _ := fields["hostname"].(string)
		address, _ := fields["api_address"].(string)
		nodes = append(nodes, config.Node{Name: name, Address: strings.TrimSuffix(address, "/")})
	}
	return nodes
}

// complete takes Vault's own list if a person has named fewer nodes: a node that is left out would never be sealed. An
// address that Vault does not list is then a load balancer's, or another name of a node.
func complete(given, members []config.Node) ([]config.Node, error) {
	if len(given) >= len(members) {
		return given, nil
	}
	for i, member := range members {
		if slices.ContainsFunc(members[:i], at(member.Address)) {
			return nil, fmt.Errorf("vault has %s, and several advertise the address %q: name the own address of each with --node", display.Count(len(members), "node"), member.Address)
		}
		if same := slices.IndexFunc(given, at(member.Address)); same >= 0 {
			members[i].Agent = given[same].Agent
		}
	}
	return members, nil
}

// stateOf describes a node. One that is down can be set up, but not one whose certificate the daemon would refuse.
func (s *Setup) stateOf(ctx context.Context, node config.Node, ca []byte) (string, error) {
	client, err := vaultclient.New(vaultclient.Config{Address: node.Address, CAPEM: ca, Timeout: vaultTime})
	if err != nil {
		return "", exit.With(exit.Usage, err)
	}
	defer client.Close()
	status, err := client.SealStatus(ctx)
	if vaultclient.Classify(err) == vaultclient.TLS {
		return "", advised(err)
	} else if err != nil {
		return "WARNING, it does not answer (" + string(vaultclient.Classify(err)) + ")", nil
	}
	s.openBao = s.openBao || status.OpenBao
	seal, role := "Shamir seal", "standby"
	if status.RecoverySeal {
		seal = "auto-unseal"
	}
	if leader, err := client.Leader(ctx); status.Sealed {
		role = "sealed"
	} else if err == nil && (leader.IsSelf || !leader.HAEnabled) {
		role = "active"
	}
	return fmt.Sprintf("version %s, %s, %s", status.Version, seal, role), nil
}

// advised adds what to do to the failure of a first request to Vault.
func advised(err error) error {
	switch failure := vaultclient.Classify(err); {
	case failure == vaultclient.TLS:
		return fmt.Errorf("%w\nName the CA that signed the node's certificate with --vault-ca, and each node with --node, by a name that is in its certificate", err)
	case failure == vaultclient.OwnTokenInvalid, failure == vaultclient.NotPermitted:
		return exit.With(exit.NotPermitted, fmt.Errorf("%w\nSetup needs an administrator's token, with sudo. Without a token (unset VAULT_TOKEN) it prints the commands for an administrator", err))
	case failure.AnswersNothing():
		return exit.With(exit.Unreachable, fmt.Errorf("%w; %s", err, failure.Hint()))
	}
	return err
}

// resolveTime bounds a question to DNS.
const resolveTime = 5 * time.Second

// agentOn finds the agent of a node by name, then by address, and else asks.
func (s *Setup) agentOn(ctx context.Context, node config.Node, agents []manager.Agent) (manager.Agent, error) {
	if len(agents) == 0 {
		return manager.Agent{}, errors.New("this manager has no agents: enrol a Wazuh agent on each Vault node first")
	}
	fit := fitting(node, nil, agents)
	if len(fit) == 0 && node.Agent == "" {
		resolving, cancel := context.WithTimeout(ctx, resolveTime)
		defer cancel()
		addresses, _ := net.DefaultResolver.LookupNetIP(resolving, "ip", hostOf(node.Address)) // without an answer a person has to say it
		fit = fitting(node, addresses, agents)
	}
	if len(fit) != 1 {
		if err := s.ask(ctx, (*string)(&node.Agent), fmt.Sprintf("The agents are: %s.\nWhich runs on %s? Its id or name:", listed(agents), node.Address)); err != nil {
			return manager.Agent{}, err
		}
		fit = fitting(node, nil, agents)
	}
	if len(fit) != 1 {
		return manager.Agent{}, exit.With(exit.Usage, fmt.Errorf("which agent runs on %s? Write its id before the address, such as --node 001=%[1]s. The agents are: %s", node.Address, listed(agents)))
	}
	return fit[0], nil
}

// fitting are the agents that may run on a node: the one that a person has named, else those with one of its names or
// addresses.
func fitting(node config.Node, addresses []netip.Addr, agents []manager.Agent) []manager.Agent {
	host := hostOf(node.Address)
	names := []string{host, node.Name}
	if _, err := netip.ParseAddr(host); err != nil {
		short, _, _ := strings.Cut(host, ".")
		names = append(names, short)
	}
	return slices.DeleteFunc(slices.Clone(agents), func(a manager.Agent) bool {
		if node.Agent != "" {
			return a.ID != node.Agent && a.Name != string(node.Agent)
		}
		return !slices.ContainsFunc(names, func(name string) bool { return strings.EqualFold(a.Name, name) }) &&
			!slices.ContainsFunc(addresses, func(ip netip.Addr) bool { return a.Address.IsSingleIP() && a.Address.Addr() == ip.Unmap() })
	})
}

// mostListed bounds the agents that a question names.
const mostListed = 20

func listed(agents []manager.Agent) string {
	var names []string
	for i, a := range agents {
		if i == mostListed {
			names = append(names, "…")
			break
		}
		names = append(names, string(a.ID)+" "+a.Name)
	}
	return strings.Join(names, ", ")
}
