package vaults

import (
	"context"
	"fmt"
	"sync"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/vault/sealwatch"
	"custom-vault/internal/vault/vaultclient"
)

// Prober asks nodes about themselves. It has no token, and needs none for that.
type Prober struct {
	nodes map[nodeKey]*vaultclient.Client
}

type nodeKey struct{ cluster, node string }

// Restarts holds what is known of each node's process, over reloads. The zero value is ready, and safe for concurrent use.
type Restarts struct {
	mu    sync.Mutex
	nodes map[endpoint]*vaultclient.Restarts
}

type endpoint struct{ address, serverName string }

func (r *Restarts) of(node config.Node) *vaultclient.Restarts {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.nodes == nil {
		r.nodes = make(map[endpoint]*vaultclient.Restarts)
	}
	at := endpoint{node.Address, node.ServerName}
	if r.nodes[at] == nil {
		r.nodes[at] = new(vaultclient.Restarts)
	}
	return r.nodes[at]
}

// NewProber sends nothing. cas are the certificates of each cluster's ca_file.
func NewProber(cfg config.Config, cas map[string][]byte, restarts *Restarts) (*Prober, error) {
	p := &Prober{nodes: make(map[nodeKey]*vaultclient.Client)}
	for _, cluster := range cfg.Clusters {
		for _, node := range cluster.Nodes {
			client, err := vaultclient.New(vaultclient.Config{
				Address: node.Address, CAPEM: cas[cluster.Name], ServerName: node.ServerName, Restarts: restarts.of(node),
			})
			if err != nil {
				p.Close()
				return nil, fmt.Errorf("cluster %s: node %s: %w", cluster.Name, node.Name, err)
			}
			p.nodes[nodeKey{cluster.Name, node.Name}] = client
		}
	}
	return p, nil
}

// SealStatus gives the node's own word.
func (p *Prober) SealStatus(ctx context.Context, cluster, node string) (sealwatch.NodeStatus, error) {
	client, err := p.node(cluster, node)
	if err != nil {
		return sealwatch.NodeStatus{}, err
	}
	status, err := client.SealStatus(ctx)
	return sealwatch.NodeStatus{
		Sealed: status.Sealed, Raft: status.StorageType == "raft", StandbyReads: status.StandbyReads(),
		AutoUnseal: status.RecoverySeal, Clock: status.Clock, Restarted: status.Restarted,
	}, err
}

// LeadsSince says since when the node leads its cluster; zero: it does not.
func (p *Prober) LeadsSince(ctx context.Context, cluster, node string) (time.Time, error) {
	client, err := p.node(cluster, node)
	if err != nil {
		return time.Time{}, err
	}
	leader, err := client.Leader(ctx)
	return leader.Since, err
}

func (p *Prober) node(cluster, node string) (*vaultclient.Client, error) {
	client, ok := p.nodes[nodeKey{cluster, node}]
	if !ok {
		return nil, fmt.Errorf("node %s of cluster %s is not in the configuration", node, cluster)
	}
	return client, nil
}

// Close closes the idle connections.
func (p *Prober) Close() {
	for _, client := range p.nodes {
		client.Close()
	}
}

// NodeNames are the names of each cluster's nodes.
func NodeNames(cfg config.Config) map[string][]string {
	nodes := make(map[string][]string)
	for _, cluster := range cfg.Clusters {
		for _, node := range cluster.Nodes {
			nodes[cluster.Name] = append(nodes[cluster.Name], node.Name)
		}
	}
	return nodes
}
