package daemon

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/sirupsen/logrus"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/domain/observe"
	"custom-vault/internal/platform/report"
	"custom-vault/internal/platform/secret"
	"custom-vault/internal/platform/wait"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/respond/revoke"
	"custom-vault/internal/store"
	"custom-vault/internal/vault/conn"
	"custom-vault/internal/vault/vaultclient"
	"custom-vault/internal/vault/vaultcluster"
)

// stopper is a cluster that is asked with the responder's token. As long as nobody has made one, it is asked nothing.
type stopper struct {
	file  string
	nodes *vaultcluster.Cluster
	token *conn.Keeper
}

// newStopper makes one beside the way in which the cluster is asked otherwise; nil where the configuration has none.
func newStopper(cfg config.Config, cluster config.Cluster, ca []byte, requests *conn.RequestWriter, own *conn.Memory, lookups *vault, log logrus.FieldLogger) (*stopper, error) {
	file := cfg.ResponderToken(cluster)
	if file == "" {
		return nil, nil
	}
	clients, err := clientsOf(cfg, cluster, ca, vaultclient.NewResponder)
	if err != nil {
		return nil, err
	}
	logReport := func(what any) {
		if entry, ok := what.(report.Entry); ok {
			entry.Text = "response: " + entry.Text
			logTo(log.WithField("cluster", cluster.Name), entry)
		}
	}
	s := &stopper{file: file}
	s.nodes = vaultcluster.New(vaultcluster.Options{Nodes: clients, Namespaces: namespacesOf(cluster), Trace: requests.Of(cluster.Name), Report: report.Nobody})
	s.token = conn.New(conn.Options{
		Vault: hashing{s.nodes, lookups.nodes}, Source: conn.Source{File: file}, Name: "the responder's Vault token", Devices: hashedDevices(cluster),
		Cluster: cluster.Name, Memory: own, Report: logReport,
	})
	return s, nil
}

// hashing lets the daemon's own token ask how the responder's shows on audit devices that hash: that one may not.
type hashing struct {
	*vaultcluster.Cluster
	lookups *vaultcluster.Cluster
}

func (h hashing) Hash(ctx context.Context, device, value string) (string, vaultclient.Failure) {
	return h.lookups.Hash(ctx, device, value)
}

// tokenPollEvery is how often the daemon checks whether somebody has made the token.
const tokenPollEvery = 5 * time.Second

// run keeps the token alive until ctx ends, once there is one.
func (s *stopper) run(ctx context.Context) {
	for !s.offered() {
		if !wait.For(ctx, tokenPollEvery) {
			return
		}
	}
	var running sync.WaitGroup
	running.Go(func() { s.token.Run(ctx) })
	running.Go(func() { s.nodes.Run(ctx) })
	running.Wait()
}

// offered says whether there is a token. Whoever takes the file away wants nobody to be revoked any more.
func (s *stopper) offered() bool {
	_, err := os.Stat(s.file)
	return !errors.Is(err, fs.ErrNotExist)
}

// ready says why nothing can be asked with the token now. It is revoke.ErrNotYet where that may pass by itself.
func (s *stopper) ready() error {
	if s == nil {
		return revoke.ErrNoToken
	}
	if !s.offered() {
		return fmt.Errorf("%w: there is no file %s", revoke.ErrNoToken, s.file)
	}
	switch own := s.token.State(); {
	case own.Tried && own.Valid:
		return nil
	case own.Tried:
		return fmt.Errorf("the token in %s is not accepted by Vault: %s", s.file, own.Problem)
	}
	if _, err := secret.ReadFile(s.file); err != nil {
		return fmt.Errorf("the responder's Vault token cannot be read: %w", err)
	}
	return revoke.ErrNotYet
}

// wantsStops says whether rules may lead to a revoked token or a disabled entity.
func wantsStops(decide config.Decide) bool {
	return decide.Revoke != config.ModeObserve || decide.Disable != config.ModeObserve
}

// missing says why nothing can be done with the token, where that matters: it is there, or rules want it.
func (s *stopper) missing(wanted bool) string {
	err := s.ready()
	if err == nil || errors.Is(err, revoke.ErrNotYet) || errors.Is(err, revoke.ErrNoToken) && !wanted {
		return ""
	}
	return err.Error()
}

