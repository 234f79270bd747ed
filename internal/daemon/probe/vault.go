package probe

import (
	"cmp"
	"context"
	"net/url"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/smallfile"
	"custom-vault/internal/vault/conn"
	"custom-vault/internal/vault/sealwatch"
	"custom-vault/internal/vault/vaultclient"
	"custom-vault/internal/vaultlookup"
)

// vault looks at one cluster.
type vault struct {
	*Installation
	cluster config.Cluster
	full    bool                                   // somebody has asked for the whole canary
	openBao atomic.Bool                            // a node says that it is OpenBao
	names   atomic.Pointer[vaultlookup.Resolution] // nil until Vault was asked about the declared names
	session atomic.Pointer[session]                // nil until Vault has accepted the daemon's token
}

func (v *vault) close() {
	if s := v.session.Load(); s != nil {
		s.close()
	}
}

// probe asks the nodes first, and then uses the daemon's token.
func (v *vault) probe(ctx context.Context) ([]catalog.Finding, error) {
	cluster := v.cluster
	ca, err := smallfile.ReadCertificates(cluster.CAFile)
	if err != nil {
		return nil, nil // which is a fault of its own
	}
	nodes, err := askNodes(ctx, cluster, ca.PEM)
	if err != nil {
		return nil, err
	}
	defer func() {
		for _, n := range nodes {
			n.client.Close()
		}
	}()
	v.openBao.Store(slices.ContainsFunc(nodes, func(n nodeSeen) bool { return n.status.OpenBao }))
	r := catalog.Report{Now: time.Now()}
	status, found := statusOf(cluster, nodes), append(judgeNodes(cluster, nodes), v.judgeUnits(nodes)...)
	if cluster.HasToken() && slices.ContainsFunc(nodes, func(n nodeSeen) bool { return n.err == nil && !n.status.Sealed }) {
		about, err := v.token(ctx, ca.PEM, nodes, &status)
		if err != nil {
			return found, err
		}
		found = append(found, about...)
		if s := v.session.Load(); s != nil {
			v.resolveNames(ctx, s)
		}
	}
	if has(found, catalog.VaultSealed) && v.reportOwnSeal(ctx, &r) { // nobody is to be told to unseal, then
		found = slices.DeleteFunc(found, func(f catalog.Finding) bool { return f.Code == catalog.VaultSealed })
	}
	if len(nodes) > 0 && !slices.ContainsFunc(nodes, func(n nodeSeen) bool { return n.err != nil || !n.status.Sealed }) {
		sealwatch.ReportSealed(&r, cluster.Name)
	} else {
		status.Report(&r)
	}
	node, ahead := worstClock(nodes, r.Now)
	sealwatch.ReportClock(&r, cluster.Name, node, ahead)
	return append(found, r.Found...), nil
}

// nodeSeen is what a node says of itself, without a token.
type nodeSeen struct {
	config.Node
	client *vaultclient.Client
	way    []catalog.Finding // what is wrong on the way to it
	status vaultclient.SealStatus
	leader vaultclient.Leader
	err    error // why it does not say whether it is sealed
}

// nodeTime bounds the questions to a node. Vault answers them from its memory.
const nodeTime = 5 * time.Second

func connOf(cluster config.Cluster, ca []byte) conn.Cluster {
	return cluster.Conn(vaultclient.Config{CAPEM: ca, Timeout: nodeTime, DialTimeout: nodeTime, TLSTimeout: nodeTime})
}

func askNodes(ctx context.Context, cluster config.Cluster, ca []byte) ([]nodeSeen, error) {
	nodes := make([]nodeSeen, len(cluster.Nodes))
	var asking sync.WaitGroup
	defer asking.Wait()
	for at, node := range cluster.Nodes {
		client, err := vaultclient.New(connOf(cluster, ca).Nodes[at])
		if err != nil {
			return nil, err
		}
		n := &nodes[at]
		n.Node, n.client = node, client
		asking.Go(func() { n.way = server{cluster.Name + "/" + node.Name, node.Address, node.ServerName, ca}.connect(ctx) })
		asking.Go(func() {
			if n.status, n.err = client.SealStatus(ctx); n.err == nil {
				n.leader, _ = client.Leader(ctx) // a sealed node does not say
			}
		})
	}
	asking.Wait()
	return nodes, nil
}

