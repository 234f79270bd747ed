package daemon

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"
	"sync"

	"github.com/sirupsen/logrus"

	"custom-vault/internal/config"
	"custom-vault/internal/daemon/health"
	"custom-vault/internal/platform/report"
	"custom-vault/internal/platform/wait"
	"custom-vault/internal/vault/accessorindex"
	"custom-vault/internal/vault/conn"
	"custom-vault/internal/vault/vaultclient"
	"custom-vault/internal/vault/vaultcluster"
	"custom-vault/internal/vaultlookup"
)

// vault is one Vault cluster that we may ask, with all that it takes to say who is behind its alerts.
type vault struct {
	*vaultlookup.Resolver
	nodes *vaultcluster.Cluster
	token *conn.Keeper
	index *accessorindex.Index // nil: hashed accessors are not looked up
	names nameCache
	stops *stopper // nil: nobody can be revoked or disabled
	// retry is given when lookups that gave too little may give more: a node is back, our token is valid again, the
	// index grew. nil: nobody waits for it.
	retry wait.Signal
}

func newVault(cfg config.Config, cluster config.Cluster, ca []byte, requests *conn.RequestWriter, own *conn.Memory, log logrus.FieldLogger) (*vault, error) {
	clients, err := clientsOf(cfg, cluster, ca, func(c vaultclient.Config) (*vaultclient.Client, error) {
		c.MaxAnswer = vaultlookup.MaxAnswer
		return vaultclient.New(c)
	})
	if err != nil {
		return nil, err
	}
	v := &vault{names: nameCache{changed: wait.NewSignal()}}
	logReport := func(what any) {
		if entry, ok := what.(report.Entry); ok {
			entry.Text = "lookup: " + entry.Text
			logTo(log.WithField("cluster", cluster.Name), entry)
		}
	}
	v.nodes = vaultcluster.New(vaultcluster.Options{Nodes: clients, Namespaces: namespacesOf(cluster), Trace: requests.Of(cluster.Name), Report: logReport, OnRecovery: v.recovered})
	devices := hashedDevices(cluster)
	v.names.finder = vaultlookup.Finder{Vault: v.nodes, Namespaces: namespacesOf(cluster), Devices: devices}
	v.token = conn.New(conn.Options{
		Vault: v.nodes, Source: tokenSource(cluster), Devices: devices, Cluster: cluster.Name, Memory: own, Report: logReport, OnToken: v.recovered,
	})
	options := vaultlookup.Options{
		Vault: v.nodes, Deadline: cfg.Lookup.Timeout, TTL: cfg.Lookup.Cache, Entries: cfg.Lookup.Entries, PerSecond: cfg.Lookup.PerSecond,
		Places: vaultlookup.DefaultPlaces(cluster.SecretMounts...), DevicesChanged: v.rehash, NamesChanged: v.names.changed.Give, Namespaces: namespacesOf(cluster),
	}
	if cluster.HashIndex.Enabled {
		v.index, err = accessorindex.New(accessorindex.Options{
			Vault: v.nodes, Devices: devices, PerSecond: float64(cluster.HashIndex.PerSecond), Namespaces: namespacesOf(cluster),
			File: filepath.Join(cfg.Store.Dir, "accessors-"+cluster.Name+".json"), Report: logReport, OnFound: v.signalRetry,
		})
		if err != nil {
			return nil, err
		}
		options.Index = v.index
	}
	if v.stops, err = newStopper(cfg, cluster, ca, requests, own, v, log); err != nil {
		return nil, err
	}
	v.Resolver, err = vaultlookup.New(options)
	return v, err
}

func clientsOf(cfg config.Config, cluster config.Cluster, ca []byte, newClient func(vaultclient.Config) (*vaultclient.Client, error)) (clients []*vaultclient.Client, err error) {
	for _, node := range cluster.Nodes {
		client, err := newClient(vaultclient.Config{
			Address: node.Address, CAPEM: ca, ServerName: node.ServerName, Timeout: cfg.Lookup.Timeout,
		})
		if err != nil {
			return nil, fmt.Errorf("node %s: %w", node.Name, err)
		}
		clients = append(clients, client)
	}
	return clients, nil
}

// namespacesOf gives the namespaces as the audit log has them.
func namespacesOf(cluster config.Cluster) []string {
	var paths []string
	for _, path := range cluster.Namespaces {
		paths = append(paths, strings.Trim(path, "/")+"/")
	}
	return paths
}

// hashedDevices names the audit devices that hash. Vault shows "file/", and takes either.
func hashedDevices(cluster config.Cluster) []string {
	var names []string
	for _, device := range cluster.AuditDevices {
		if device.Hashed {
			names = append(names, strings.Trim(device.Name, "/"))
		}
	}
	return names
}

func tokenSource(cluster config.Cluster) conn.Source {
	if cluster.TokenFile != "" {
		return conn.Source{File: cluster.TokenFile}
	}
	role := conn.AppRole{Mount: cluster.AppRole.Mount, RoleID: cluster.AppRole.RoleID, SecretIDFile: cluster.AppRole.SecretIDFile}
	if role.Mount == "" {
		role.Mount = "approle"
	}
	return conn.Source{AppRole: &role}
}

// run keeps our token alive, tries nodes that are away and fills the index until ctx ends.
func (v *vault) run(ctx context.Context) {
	var running sync.WaitGroup
	running.Go(func() { v.nodes.Run(ctx) })
	running.Go(func() { v.token.Run(ctx) })
	if v.stops != nil {
		running.Go(func() { v.stops.run(ctx) })
	}
	if v.index != nil {
		running.Go(func() { v.index.Run(ctx) })
	}
	running.Wait()
}

func (v *vault) close() {
	v.Resolver.Close()
	v.nodes.Close()
	if v.stops != nil {
		v.stops.nodes.Close()
	}
}

func (v *vault) signalRetry() { v.retry.Give() }

// recovered is called when Vault can be asked again.
func (v *vault) recovered() {
	v.signalRetry()
	v.names.changed.Give()
}

// rehash is called when an audit device was enabled or disabled.
func (v *vault) rehash() {
	v.token.Rehash()
	v.names.changed.Give()
	if v.index != nil {
		v.index.Doubt()
	}
}

func (v *vault) facts(cluster config.Cluster) health.Cluster {
	facts := health.Cluster{
		Name: cluster.Name, Nodes: len(cluster.Nodes), Own: v.token.State(), Stats: v.nodes.Stats(), Cached: v.Cached(),
	}
	if v.index != nil {
		facts.Indexed = v.index.Size()
	}
	return facts
}