// unable says why custom-vault cannot revoke tokens and disable entities of a cluster; empty: it can, or is about to.
func (r *resolvers) unable(cluster string) string {
	var stops *stopper
	if v := r.clusters[cluster]; v != nil {
		stops = v.stops
	}
	if err := stops.ready(); err != nil && !errors.Is(err, revoke.ErrNotYet) {
		return err.Error()
	}
	return ""
}

// newDesk makes what revokes, disables, and enables again.
func (inst *instance) newDesk() *revoke.Desk {
	clusters := make(map[string]revoke.Cluster)
	for _, cluster := range inst.cfg.Clusters {
		v := inst.resolvers.clusters[cluster.Name]
		if v == nil || v.stops == nil {
			continue
		}
		clusters[cluster.Name] = revoke.Cluster{
			Lookups: v.nodes, Stops: v.stops.nodes, Namespaces: namespacesOf(cluster), Who: inst.whoOf(v), Ready: v.stops.ready, Changed: v.ForgetEntity,
			Ours: func(accessor string) bool {
				return slices.Contains(inst.resolvers.self(cluster.Name).Accessors, accessor)
			},
			Spares: func(who identity.Identity) string { return inst.spares(cluster.Name, who) },
		}
	}
	return revoke.New(revoke.Config{
		Store: inst.store, Clusters: clusters, ObserveOnly: inst.cfg.Decide.ObserveOnly, Took: inst.revocations.add, Again: inst.revokeAgain, Report: inst.report, EventsWritten: inst.stepWritten,
	})
}

// whoOf asks a cluster anew who somebody is. Protected people are named by their entities: as long as Vault does not
// say whose a token is, it may be theirs.
func (inst *instance) whoOf(v *vault) func(context.Context, string) (identity.Identity, error) {
	return func(ctx context.Context, key string) (identity.Identity, error) {
		who, err := v.Lookup(ctx, key)
		if n := who.Entity; err == nil && n != nil && !n.Confirmed && !n.Gone && len(inst.cfg.Declared.Protected) > 0 {
			err = fmt.Errorf("%w whose entity %s is, and declared.protected may name them (clusters[].namespaces)", errNotSaid, n.ID)
		}
		return who, err
	}
}

var errNotSaid = errors.New("vault does not say")

// revokeAgain has a plan to revoke repeated.
func (inst *instance) revokeAgain(ctx context.Context, plan response.Plan) error {
	now := time.Now()
	intent, err := response.Again(plan, now)
	if err == nil {
		err = inst.store.Commit(ctx, store.Commit{At: now, Intents: []response.Intent{intent}})
	}
	if err == nil {
		inst.responder.Wake()
	}
	return err
}

// spares says why custom-vault must not take somebody's access away: it is its own, or that of another manager's
// daemon, or the configuration protects it. Empty: it may.
func (inst *instance) spares(cluster string, who identity.Identity) string {
	self, entity := inst.resolvers.self(cluster), ""
	if who.Entity != nil {
		entity = who.Entity.ID
	}
	is := func(list []string, id string) bool { return id != "" && slices.Contains(list, id) }
	switch {
	case is(self.Accessors, who.Accessor), is(self.Accessors, who.AccessorHash), is(self.EntityIDs, entity):
		return "the token is custom-vault's own"
	case is(self.Peers, who.Accessor), is(self.Peers, entity):
		return "the token is that of custom-vault on another Wazuh manager (clusters[].peers)"
	case onlySeals(who.Policies.All):
		return "the token is that of vault-seal, which cannot seal Vault without it"
	case inst.cfg.Declared.With(inst.resolvers.directory(cluster)).Protects(who):
		return "the actor is protected (declared.protected)"
	}
	return ""
}

// onlySeals recognises the token of vault-seal by its policies, as the Wazuh rules do.
func onlySeals(policies []string) bool {
	own := slices.DeleteFunc(slices.Clone(policies), func(name string) bool { return name == "default" })
	return len(own) == 1 && (own[0] == "wazuh-seal" || own[0] == "vault-sealer")
}

// revocations are the tokens that were revoked lately, for the pipeline.
type revocations struct {
	mu   sync.Mutex
	list []observe.Revocation
}

func (r *revocations) add(one observe.Revocation) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.list = observe.Revocations(r.list, one)
}

// restore takes up what the process before has revoked.
func (r *revocations) restore(list []observe.Revocation) { r.list = list }

func (r *revocations) all() []observe.Revocation {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.list
}
