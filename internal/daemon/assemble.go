package daemon

import (
	"context"
	"errors"
	"fmt"
	"os"
	"sync"
	"time"

	"github.com/sirupsen/logrus"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/domain/rules"
	"custom-vault/internal/pipeline/screen"
	"custom-vault/internal/platform/secret"
	"custom-vault/internal/platform/wait"
	"custom-vault/internal/vault/conn"
	"custom-vault/internal/vault/sealwatch"
	"custom-vault/internal/vault/vaultclient"
	"custom-vault/internal/vaultlookup"
	"custom-vault/internal/wazuhapi"
)

// resolvers asks the Vault cluster that an alert belongs to.
type resolvers struct {
	clusters map[string]*vault
	record   *vaultlookup.Resolver // knows no Vault: identities come from the record
	own      *conn.Memory
	peers    map[string][]string // by cluster: accessors and entities of other managers' tokens
	hashed   map[string]bool     // clusters with audit devices that hash accessors
	retry    wait.Signal         // lookups that gave too little may give more now
}

func newResolvers(cfg config.Config, cas authorities, requests *conn.RequestWriter, own *conn.Memory, log logrus.FieldLogger) (*resolvers, error) {
	record, err := vaultlookup.New(vaultlookup.Options{})
	if err != nil {
		return nil, err
	}
	r := &resolvers{clusters: make(map[string]*vault), record: record, own: own, peers: make(map[string][]string), hashed: make(map[string]bool), retry: wait.NewSignal()}
	for _, cluster := range cfg.Clusters {
		for _, peer := range cluster.Peers {
			r.peers[cluster.Name] = append(r.peers[cluster.Name], peer.Accessor+peer.Entity) // one of them is empty
		}
		if !cluster.HasToken() {
			continue
		}
		r.hashed[cluster.Name] = len(hashedDevices(cluster)) > 0
		v, err := newVault(cfg, cluster, cas.vaults[cluster.Name], requests, own, log)
		if err != nil {
			r.close()
			return nil, fmt.Errorf("cluster %s: %w", cluster.Name, err)
		}
		v.retry = r.retry
		r.clusters[cluster.Name] = v
	}
	return r, nil
}

// FromCache answers for an alert of a cluster without asking Vault; where there is no cluster, or no token for it, from
// the record alone.
func (r *resolvers) FromCache(cluster string, a *alert.Alert, own bool) (who identity.Identity, more bool) {
	v, ok := r.clusters[cluster]
	if !ok {
		return r.record.FromCache(a)
	}
	v.InvalidateBy(a.Record) // what it changed is not believed from the cache any more
	if own {
		return v.Recorded(a), false
	}
	return v.FromCache(a)
}

// Ask asks the cluster's Vault.
func (r *resolvers) Ask(ctx context.Context, cluster string, a *alert.Alert, purpose vaultlookup.Purpose) identity.Identity {
	if v, ok := r.clusters[cluster]; ok {
		return v.ResolveFor(ctx, a, purpose)
	}
	return r.record.Resolve(ctx, a) // it was asked once, under another configuration
}

// self is how our own tokens for a cluster show in its audit records, those of earlier daemons included.
func (r *resolvers) self(cluster string) screen.Self {
	var now conn.Marks
	if v, ok := r.clusters[cluster]; ok {
		now = v.token.State().Marks()
		if v.stops != nil {
			now.Accessors = append(now.Accessors, v.stops.token.State().Accessors...)
		}
	}
	all := r.own.With(cluster, now)
	return screen.Self{Accessors: all.Accessors, EntityIDs: all.EntityIDs, Peers: r.peers[cluster]}
}

// begin gets our own tokens for the daemon, and learns how they show. A cluster that hangs keeps no other one waiting.
func (r *resolvers) begin(ctx context.Context) error {
	var beginning sync.WaitGroup
	errs := make(chan error, len(r.clusters))
	for name, v := range r.clusters {
		beginning.Go(func() {
			if err := v.token.Begin(ctx); err != nil {
				errs <- fmt.Errorf("cluster %s: %w", name, err)
			}
		})
	}
	beginning.Wait()
	close(errs)
	var all []error
	for err := range errs {
		all = append(all, err)
	}
	return errors.Join(all...)
}

