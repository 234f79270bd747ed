package revoke

import (
	"context"
	"errors"
	"slices"
	"sync"
	"testing"
	"time"

	"go.uber.org/goleak"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/domain/observe"
	"custom-vault/internal/platform/secret"
	"custom-vault/internal/respond/ledger"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/vault/vaultclient"
	"custom-vault/internal/vault/vaultcluster"
	"custom-vault/internal/vaultlookup"
	"custom-vault/test/testbed"
	"custom-vault/test/vaultfake"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// start is when the tests begin.
var start = time.Date(2026, 11, 24, 14, 0, 0, 0, time.UTC)

// world is a simulated Vault, what is kept, and a clock that is set by hand. It can die at any moment: then nothing
// more gets through until it lives again.
type world struct {
	t     *testing.T
	fake  *vaultfake.Server
	looks *vaultcluster.Cluster
	stops *vaultcluster.Cluster
	who   *vaultlookup.Resolver
	took  []observe.Revocation

	namespaces []string

	now    time.Time
	spares map[string]string // by accessor or entity
	ready  error
	closed bool // decide.observe_only

	mu        sync.Mutex
	life      int // operations until it dies; negative: it lives on
	offspring []Offspring
	kept      map[string]Disabled
	entries   []ledger.Entry
	events    []string
	plans     []response.Plan
	again     []string // plans that are to be repeated
}

var errDead = errors.New("the process was killed")

func newWorld(t *testing.T, namespaces ...string) *world {
	t.Helper()
	w := &world{t: t, fake: vaultfake.ForTest(t, vaultfake.Good), now: start, namespaces: namespaces,
		spares: make(map[string]string), life: -1, kept: make(map[string]Disabled)}
	w.looks = vaultcluster.New(vaultcluster.Options{Nodes: []*vaultclient.Client{testbed.Client(t, w.fake)}, Namespaces: namespaces})
	w.fake.Own("hvs.RESPONDER", "responder", map[string]any{})
	client, err := vaultclient.NewResponder(vaultclient.Config{Address: w.fake.URL, CAPEM: w.fake.CAPEM, Token: secret.New([]byte("hvs.RESPONDER")), Timeout: 2 * testbed.Patience})
	if err != nil {
		t.Fatal(err)
	}
	w.stops = vaultcluster.New(vaultcluster.Options{Nodes: []*vaultclient.Client{client}, Namespaces: namespaces})
	if w.who, err = vaultlookup.New(vaultlookup.Options{Vault: w.looks, Namespaces: namespaces, Deadline: testbed.Patience}); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { w.who.Close(); w.looks.Close(); w.stops.Close() })
	return w
}

// desk is one process.
func (w *world) desk() *Desk {
	return New(Config{
		Store: mortalStore{w}, Now: func() time.Time { return w.now }, ObserveOnly: w.closed, Took: func(r observe.Revocation) { w.took = append(w.took, r) },
		Again: func(_ context.Context, p response.Plan) error { w.again = append(w.again, p.ID); return nil },
		Clusters: map[string]Cluster{"prod": {
			Namespaces: w.namespaces,
			Lookups:    mortalVault{w, w.looks}, Responder: mortalVault{w, w.stops}, Ready: func() error { return w.ready }, Changed: w.who.ForgetEntity,
			Who: func(ctx context.Context, key string) (identity.Identity, error) {
				if !w.lives() {
					return identity.Identity{}, errDead
				}
				return w.who.Lookup(ctx, key)
			},
			Spares: func(who identity.Identity) string {
				if why := w.spares[who.Accessor]; why != "" || who.Entity == nil {
					return why
				}
				return w.spares[who.Entity.ID]
			},
			Ours: func(accessor string) bool { return accessor == vaultfake.OwnAccessor },
		}},
	})
}

// lives says whether the process still does one more thing.
func (w *world) lives() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.life > 0 {
		w.life--
	}
	return w.life != 0
}

