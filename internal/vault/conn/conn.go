package conn

import (
	"context"
	"fmt"
	"sync"

	"custom-vault/internal/platform/report"
	"custom-vault/internal/vault/vaultclient"
	"custom-vault/internal/vault/vaultcluster"
)

// Cluster says how to reach a Vault cluster, and with which token.
type Cluster struct {
	Name          string
	Nodes         []vaultclient.Config // in the order in which they are tried
	Namespaces    []string             // as the audit log has them: "team-a/"
	HashedDevices []string             // audit devices that hash accessors, without a slash
	Source        Source
}

// Own is what all connections of a process share: the log of our requests, and how our tokens show in audit records.
type Own struct {
	Requests *RequestWriter
	Memory   *Memory
}

// OwnOfCommand is for a command beside the daemon. It logs its requests, so that the daemon does not take them for an
// intruder's, and changes nothing else in the store's folder. The caller closes Requests.
func OwnOfCommand(storeDir string, reports report.Func) (Own, error) {
	memory, err := LoadMemory(storeDir, true, reports)
	if err != nil {
		return Own{}, err
	}
	return Own{Requests: NewRequestWriter(storeDir, reports), Memory: memory}, nil
}

// Options are optional.
type Options struct {
	Report     report.Func // told when a node or the token changes its state
	OnRecovery func()      // called when Vault can be asked again: a node is back, or there is a new token

	// NewClient makes the client of a node, and so decides what it may send; nil: one that only looks.
	NewClient func(vaultclient.Config) (*vaultclient.Client, error)
	// ResponderOf says that this is the responder's connection. Its token may not ask for hashes, so the given one
	// does.
	ResponderOf *Conn
}

// Conn is the clients of a cluster's nodes, and the token that they ask with. It is safe for concurrent use.
type Conn struct {
	Nodes *vaultcluster.Cluster
	Token *Keeper

	backoff *vaultcluster.Backoff
}

// Open makes a connection whose every request goes into the request log. It sends nothing: Token.Begin or Token.Login
// does.
func Open(cluster Cluster, own Own, o Options) (*Conn, error) {
	newClient, nodeReport, backoff := vaultclient.New, o.Report, new(vaultcluster.Backoff)
	if o.NewClient != nil {
		newClient = o.NewClient
	}
	if o.ResponderOf != nil {
		nodeReport, backoff = report.Nobody, o.ResponderOf.backoff // the other connection reports the same nodes
	}
	clients := make([]*vaultclient.Client, len(cluster.Nodes))
	for i, node := range cluster.Nodes {
		var err error
		if clients[i], err = newClient(node); err != nil {
			return nil, fmt.Errorf("node %s: %w", node.Address, err)
		}
	}
	nodeOptions := vaultcluster.Options{Nodes: clients, Namespaces: cluster.Namespaces, Trace: own.Requests.Of(cluster.Name)}
	nodeOptions.Report, nodeOptions.OnRecovery, nodeOptions.Backoff = nodeReport, o.OnRecovery, backoff
	nodes := vaultcluster.New(nodeOptions)
	token := keeperOptions{
		Vault: nodes, Source: cluster.Source, Devices: cluster.HashedDevices, Cluster: cluster.Name, Memory: own.Memory,
		Report: o.Report, OnToken: o.OnRecovery,
	}
	if o.ResponderOf != nil {
		token.Holder, token.Name, token.Vault = ofResponder, "the responder's Vault token", hashedBy{nodes, o.ResponderOf.Nodes}
	}
	return &Conn{Nodes: nodes, Token: newKeeper(token), backoff: backoff}, nil
}

// Run keeps the token alive and retries nodes that are away, until ctx ends.
func (c *Conn) Run(ctx context.Context) {
	var running sync.WaitGroup
	running.Go(func() { c.Nodes.Run(ctx) })
	running.Go(func() { c.Token.Run(ctx) })
	running.Wait()
}

// Close closes the idle connections of the clients.
func (c *Conn) Close() { c.Nodes.Close() }

// hashedBy asks another connection for hashes.
type hashedBy struct {
	*vaultcluster.Cluster
	other *vaultcluster.Cluster
}

func (h hashedBy) Hash(ctx context.Context, device, value string) (string, vaultclient.Failure) {
	return h.other.Hash(ctx, device, value)
}
