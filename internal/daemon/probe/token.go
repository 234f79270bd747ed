package probe

import (
	"context"
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"

	"custom-vault/internal/config"
	"custom-vault/internal/daemon/health"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/platform/report"
	"custom-vault/internal/platform/versions"
	"custom-vault/internal/vault/conn"
	"custom-vault/internal/vault/vaultclient"
	"custom-vault/internal/vault/vaultcluster"
)

// session is a cluster that is asked with the daemon's token.
type session struct {
	nodes    *vaultcluster.Cluster
	requests *conn.RequestWriter
	active   config.Node // writes the audit log
}

func (s *session) close() {
	s.nodes.Close()
	_ = s.requests.Close() // what was asked is on the disk already
}

// token looks at the daemon's token: whether Vault takes it, what it may do, and what Vault says to it. It adds to
// known what the daemon would know. A login by AppRole makes a new token, so it is left to a daemon that runs.
func (v *vault) token(ctx context.Context, ca []byte, seen []nodeSeen, known *conn.Status) ([]catalog.Finding, error) {
	cluster := v.cluster
	if cluster.TokenFile == "" && v.statusErr == nil && !v.full {
		return nil, nil
	}
	if found := v.storeAccess(); len(found) > 0 { // the daemon would report an intruder
		return nil, errors.New("requests with the daemon's token cannot be written down in " + v.Config.Store.Dir)
	}
	own, err := conn.OwnOfCommand(v.Config.Store.Dir, report.Nobody)
	if err != nil {
		return nil, err
	}
	s, to := &session{requests: own.Requests}, connOf(cluster, ca)
	var open []vaultclient.Config
	var status vaultclient.SealStatus
	for at, n := range seen {
		if n.err != nil || n.status.Sealed {
			continue
		}
		if open = append(open, to.Nodes[at]); n.leader.IsSelf || len(open) == 1 {
			s.active, status = n.Node, n.status
		}
	}
	to.Nodes, to.HashedDevices = open, nil // auditDevices looks at the devices
	c, err := conn.Open(to, own, conn.Options{})
	if err != nil {
		return nil, err
	}
	s.nodes = c.Nodes
	var self vaultcluster.Fields
	if err := c.Token.Begin(ctx); err == nil && c.Token.State().Valid {
		self, _ = s.nodes.Read(ctx, vaultcluster.LookupSelf)
	}
	if known.Token = c.Token.State(); self == nil { // the token's state says why, or the nodes do
		if silent := s.nodes.Stats().Silent; len(silent) > 0 {
			known.Stats.Silent = append(known.Stats.Silent, slices.Repeat(silent[:1], len(seen)-len(known.Stats.Silent))...)
		}
		s.close()
		if slices.Contains(known.Stats.Silent, vaultclient.Throttled) {
			return fault(catalog.VaultThrottles, cluster.Name, nil, "cluster %s answers the daemon's requests with status 429", cluster.Name), nil
		}
		return nil, nil
	}
	v.session.Store(s)
	if self.Text("type") == "batch" {
		return fault(catalog.TokenUnfit, cluster.Name, nil, "the daemon's token for cluster %s is a batch token, which "+
			"cannot be renewed", cluster.Name), nil
	}
	return v.withToken(ctx, s, self, status)
}

