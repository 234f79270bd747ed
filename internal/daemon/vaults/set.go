// Package vaults is the Vault clusters of one configuration, as the daemon and its commands ask them: who acted, whom a
// name fits, which nodes there are, and what is wrong with the way there. Every request goes through package conn.
package vaults

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/sirupsen/logrus"

	"custom-vault/internal/config"
	"custom-vault/internal/daemon/pins"
	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/pipeline/screen"
	"custom-vault/internal/platform/wait"
	"custom-vault/internal/respond/revoke"
	"custom-vault/internal/vault/conn"
	"custom-vault/internal/vaultlookup"
)

// Set is all clusters of one configuration. It is safe for concurrent use.
type Set struct {
	Clusters map[string]*Cluster // those that we have a token for
	Retry    wait.Signal         // lookups that gave too little may give more now

	cfg    config.Config
	own    conn.Own
	pins   *pins.Book
	record *vaultlookup.Resolver // knows no Vault: identities come from the record
	peers  map[string][]string   // by cluster: accessors and entities of other managers' tokens

	sealers sync.Mutex // held while the tokens of vault-seal are read and written back
}

// New connects to no cluster yet. cas are the certificates of each cluster's ca_file.
func New(cfg config.Config, cas map[string][]byte, own conn.Own, log logrus.FieldLogger) (*Set, error) {
	record, err := vaultlookup.New(vaultlookup.Options{})
	if err != nil {
		return nil, err
	}
	s := &Set{Clusters: make(map[string]*Cluster), Retry: wait.NewSignal(), cfg: cfg, own: own, record: record,
		peers: make(map[string][]string)}
	for _, cluster := range cfg.Clusters {
		for _, peer := range cluster.Peers {
			s.peers[cluster.Name] = append(s.peers[cluster.Name], peer.Accessor+peer.Entity) // one of them is empty
		}
		if !cluster.HasToken() {
			continue
		}
		v, err := open(cfg, cluster, cas[cluster.Name], own, log)
		if err != nil {
			s.Close()
			return nil, fmt.Errorf("cluster %s: %w", cluster.Name, err)
		}
		v.retry, s.Clusters[cluster.Name] = s.Retry, v
	}
	return s, nil
}

// FromCache answers for an alert of a cluster without asking Vault; where there is no cluster, or no token for it, from
// the record alone.
func (s *Set) FromCache(cluster string, a *alert.Alert, own bool) (who identity.Identity, more bool) {
	v, ok := s.Clusters[cluster]
	if !ok {
		return s.record.FromCache(a)
	}
	v.InvalidateBy(a.Record) // what it changed is not believed from the cache any more
	if own {
		return v.Recorded(a), false
	}
	return v.FromCache(a)
}

// Recognize answers by the record, and by what Vault has said of the same entity before.
func (s *Set) Recognize(cluster string, a *alert.Alert) (who identity.Identity, ok bool) {
	if v, ok := s.Clusters[cluster]; ok {
		return v.Recognize(a)
	}
	return who, false
}

// Ask asks the cluster's Vault.
func (s *Set) Ask(ctx context.Context, cluster string, a *alert.Alert, purpose vaultlookup.Purpose) identity.Identity {
	if v, ok := s.Clusters[cluster]; ok {
		return v.ResolveFor(ctx, a, purpose)
	}
	return s.record.Resolve(ctx, a) // it was asked once, under another configuration
}

// Self is how our own tokens for a cluster show in its audit records, those of earlier daemons included.
func (s *Set) Self(cluster string) screen.Self {
	marks := s.own.Memory.Marks(cluster)
	self := screen.Self{Accessors: marks.Present, Replaced: marks.Replaced, Peers: s.peers[cluster]}
	if v, ok := s.Clusters[cluster]; ok && v.cfg.AppRole.RoleID != "" {
		if entity := v.Token.State().EntityID; entity != "" {
			self.EntityIDs = []string{entity}
		}
	}
	return self
}

// Protection is whom no response may touch at a cluster, as of now.
func (s *Set) Protection(cluster string) revoke.Protection {
	p := revoke.Protection{
		Accessors: s.own.Memory.Marks(cluster).Present, Peers: s.peers[cluster], Declared: s.cfg.Declared.With(s.Directory(cluster)),
	}
	v, ok := s.Clusters[cluster]
	if !ok {
		return p
	}
	p.Sealers = v.sealerAccessors(s.own.Memory.Sealers(cluster))
	tokens := []conn.State{v.Token.State()}
	if v.Responder != nil {
		tokens = append(tokens, v.Responder.Token.State())
	}
	for _, token := range tokens {
		p.Carried = append(p.Carried, revoke.Carried{Entity: token.EntityID, ChildSince: token.ChildSince})
	}
	return p
}

// KnowsOwn reports whether a cluster has ever told how our own token shows there, on devices that hash accessors too.
// One that is never asked need not.
func (s *Set) KnowsOwn(cluster string) bool {
	v, asked := s.Clusters[cluster]
	if !asked {
		return true
	}
	self := s.Self(cluster)
	return len(self.EntityIDs) > 0 || slices.ContainsFunc(self.Accessors, func(accessor string) bool {
		return !v.hashed ||
			alert.Hashed(accessor)
	})
}

// Begin gets the daemon's tokens, and learns how they show. A cluster that hangs keeps no other one waiting.
func (s *Set) Begin(ctx context.Context) error {
	return s.each(func(v *Cluster) error {
		var resolving sync.WaitGroup
		defer resolving.Wait()
		resolving.Go(func() { v.resolveNodes(ctx) })
		return v.Token.Begin(ctx)
	})
}

// BeginResponding gets both tokens of each cluster for a command that revokes without the daemon. A token that Vault does not accept
// shows when it is used.
func (s *Set) BeginResponding(ctx context.Context) {
	_ = s.each(func(v *Cluster) error {
		err := v.Token.Begin(ctx)
		if v.Responder != nil && v.Responder.offered() {
			err = errors.Join(err, v.Responder.Token.Begin(ctx))
		}
		return err
	})
}

// Login gets the tokens for a command that asks once and ends.
func (s *Set) Login(ctx context.Context) error {
	return s.each(func(v *Cluster) error { return v.Token.Login(ctx) })
}

// Run keeps the tokens alive, and the names and the index of each cluster fresh, until ctx ends.
func (s *Set) Run(ctx context.Context) {
	_ = s.each(func(v *Cluster) error { v.run(ctx, s.cfg.Declared); return nil })
}

// each calls do for all clusters at once.
func (s *Set) each(do func(*Cluster) error) error {
	var running sync.WaitGroup
	errs := make([]error, len(s.cfg.Clusters))
	for i, cluster := range s.cfg.Clusters {
		if v, ok := s.Clusters[cluster.Name]; ok {
			running.Go(func() {
				if err := do(v); err != nil {
					errs[i] = fmt.Errorf("cluster %s: %w", cluster.Name, err)
				}
			})
		}
	}
	running.Wait()
	return errors.Join(errs...)
}

// Close ends the lookups that are under way, and closes the connections.
func (s *Set) Close() {
	for _, v := range s.Clusters {
		v.close()
	}
	s.record.Close()
}
