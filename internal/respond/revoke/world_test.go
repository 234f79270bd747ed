package revoke_test

import (
	"cmp"
	"context"
	"crypto/sha256"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"go.uber.org/goleak"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/domain/lineage"
	"custom-vault/internal/platform/secret"
	"custom-vault/internal/respond/responder"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/respond/revoke"
	"custom-vault/internal/store"
	"custom-vault/internal/store/sqlite"
	"custom-vault/internal/vault/sealwatch"
	"custom-vault/internal/vault/vaultclient"
	"custom-vault/internal/vault/vaultcluster"
	"custom-vault/internal/vaultlookup"
	"custom-vault/test/testbed"
	"custom-vault/test/vaultfake"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

const (
	bobsEntity = "11111111-2222-3333-4444-555555555555"
	thief      = "198.51.100.7"
)

// world is a simulated Vault in which bob has a token and an entity, and a responder with this driver and a store.
type world struct {
	logLags          atomic.Bool
	responder.Prober // no node is asked

	t         *testing.T
	fake      *vaultfake.Server
	who       *vaultlookup.Resolver
	store     *store.Store
	driver    *revoke.Driver
	responder *responder.Responder
	site      response.Site
	took      revoke.Recent

	mu     sync.Mutex
	spares map[string]string // by accessor or entity
	ready  error
	armed  map[escalation.Action]struct{}
}

func newWorld(t *testing.T, namespaces ...string) *world {
	t.Helper()
	w := &world{
		t: t, fake: vaultfake.ForTest(t, vaultfake.Good), spares: map[string]string{vaultfake.OwnAccessor: "it is our own"},
		armed: map[escalation.Action]struct{}{escalation.Revoke: {}, escalation.Disable: {}},
		site: response.Site{
			Targets: []response.Target{{Name: "prod"}}, StaleAfter: 15 * time.Minute,
			Budgets: map[escalation.Action]escalation.Budget{escalation.Revoke: {Hour: 3, Day: 3}, escalation.Disable: {Hour: 3, Day: 3}},
		},
	}
	w.setEntity(false, time.Now().Add(-time.Hour))
	w.fake.Token("bobs", map[string]any{"entity_id": bobsEntity, "path": "auth/userpass/login/bob", "display_name": "userpass-bob"})
	w.fake.Own("hvs.RESPONDER", "responder", map[string]any{})
	looks := vaultcluster.New(vaultcluster.Options{Nodes: []*vaultclient.Client{testbed.Client(t, w.fake)}, Namespaces: namespaces})
	client, err := vaultclient.NewResponder(vaultclient.Config{
		Address: w.fake.URL, CAPEM: w.fake.CAPEM, Token: secret.New([]byte("hvs.RESPONDER")), Timeout: 2 * testbed.Patience,
	})
	w.must(err)
	acts := vaultcluster.New(vaultcluster.Options{Nodes: []*vaultclient.Client{client}, Namespaces: namespaces})
	w.who, err = vaultlookup.New(vaultlookup.Options{Vault: looks, Namespaces: namespaces, Deadline: testbed.Patience})
	w.must(err)
	dir := t.TempDir()
	w.must(os.Chmod(dir, 0o700))
	w.store, err = sqlite.Open(t.Context(), dir)
	w.must(err)
	t.Cleanup(func() { w.who.Close(); looks.Close(); acts.Close(); w.store.Close() })
	logged := func(string) bool { return !w.logLags.Load() }
	w.driver = &revoke.Driver{Store: w.store, Logged: logged, Clusters: map[string]revoke.Cluster{"prod": {
		Namespaces: namespaces, Lookups: looks, Responder: acts, Who: w.who.Lookup, Changed: w.who.ForgetEntity,
		Hashes: func(context.Context, string) ([]string, error) { return nil, nil },
		Seeks:  func(string) (bool, bool) { return false, false },
		Ready: func() error {
			w.mu.Lock()
			defer w.mu.Unlock()
			return w.ready
		},
		Spares: func(who identity.Identity) string {
			return w.spares[who.Accessor] + w.spares[revoke.WhomOf(who).Entity]
		},
	}}}
	return w
}

func (w *world) must(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatal(err)
	}
}

func (*world) Words(string) map[string]sealwatch.Word { return nil }

