package setup

import (
	"errors"
	"fmt"
	"path/filepath"
	"reflect"
	"slices"
	"strings"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/wazuh"
	"custom-vault/internal/platform/exit"
	"custom-vault/internal/wazuh/manager"
)

// Setup never ignores a flag. One that cannot take effect is a usage error. It is only a warning where one set of answers
// serves several runs: in a file of answers, with --undo, and on a worker.

// given lists the flags that are on the command line, and the answers that differ from their defaults.
func (s *Setup) given() []string {
	names := slices.Clone(s.Flags)
	now, defaults := reflect.ValueOf(s.Answers), reflect.ValueOf(Default())
	for i := range now.NumField() {
		if !now.Field(i).IsZero() && !reflect.DeepEqual(now.Field(i).Interface(), defaults.Field(i).Interface()) {
			names = append(names, strings.ReplaceAll(now.Type().Field(i).Tag.Get("yaml"), "_", "-"))
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// warnUnused warns of those of the named flags that were given.
func (s *Setup) warnUnused(why string, names ...string) {
	for _, name := range s.given() {
		if slices.Contains(names, name) {
			s.say("WARNING: --%s has no effect %s.", name, why)
		}
	}
}

// refuseUnused fails if one of the named flags is on the command line, and warns of those from a file.
func (s *Setup) refuseUnused(why string, names ...string) error {
	var wrong []error
	for _, name := range names {
		if slices.Contains(s.Flags, name) {
			wrong = append(wrong, fmt.Errorf("--%s has no effect %s", name, why))
		}
	}
	if len(wrong) == 0 {
		s.warnUnused(why, names...)
	}
	return exit.With(exit.Usage, errors.Join(wrong...))
}

// givenExcept lists the given flags other than the named ones and those that hold in every mode.
func (s *Setup) givenExcept(names ...string) []string {
	names = append(names, "yes", "answers", "config", "undo")
	return slices.DeleteFunc(s.given(), func(name string) bool { return slices.Contains(names, name) })
}

// checkMode looks for flags that do not belong to what this run does.
func (s *Setup) checkMode(undo bool) error {
	dashboard := []string{"dashboard", "dashboard-ca", "dashboard-user", "dashboard-password-file", "dashboard-tenant"}
	chart := []string{"vault-replicas", "vault-tls-secret"}
	switch {
	case s.Dashboard != "":
		return s.refuseUnused("with --dashboard, which only imports", s.givenExcept(dashboard...)...)
	case undo && s.Print != "":
		return exit.With(exit.Usage, errors.New("--print changes nothing, so it does not go with --undo"))
	case undo:
		s.warnUnused("with --undo", s.givenExcept("home", "backups", "restart", "node", "vault-ca", "vault-token-file",
			"api-address", "api-ca", "api-user", "api-password-file", "indexer", "indexer-ca", "indexer-user", "indexer-password-file")...)
		return nil
	}
	var wrong []error
	refuse := func(when bool, why string, names ...string) {
		if when {
			wrong = append(wrong, s.refuseUnused(why, names...))
		}
	}
	refuse(true, "without --dashboard", dashboard...)
	refuse(s.VaultChart == "", "without --vault-chart", chart...)
	refuse(s.Print != "", "with --print, which changes nothing", "restart", "diff", "backups", "vault-token-file", "api-password-file")
	refuse(s.Deploy == "", "without --deploy", "console-url")
	refuse(s.Deploy != "", "with --deploy", "home", "group", "config")
	refuse(s.Deploy != "", "with --deploy", indexerFlags...)
	refuse(s.Deploy != "" && s.APICA == "", "without --api-ca", "api-address", "api-user")
	refuse(s.Deploy != "" && !s.Direct, "without --direct", "direct-cert", "direct-key")
	refuse(s.VaultChart != "", "with --vault-chart", "audit-log", "server-log", "vault-unit", "direct-cert", "direct-key", "api-ca")
	refuse(s.Deploy+s.Print+s.APIPassword == "" && s.Yes, "without --api-password-file", "api-user")
	return errors.Join(wrong...)
}

// checkConfigured refuses answers that contradict the configured clusters, which setup does not rewrite.
func (s *Setup) checkConfigured(clusters []config.Cluster) error {
	var names, serverLogs, auditLogs []string
	usesAppRole := false
	for _, cluster := range clusters {
		names = append(names, cluster.Name)
		usesAppRole = usesAppRole || cluster.AppRole.RoleID != ""
		for _, source := range cluster.Sources {
			if source.Kind == config.SourceServer {
				serverLogs = append(serverLogs, source.Location)
			} else {
				auditLogs = append(auditLogs, source.Location)
			}
		}
	}
	differs := map[string]bool{
		"cluster":    !slices.Contains(names, s.Cluster),
		"approle":    s.AppRole && !usesAppRole,
		"server-log": slices.ContainsFunc(s.ServerLogs, func(log string) bool { return !slices.Contains(serverLogs, log) }),
	}
	why := "here: " + s.Config + " has clusters already, with another value. Change it there"
	if !slices.Contains(auditLogs, s.AuditLog) { // the first run may have chosen the file of an existing device
		s.warnUnused(why, "audit-log")
	}
	return s.refuseUnused(why, slices.DeleteFunc(s.given(), func(name string) bool { return !differs[name] })...)
}

// checkAgents refuses --node AGENT=ADDRESS where the configuration has another agent for that node.
func (s *Setup) checkAgents(clusters []config.Cluster, m manager.Manager) error {
	for _, node := range named(s.Nodes) {
		for _, cluster := range clusters {
			i := slices.IndexFunc(cluster.Nodes, at(node.Address))
			if i >= 0 && node.Agent != "" && !namesAgent(m, string(node.Agent), cluster.Nodes[i].Agent) {
				return exit.With(exit.Usage, fmt.Errorf("--node names the agent %s for %s, and %s has the agent %s: change it there",
					node.Agent, node.Address, s.Config, cluster.Nodes[i].Agent))
			}
		}
	}
	return nil
}

func namesAgent(m manager.Manager, name string, id wazuh.AgentID) bool {
	if strings.TrimLeft(name, "0") == strings.TrimLeft(string(id), "0") {
		return true
	}
	return slices.ContainsFunc(m.Agents, func(agent manager.Agent) bool { return agent.ID == id && strings.EqualFold(agent.Name, name) })
}

// noGroup is the value of --group for agents whose own ossec.conf names the logs.
const noGroup = "none"

// checkEffect looks for flags that the plan has found no use for.
func (s *Setup) checkEffect(m manager.Manager, clusters []config.Cluster) error {
	var wrong []error
	if s.api == nil && len(s.configuredAPI.Addresses) == 0 {
		wrong = append(wrong, s.refuseUnused("without --api-password-file, with which setup makes the daemon's user", "api-address", "api-ca"))
	}
	forNodes := []string{"group", "vault-unit", "direct-cert", "direct-key"}
	switch {
	case len(clusters) == 0 && !s.hasClusters:
		forVault := append(forNodes, "cluster", "audit-log", "server-log", "approle", "direct", "vault-ca")
		wrong = append(wrong, s.refuseUnused("without --node", forVault...))
	case len(clusters) == 0:
	case isWorker(m):
		s.warnUnused("on a worker: the master writes the files of agents and nodes", forNodes...)
	default:
		if !slices.ContainsFunc(clusters, config.Cluster.HasDirect) {
			wrong = append(wrong, s.refuseUnused("without --direct", "direct-cert", "direct-key"))
		}
		wrong = append(wrong, s.checkGroup(m, clusters))
	}
	return errors.Join(wrong...)
}

func (s *Setup) checkGroup(m manager.Manager, clusters []config.Cluster) error {
	if s.Group == "" || s.Group == noGroup {
		return nil
	}
	if !exists(filepath.Join(m.Home, "etc", "shared", s.Group)) {
		return exit.With(exit.Usage, fmt.Errorf("--group: Wazuh has no group %s. Create it with %s/bin/agent_groups -a -g %[1]s, "+
			"and add the agents of the Vault nodes; or use --group %[3]s", s.Group, m.Home, noGroup))
	}
	for _, agent := range m.Agents {
		if len(logsOf(agent, clusters...)) > 0 && s.grouped[agent.ID] == "" {
			s.say("WARNING: --group: agent %s is not in the group %s, so it gets %s. To add it: %s/bin/agent_groups -a -i %[1]s -g %[2]s",
				agent.ID, s.Group, blocksFile, m.Home)
		}
	}
	return nil
}