// statusOf is what the daemon would know of the cluster, so that the same faults have the same words.
func statusOf(cluster config.Cluster, nodes []nodeSeen) conn.Status {
	status := conn.Status{Name: cluster.Name, Nodes: len(nodes)}
	for _, n := range nodes {
		if n.err != nil {
			status.Stats.Silent = append(status.Stats.Silent, vaultclient.Classify(n.err))
		}
	}
	return status
}

// worstClock is the node whose clock differs most from ours.
func worstClock(nodes []nodeSeen, now time.Time) (node string, worst time.Duration) {
	for _, n := range nodes {
		if ahead := n.status.Clock.Sub(now); n.err == nil && !n.status.Clock.IsZero() && ahead.Abs() > worst.Abs() {
			node, worst = n.Name, ahead
		}
	}
	return node, worst
}

// judgeNodes judges each node, and then all of them together.
func judgeNodes(cluster config.Cluster, nodes []nodeSeen) (found []catalog.Finding) {
	for _, n := range nodes {
		found = append(found, judgeNode(cluster.Name+"/"+n.Name, n)...)
	}
	found = slices.Concat(found, judgeCluster(cluster.Name, nodes), judgeAddresses(cluster))
	if has(found, catalog.OneAddress) { // a load balancer may have chosen standbys only
		found = slices.DeleteFunc(found, func(f catalog.Finding) bool { return f.Code == catalog.VaultNodeUnlisted })
	}
	return found
}

func judgeNode(of string, n nodeSeen) []catalog.Finding {
	with := catalog.With{"address": n.Address}
	switch {
	case n.err != nil && len(n.way) == 0 && slices.Contains([]vaultclient.Failure{vaultclient.BadAnswer, vaultclient.Redirect, vaultclient.NotFound, vaultclient.ServerError}, vaultclient.Classify(n.err)):
		return fault(catalog.VaultOtherServer, of, with, "what answers at %s is no Vault: %s", n.Address, firstLine(n.err))
	case n.err != nil && len(n.way) == 0 && vaultclient.Classify(n.err) == vaultclient.Timeout:
		return fault(catalog.AddressSilent, of, server{address: n.Address, serverName: n.ServerName}.with(), "%s accepts connections, and does not answer", n.Address)
	case n.err != nil:
		return n.way
	case n.status.Removed:
		return append(n.way, fault(catalog.VaultRemoved, of, nil, "node %s says that it was removed from its cluster", of)...)
	case !n.status.Initialized:
		return append(n.way, fault(catalog.VaultNotInitialised, of, with, "node %s is not initialised", of)...)
	case n.status.Sealed:
		return append(n.way, fault(catalog.VaultSealed, of, with, "node %s is sealed", of)...)
	}
	return n.way
}