// withToken looks at what Vault shows to a token that it has accepted.
func (v *vault) withToken(ctx context.Context, s *session, self vaultcluster.Fields, status vaultclient.SealStatus) ([]catalog.Finding, error) {
	cluster := v.cluster
	found := judgeToken(cluster.Name, self, v.knowsPolicy)
	rights, failure := s.nodes.Write(ctx, vaultcluster.Capabilities, map[string]any{"accessor": self.Text("accessor"), "paths": pathsToAsk(cluster)})
	if failure != vaultclient.None && failure != vaultclient.NotPermitted {
		return found, fmt.Errorf("it does not say what the daemon's token may do: %s", failure)
	}
	found = append(found, judgeRights(cluster, rights, status.OpenBao)...)
	// Before 2.0.0 every Vault allows this, which is one of its known holes. Our token has no right to it.
	if !status.OpenBao && !versions.Before(status.Version, "2.0.0") && !allows(rights, rekeyStatus, "read") && s.nodes.Knock(ctx, rekeyStatus) == vaultclient.None {
		found = append(found, fault(catalog.RekeyOpen, cluster.Name, health.OfNode(s.active), "cluster %s serves %s without checking the token", cluster.Name, rekeyStatus)...)
	}
	if v.Config.SendsOrders() && allows(rights, sealPolicy, "read") {
		policy, failure := s.nodes.Read(ctx, sealPolicy)
		text, _ := policy["policy"].(string) // Text would shorten it
		if failure == vaultclient.NotFound || failure == vaultclient.None && !maySeal(text) {
			found = append(found, fault(catalog.SealPolicyWeak, cluster.Name, catalog.With{"policy": "wazuh-seal"}, "cluster %s has no policy wazuh-seal with update and sudo on sys/seal", cluster.Name)...)
		}
	}
	devices, err := auditDevices(ctx, cluster, s.nodes, rights)
	limits, unseen := quotas(ctx, cluster.Name, responsePaths(v.Config, cluster), s.nodes, rights)
	return slices.Concat(found, devices, limits), errors.Join(err, unseen)
}

// sealPolicy is the policy of the tokens on the nodes.
const sealPolicy = "sys/policies/acl/wazuh-seal"

// Parts of a policy, in HCL or JSON.
var (
	policyComment = regexp.MustCompile(`(?m)(#|//).*$`)
	sealBlock     = regexp.MustCompile(`"/?(sys/seal\*?|sys/[*+]|\*)"[^}]*`)
)

// maySeal reports whether the text of a policy allows a seal. Only a drill proves it.
func maySeal(policy string) bool {
	return slices.ContainsFunc(sealBlock.FindAllString(policyComment.ReplaceAllString(policy, ""), -1), func(block string) bool {
		return strings.Contains(block, `"update"`) && strings.Contains(block, `"sudo"`) && !strings.Contains(block, `"deny"`)
	})
}

// rekeyStatus says whether a rekey is under way.
const rekeyStatus = "sys/rekey/init"

// allows reads the answer of sys/capabilities-accessor.
func allows(rights vaultcluster.Fields, path, capability string) bool {
	return slices.Contains(rights.List(path), capability) || slices.Contains(rights.List(path), "root")
}

// usual are the policies by which Wazuh's rules know the daemon's requests (vault_rules_own.xml).
var usual = []string{"default", "wazuh-lookup", "wazuh-lookup-list"}

// knowsPolicy reports whether an operator has renamed the daemon's policy to this one, and has changed the rules for
// it.
func (i *Installation) knowsPolicy(name string) bool {
	text, _ := os.ReadFile(i.home("etc", "rules", "vault_rules_own.xml")) // a missing file is a fault of its own
	_, first, _ := strings.Cut(string(text), `<field name="auth.policies"`)
	pattern, _, _ := strings.Cut(first, "</field>")
	return regexp.MustCompile(`["|:]` + regexp.QuoteMeta(name) + `[\\"|()]`).MatchString(pattern)
}

// judgeToken judges what Vault says of the token itself.
func judgeToken(cluster string, self vaultcluster.Fields, renamed func(policy string) bool) (found []catalog.Finding) {
	var further []string
	for _, policy := range append(self.List("policies"), self.List("identity_policies")...) {
		if !slices.Contains(usual, policy) && !renamed(policy) {
			further = append(further, policy)
		}
	}
	if len(further) > 0 {
		found = fault(catalog.TokenTooStrong, cluster, nil, "the daemon's token for cluster %s has these policies besides wazuh-lookup: %s", cluster, strings.Join(further, ", "))
	}
	if orphan, present := self["orphan"].(bool); present && !orphan && !slices.Contains(further, "root") {
		found = append(found, fault(catalog.TokenNoOrphan, cluster, nil, "the daemon's token for cluster %s is no orphan", cluster)...)
	}
	return found
}

