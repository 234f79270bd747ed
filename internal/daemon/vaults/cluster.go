package vaults

import (
	"context"
	"net/netip"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/sirupsen/logrus"

	"custom-vault/internal/config"
	"custom-vault/internal/daemon/logs"
	"custom-vault/internal/domain/declared"
	"custom-vault/internal/platform/report"
	"custom-vault/internal/platform/wait"
	"custom-vault/internal/respond/revoke"
	"custom-vault/internal/vault/accessorindex"
	"custom-vault/internal/vault/conn"
	"custom-vault/internal/vault/vaultclient"
	"custom-vault/internal/vault/vaultcluster"
	"custom-vault/internal/vaultlookup"
)

// Cluster is one Vault cluster that we have a token for.
type Cluster struct {
	*vaultlookup.Resolver
	*conn.Conn
	Responder *Responder // nil: nobody can be revoked or disabled

	nodeConfigs []vaultclient.Config // for a client without our token

	cfg       config.Cluster
	hashed    bool                 // an audit device hashes accessors
	index     *accessorindex.Index // nil: hashed accessors are not looked up
	names     nameCache
	policies  policyCache
	addresses atomic.Pointer[[]netip.Addr] // of the nodes; nil before Set.Begin
	retry     wait.Signal                  // given when Vault can be asked again, or the index grew; nil: nobody waits for it
}

func open(cfg config.Config, cluster config.Cluster, ca []byte, own conn.Own, log logrus.FieldLogger) (_ *Cluster, err error) {
	log = log.WithField("cluster", cluster.Name)
	to := cluster.Conn(vaultclient.Config{CAPEM: ca, Timeout: cfg.Lookup.Timeout, MaxAnswer: vaultlookup.MaxAnswer})
	v := &Cluster{cfg: cluster, nodeConfigs: to.Nodes, hashed: len(to.HashedDevices) > 0}
	v.names = nameCache{cluster: cluster.Name, changed: wait.NewSignal(), log: log}
	if v.Conn, err = conn.Open(to, own, conn.Options{Report: logAs("lookup", log), OnRecovery: v.recovered}); err != nil {
		return nil, err
	}
	v.names.finder = vaultlookup.Finder{Vault: v.Nodes, Namespaces: to.Namespaces, Devices: to.HashedDevices}
	options := vaultlookup.Options{
		Vault: v.Nodes, Deadline: cfg.Lookup.Timeout, TTL: cfg.Lookup.Cache, Entries: cfg.Lookup.Entries, PerSecond: cfg.Lookup.PerSecond,
		Places: vaultlookup.DefaultPlaces(cluster.SecretMounts...), Namespaces: to.Namespaces,
		DevicesChanged: v.rehash, NamesChanged: v.names.changed.Give,
	}
	if cluster.HashIndex.Enabled {
		v.index, err = accessorindex.New(accessorindex.Options{
			Vault: v.Nodes, Devices: to.HashedDevices, PerSecond: float64(cluster.HashIndex.PerSecond), Namespaces: to.Namespaces,
			File: filepath.Join(cfg.Store.Dir, "accessors-"+cluster.Name+".json"), Report: logAs("lookup", log), OnFound: func() { v.retry.Give() },
		})
		if err != nil {
			return nil, err
		}
		options.Index = v.index
	}
	if file := cfg.ResponderToken(cluster); file != "" {
		to := cluster.Conn(vaultclient.Config{CAPEM: ca, Timeout: cfg.Lookup.Timeout})
		to.Source, v.Responder = conn.Source{File: file}, &Responder{file: file}
		o := conn.Options{Report: logAs("response", log), NewClient: vaultclient.NewResponder, ResponderOf: v.Conn}
		if v.Responder.Conn, err = conn.Open(to, own, o); err != nil {
			return nil, err
		}
	}
	v.Resolver, err = vaultlookup.New(options)
	return v, err
}

// logAs logs the entries of a part that does not know under which log code it works.
func logAs(code string, log logrus.FieldLogger) report.Func {
	return func(what any) {
		if entry, ok := what.(report.Entry); ok {
			// Some lines of a connection have the code of the lookups already.
			entry.Text = code + ": " + strings.TrimPrefix(entry.Text, "lookup: ")
			logs.Write(log, entry)
		}
	}
}

func (v *Cluster) run(ctx context.Context, names declared.Declared) {
	var running sync.WaitGroup
	running.Go(func() { v.Conn.Run(ctx) })
	running.Go(func() { v.names.run(ctx, names) })
	if v.Responder != nil {
		running.Go(func() { v.Responder.run(ctx) })
	}
	if v.index != nil {
		running.Go(func() { v.index.Run(ctx) })
	}
	running.Wait()
}

func (v *Cluster) close() {
	v.Resolver.Close()
	v.Conn.Close()
	if v.Responder != nil {
		v.Responder.Close()
	}
}

// recovered is called when Vault can be asked again.
func (v *Cluster) recovered() {
	v.retry.Give()
	v.names.changed.Give()
}

// rehash is called when an audit device was enabled or disabled.
func (v *Cluster) rehash() {
	v.Token.Rehash()
	v.names.changed.Give()
	if v.index != nil {
		v.index.Doubt()
	}
}

// Hashes gives an accessor as each audit device that hashes writes it.
func (v *Cluster) Hashes(ctx context.Context, accessor string) ([]string, error) {
	return v.hashWith(ctx, v.names.finder.Devices, accessor)
}

// DataHashes gives a value of a request or an answer as each audit device writes it. Those are hashed even where accessors are not.
func (v *Cluster) DataHashes(ctx context.Context, value string) ([]string, error) {
	devices := v.AuditDevices()
	if len(devices) == 0 {
		return nil, revoke.ErrNoDevice
	}
	return v.hashWith(ctx, devices, value)
}

func (v *Cluster) hashWith(ctx context.Context, devices []string, value string) (hashes []string, err error) {
	for _, device := range devices {
		hash, failure := v.Nodes.Hash(ctx, device, value)
		if failure != vaultclient.None {
			return hashes, vaultcluster.ErrorOf(failure)
		}
		hashes = append(hashes, hash)
	}
	return hashes, nil
}

// Seeks is that of the index. Without one nothing is sought.
func (v *Cluster) Seeks(hash string) (seeking, unlisted bool) {
	if v.index == nil {
		return false, false
	}
	return v.index.Seeks(hash)
}

// Indexed is how many hashes of accessors are known.
func (v *Cluster) Indexed() int {
	if v.index == nil {
		return 0
	}
	return v.index.Size()
}