// judgeCluster compares what the nodes say.
func judgeCluster(name string, nodes []nodeSeen) (found []catalog.Finding) {
	var open []nodeSeen
	versions, clusters := make(map[string]string), make(map[string]string)
	for _, n := range nodes {
		if n.err != nil {
			continue
		}
		versions[n.status.Version] = n.Name
		if !n.status.Sealed {
			open = append(open, n)
			clusters[n.status.ClusterID] = n.Name
		}
	}
	if len(clusters) > 1 {
		found = fault(catalog.VaultMixed, name, catalog.With{"address": open[0].Address}, "the nodes of cluster %s belong to %s: %s", name, display.Count(len(clusters), "cluster"), members(clusters))
	}
	if leaders := slices.DeleteFunc(slices.Clone(open), func(n nodeSeen) bool { return !n.leader.IsSelf }); len(clusters) == 1 && len(leaders) > 1 {
		found = fault(catalog.OneAddress, name, nil, "the leader of cluster %s answers at the addresses of both %s and %s", name, leaders[0].Name, leaders[1].Name)
	}
	if len(versions) > 1 {
		found = append(found, fault(catalog.VaultVersionsMixed, name, nil, "the nodes of cluster %s have %d versions: %s", name, len(versions), members(versions))...)
	}
	for _, n := range nodes {
		version := n.status.Version
		if known := holesOf(version); len(known) > 0 && version != "" && !n.status.OpenBao {
			found = append(found, fault(catalog.VaultKnownHoles, name, nil, "Vault %s of cluster %s has %s: %s. %s is the most "+
				"severe (%s, fixed in %s)",
				display.Word(version, 40), name, display.Count(len(known), "known hole"), cves(known), known[0].cve, known[0].what, known[0].mended)...)
			break
		}
	}
	return append(found, judgeLeader(name, open, len(open) == len(nodes))...)
}

// judgeLeader looks who leads the cluster. A Vault without high availability has no leader and needs none.
func judgeLeader(name string, open []nodeSeen, allOpen bool) []catalog.Finding {
	if len(open) == 0 || !open[0].leader.HAEnabled || slices.ContainsFunc(open, func(n nodeSeen) bool { return n.leader.IsSelf }) {
		return nil
	}
	address := open[0].leader.Address
	if address == "" {
		return fault(catalog.VaultNoLeader, name, catalog.With{"address": open[0].Address}, "no node of cluster %s leads it", name)
	}
	if !allOpen || slices.ContainsFunc(open, func(n nodeSeen) bool { return !n.leader.HAEnabled || n.Address == address }) {
		return nil // a node that has not answered may be the leader
	}
	return fault(catalog.VaultNodeUnlisted, name, nil, "cluster %s is led by the node at %s, and no node in the configuration is that one", name, address)
}

// judgeAddresses finds nodes that the configuration has at one address, and nodes that nobody can tell to seal.
func judgeAddresses(cluster config.Cluster) (found []catalog.Finding) {
	at := make(map[string]string)
	for _, node := range cluster.Nodes {
		address, err := url.Parse(node.Address)
		if err != nil {
			continue
		}
		if other, taken := at[address.Host]; taken {
			found = append(found, fault(catalog.OneAddress, cluster.Name, nil, "nodes %s and %s of cluster %s are both at %s", other, node.Name, cluster.Name, address.Host)...)
		}
		at[address.Host] = node.Name
		if node.Agent == "" && !cluster.ClosesWithoutAgent(node) {
			found = append(found, fault(catalog.NodeWithoutAgent, cluster.Name+"/"+node.Name, nil, "node %s of cluster %s has no agent", node.Name, cluster.Name)...)
		}
	}
	if slices.ContainsFunc(cluster.Nodes, func(n config.Node) bool { return n.Agent == "" && cluster.ClosesWithoutAgent(n) }) {
		return found // any agent may collect that node's lines
	}
	for _, source := range cluster.Sources {
		if source.Agent != "" && !slices.ContainsFunc(cluster.Nodes, func(n config.Node) bool { return n.Agent == source.Agent }) {
			found = append(found, fault(catalog.SourceWithoutNode, cluster.Name, nil, "lines of cluster %s come from agent %s, which is on none of its nodes", cluster.Name, source.Agent)...)
			break
		}
	}
	return found
}

// members are what the nodes say, each with one that says it.
func members(said map[string]string) string {
	var all []string
	for what, node := range said {
		all = append(all, cmp.Or(display.Word(what, 60), "none")+" ("+node+")")
	}
	slices.Sort(all)
	return strings.Join(all, ", ")
}