// right is what a token may do at a path.
type right struct{ path, capability string }

// rightsNeeded are those that the policy wazuh-lookup gives. A name that nobody has stands for all names.
func rightsNeeded(cluster config.Cluster, openBao bool) []right {
	needed := []right{
		{vaultcluster.LookupAccessor, "update"}, {vaultcluster.Capabilities, "update"}, {vaultcluster.LookupSelf, "read"}, {vaultcluster.RenewSelf, "update"},
		{vaultcluster.EntityByID + "/x", "read"}, {vaultcluster.GroupByID + "/x", "read"},
	}
	for _, device := range connOf(cluster, nil).HashedDevices {
		needed = append(needed, right{vaultcluster.AuditHash + "/" + device, "update"})
	}
	for _, namespace := range cluster.NamespacePaths() {
		needed = append(needed, right{namespace + vaultcluster.EntityByID + "/x", "read"})
		if openBao { // which answers about a token only in its own namespace
			needed = append(needed, right{namespace + vaultcluster.LookupAccessor, "update"}, right{namespace + vaultcluster.Capabilities, "update"})
		}
	}
	if cluster.HashIndex.Enabled {
		needed = append(needed, right{vaultcluster.Accessors + "/", "list"}, right{vaultcluster.Accessors + "/", "sudo"})
	}
	return needed
}

// dangerous are paths at which the daemon's token needs nothing.
var dangerous = []string{"sys/seal", "sys/raw/x", "sys/audit/x", "sys/auth/x", "sys/mounts/x", "auth/token/create", "auth/token/revoke-accessor", "secret/data/x"}

// pathsToAsk are all paths at which the token's rights matter.
func pathsToAsk(cluster config.Cluster) []string {
	paths := append(forbidden(cluster), vaultcluster.AuditDevices, rekeyStatus, sealPolicy)
	for _, r := range slices.Concat(rightsNeeded(cluster, true), changing, quotaRights) {
		paths = append(paths, r.path)
	}
	return paths
}

// changing are rights at paths that the token may only read.
var changing = []right{{"sys/policies/acl/x", "update"}, {vaultcluster.EntityByID + "/x", "update"}, {vaultcluster.GroupByID + "/x", "update"}}

// forbidden are the dangerous paths, and the secrets that the configuration names.
func forbidden(cluster config.Cluster) []string {
	paths := slices.Clone(dangerous)
	for _, mount := range cluster.SecretMounts {
		if path := strings.Trim(mount, "/") + "/data/x"; !slices.Contains(paths, path) {
			paths = append(paths, path)
		}
	}
	return paths
}

// judgeRights compares what the token may do with what it needs.
func judgeRights(cluster config.Cluster, rights vaultcluster.Fields, openBao bool) (found []catalog.Finding) {
	if rights == nil { // the token may not even ask
		return fault(catalog.TokenTooWeak, cluster.Name, nil, "the daemon's token for cluster %s may not do this: update %s", cluster.Name, vaultcluster.Capabilities)
	}
	var missing, more []string
	for _, r := range rightsNeeded(cluster, openBao) {
		if !allows(rights, r.path, r.capability) {
			missing = append(missing, r.capability+" "+r.path)
		}
	}
	for _, r := range changing {
		if slices.Contains(rights.List(r.path), r.capability) {
			more = append(more, r.capability+" "+r.path)
		}
	}
	for _, path := range forbidden(cluster) {
		if has := rights.List(path); len(has) > 0 && !slices.Contains(has, "deny") && !slices.Contains(has, "root") {
			more = append(more, strings.Join(has, " and ")+" "+path)
		}
	}
	if len(missing) > 0 {
		found = fault(catalog.TokenTooWeak, cluster.Name, nil, "the daemon's token for cluster %s may not do this: %s", cluster.Name, strings.Join(missing, ", "))
	}
	if len(more) > 0 {
		found = append(found, fault(catalog.TokenTooStrong, cluster.Name, nil, "the daemon's token for cluster %s may do this: %s", cluster.Name, strings.Join(more, ", "))...)
	}
	return found
}