// run starts the responder, unless it runs.
func (w *world) run() *responder.Responder {
	if w.responder == nil {
		w.responder = responder.New(responder.Config{
			Site: w.site, Store: w.store, Prober: w, Vault: w.driver.Do, Took: w.took.Add,
			Guards: func(context.Context, string, *alert.Alert) (escalation.State, error) {
				return escalation.State{Cluster: "prod", Armed: w.armed, StaleAfter: w.site.StaleAfter}, nil
			},
		})
		var running sync.WaitGroup
		running.Go(func() { _ = w.responder.Run(w.t.Context()) })
		w.t.Cleanup(running.Wait)
	}
	return w.responder
}

func bobs(accessor string, lasts time.Duration) response.Trigger {
	return response.Trigger{
		Plan: response.NewPlanID(), Subject: "entity:bob", Incident: "inc-1", From: thief,
		Whom: response.Whom{Accessor: accessor, Entity: bobsEntity}, Decision: escalation.Decision{For: int64(lasts.Seconds())},
		Evidence: response.Evidence{Alerted: time.Now()},
	}
}

// order is a person's, and returns when its goal has ended.
func (w *world) order(action escalation.Action, t response.Trigger) response.Standing {
	w.t.Helper()
	intent, err := response.NewCommanded(response.Command{By: "alice", Why: "theft", Cluster: "prod", Action: action}, t, time.Now())
	w.must(err)
	w.must(w.run().Order(w.t.Context(), intent))
	return w.await(t.Plan)
}

// decide is a rule's, and returns the id of the plan at once.
func (w *world) decide(action escalation.Action, t response.Trigger) string {
	w.t.Helper()
	t.Decision.Action, t.Decision.Wanted, t.Decision.Rule = action, action, "theft"
	intent, err := response.NewIntent(sha256.Sum256([]byte(t.Plan)), "prod", t, time.Now())
	w.must(err)
	w.must(w.store.Commit(w.t.Context(), store.Commit{At: time.Now(), Intents: []response.Intent{intent}}))
	w.run().Wake()
	return t.Plan
}

func (w *world) await(plan string) (s response.Standing) {
	w.t.Helper()
	testbed.Until(w.t, "the goal ends", func() (found bool) {
		s, found, _ = w.responder.Standing(w.t.Context(), plan)
		return found && s.Over()
	})
	return s
}

// log has the audit log tell of credentials. By default bob's token has just made them, from the thief's address.
func (w *world) log(made ...lineage.Edge) {
	w.t.Helper()
	for i := range made {
		m := &made[i]
		if m.Cluster = "prod"; m.Parent == "" {
			m.Parent, m.ParentEntity = "bobs", bobsEntity
		}
		m.Kind = cmp.Or(m.Kind, lineage.Token)
		if m.At.IsZero() {
			m.At, m.Address = time.Now().Add(-time.Minute), thief
		}
	}
	w.must(w.store.Commit(w.t.Context(), store.Commit{At: time.Now(), Edges: made}))
}

// use has the audit log show that a credential was presented, some time from now.
func (w *world) use(credential, address string, after time.Duration) {
	w.t.Helper()
	use := lineage.Use{Cluster: "prod", Credential: credential, Address: address, At: time.Now().Add(after)}
	w.must(w.store.Commit(w.t.Context(), store.Commit{At: time.Now(), Uses: []lineage.Use{use}}))
}

func (w *world) orphan(made lineage.Edge) {
	w.t.Helper()
	w.fake.Token(made.Child, map[string]any{"path": "auth/token/create-orphan", "orphan": true})
	made.Bond = lineage.BondOrphan
	w.log(made)
}

func (w *world) alive(accessor string) bool {
	_, err := w.who.Lookup(vaultcluster.Urgent(w.t.Context()), accessor)
	return err == nil
}

func (w *world) setEntity(disabled bool, at time.Time) {
	w.fake.Entity(bobsEntity, map[string]any{"name": "bob", "disabled": disabled, "last_update_time": at.Format(time.RFC3339Nano)})
}

// holdEnd waits until the hold of a plan has ended, and says how.
func (w *world) holdEnd(plan string) (how string) {
	w.t.Helper()
	testbed.Until(w.t, "the hold ends", func() bool {
		stored, err := w.store.Goals(w.t.Context(), time.Time{})
		w.must(err)
		if i := slices.IndexFunc(stored.Holds, func(h response.Hold) bool { return h.Plan == plan }); i >= 0 {
			how = stored.Holds[i].How
		}
		return how != ""
	})
	return how
}

// names are those of what a goal has proved, or else of what it has left.
func names(s response.Standing, proved bool) (all []string) {
	for _, thing := range s.Nodes {
		if (thing.State == "done") == proved {
			all = append(all, thing.Name)
		}
	}
	slices.Sort(all)
	return all
}

func (w *world) revocations() int { return w.fake.Count("auth/token/revoke-accessor") }