// mortalVault asks Vault. Whoever dies meanwhile does not get the answer.
type mortalVault struct {
	w *world
	*vaultcluster.Cluster
}

func (v mortalVault) ReadIn(ctx context.Context, namespace, path string) (vaultcluster.Fields, vaultclient.Failure) {
	if !v.w.lives() {
		return nil, vaultclient.Canceled
	}
	return v.Cluster.ReadIn(ctx, namespace, path)
}

func (v mortalVault) Write(ctx context.Context, path string, body map[string]any) (vaultcluster.Fields, vaultclient.Failure) {
	if !v.w.lives() {
		return nil, vaultclient.Canceled
	}
	return v.Cluster.Write(ctx, path, body)
}

func (v mortalVault) Submit(ctx context.Context, namespace, path string, body map[string]any) vaultclient.Failure {
	if !v.w.lives() {
		return vaultclient.Canceled
	}
	failure := v.Cluster.Submit(ctx, namespace, path, body)
	if !v.w.lives() {
		return vaultclient.Canceled
	}
	return failure
}

// mortalStore keeps things in memory.
type mortalStore struct{ *world }

func (s mortalStore) OffspringOf(_ context.Context, _ string, accessors ...string) (found []Offspring, err error) {
	for _, o := range s.offspring {
		if slices.Contains(accessors, o.Parent) {
			found = append(found, o)
		}
	}
	return found, nil
}

func (s mortalStore) Revocations(context.Context, time.Time) ([]response.Plan, error) {
	return s.plans, nil
}

func (s mortalStore) KeepDisabled(_ context.Context, d Disabled) error {
	if !s.lives() {
		return errDead
	}
	s.mu.Lock()
	s.kept[d.Plan] = d
	s.mu.Unlock()
	if !s.lives() {
		return errDead
	}
	return nil
}

func (s mortalStore) EndDisabled(ctx context.Context, d Disabled, _ time.Time, entry ledger.Entry, events ...event.Message) error {
	if !s.lives() {
		return errDead
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.kept[d.Plan], s.entries = d, append(s.entries, entry)
	for _, e := range events {
		s.events = append(s.events, string(e.Body))
	}
	return nil
}

func (s mortalStore) Disabled(_ context.Context, plan string) ([]Disabled, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	var all []Disabled
	for _, d := range s.kept {
		if d.Ended.IsZero() || d.Plan == plan {
			all = append(all, d)
		}
	}
	slices.SortFunc(all, func(a, b Disabled) int { return a.Until.Compare(b.Until) })
	return all, nil
}

// does takes steps of an act until it is done, nothing more can be done, or nothing changes any more.
func (w *world) does(act response.Act, plan string, trigger response.Trigger, before response.Progress) (now response.Progress, err error) {
	w.t.Helper()
	now = before
	for range 5 {
		if now, err = act.Step(w.t.Context(), response.Task{Plan: plan, Cluster: "prod", Trigger: trigger, Before: now}); err != nil || now.Final || done(now) {
			return now, err
		}
	}
	return now, nil
}

func done(p response.Progress) bool {
	return len(p.Things) > 0 && !slices.ContainsFunc(p.Things, func(t response.Thing) bool { return t.Proved.IsZero() })
}

func bobs(accessor string) response.Trigger {
	return response.Trigger{
		Subject: "entity:bob", Incident: "inc-1", Whom: response.Whom{Accessor: accessor, Entity: bobsEntity}, Decision: escalation.Decision{For: 3600},
	}
}

const bobsEntity = "11111111-2222-3333-4444-555555555555"

// bob has a token, and an entity.
func (w *world) bob() {
	w.fake.Entity(bobsEntity, map[string]any{"name": "bob", "disabled": false, "last_update_time": "2026-11-24T10:00:00Z"})
	w.fake.Token("bobs", map[string]any{"entity_id": bobsEntity, "path": "auth/userpass/login/bob", "display_name": "userpass-bob"})
}

func (w *world) count(path string) int { return w.fake.Count(path) }