// login gets our own tokens for a command that asks once and ends.
func (r *resolvers) login(ctx context.Context) error {
	var errs []error
	for name, v := range r.clusters {
		if err := v.token.Login(ctx); err != nil {
			errs = append(errs, fmt.Errorf("cluster %s: %w", name, err))
		}
	}
	return errors.Join(errs...)
}

func (r *resolvers) close() {
	for _, v := range r.clusters {
		v.close()
	}
	r.record.Close()
}

// newAPI makes the client of the Wazuh API; nil where none is configured.
func newAPI(cfg config.Config, cas authorities) (*wazuhapi.Client, error) {
	api := cfg.Wazuh.API
	if len(api.Addresses) == 0 {
		return nil, nil
	}
	client, err := wazuhapi.New(wazuhapi.Config{
		Addresses: api.Addresses, CAPEM: cas.api, ServerName: api.ServerName, User: api.User, RequestTimeout: api.Timeout,
		Password: func() ([]byte, error) {
			password, err := secret.ReadFile(api.PasswordFile)
			return password.Reveal(), err
		},
	})
	if err != nil {
		return nil, fmt.Errorf("wazuh api: %w", err)
	}
	return client, nil
}

// prober asks nodes about themselves. It has no token, and needs none for that.
type prober struct {
	nodes map[[2]string]*vaultclient.Client
}

func newProber(cfg config.Config, cas authorities) (*prober, error) {
	p := &prober{nodes: make(map[[2]string]*vaultclient.Client)}
	for _, cluster := range cfg.Clusters {
		for _, node := range cluster.Nodes {
			client, err := vaultclient.New(vaultclient.Config{Address: node.Address, CAPEM: cas.vaults[cluster.Name], ServerName: node.ServerName})
			if err != nil {
				p.close()
				return nil, fmt.Errorf("cluster %s: node %s: %w", cluster.Name, node.Name, err)
			}
			p.nodes[[2]string{cluster.Name, node.Name}] = client
		}
	}
	return p, nil
}

// SealStatus gives the node's own word.
func (p *prober) SealStatus(ctx context.Context, cluster, node string) (sealwatch.NodeStatus, error) {
	client, err := p.node(cluster, node)
	if err != nil {
		return sealwatch.NodeStatus{}, err
	}
	status, err := client.SealStatus(ctx)
	return sealwatch.NodeStatus{
		Sealed: status.Sealed, Raft: status.StorageType == "raft", StandbyReads: status.StandbyReads(),
		AutoUnseal: status.RecoverySeal, Clock: status.Clock,
	}, err
}

// LeadsSince says since when the node leads its cluster; zero: it does not.
func (p *prober) LeadsSince(ctx context.Context, cluster, node string) (time.Time, error) {
	client, err := p.node(cluster, node)
	if err != nil {
		return time.Time{}, err
	}
	leader, err := client.Leader(ctx)
	return leader.Since, err
}

func (p *prober) node(cluster, node string) (*vaultclient.Client, error) {
	client, ok := p.nodes[[2]string{cluster, node}]
	if !ok {
		return nil, fmt.Errorf("node %s of cluster %s is not in the configuration", node, cluster)
	}
	return client, nil
}

func (p *prober) close() {
	for _, client := range p.nodes {
		client.Close()
	}
}

func nodesOf(cfg config.Config) map[string][]string {
	nodes := make(map[string][]string)
	for _, cluster := range cfg.Clusters {
		for _, node := range cluster.Nodes {
			nodes[cluster.Name] = append(nodes[cluster.Name], node.Name)
		}
	}
	return nodes
}

// rulesOf reads the rules, and takes in when they were changed. Whoever can write them decides what is done.
func rulesOf(cfg *config.Config) (*rules.Set, error) {
	set, err := rules.Load(func(path string) ([]byte, error) { return config.ReadGuarded("file of rules", path) }, cfg.Decide.Rules...)
	if err != nil {
		return nil, err
	}
	for _, name := range cfg.Decide.Rules {
		if info, err := os.Stat(name); err == nil && info.ModTime().After(cfg.Changed) {
			cfg.Changed = info.ModTime()
		}
	}
	return set, nil
}
