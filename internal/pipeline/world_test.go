package pipeline

import (
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/domain/rules"
	"custom-vault/internal/pipeline/screen"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/store"
	"custom-vault/internal/store/sqlite"
	"custom-vault/internal/store/storetest"
	"custom-vault/internal/vault/conn"
	"custom-vault/internal/vaultlookup"
	"custom-vault/internal/wazuh/source"
)

// recordedAt is shortly after the last line of bob's story, as it was recorded on a real manager: he logs in, lists,
// and reads a secret ten times, which rule 100617 tells on the tenth. (Vault's own records are older than the alerts by
// the time between the two recordings.)
var recordedAt = time.Date(2026, 11, 24, 14, 39, 45, 0, time.UTC)

// bobsLines are the lines of alerts.json, 16 of them. The last but three is the frequency alert.
func bobsLines(t testing.TB) []string {
	t.Helper()
	file, err := os.Open("testdata/bob-story.alerts.jsonl.gz")
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	unzip, err := gzip.NewReader(file)
	if err != nil {
		t.Fatal(err)
	}
	text, err := io.ReadAll(unzip)
	if err != nil {
		t.Fatal(err)
	}
	return strings.Split(strings.TrimSuffix(string(text), "\n"), "\n")
}

// lineOf is an alert of a rule about a read by an accessor; every name makes another line. An alert of a frequency rule
// carries the nine records that the rule counted before, as analysisd writes them.
func lineOf(name, rule string, level int, accessor string) string {
	counted := ""
	if rule == "100617" || rule == "100618" {
		var earlier []string
		for i := range 9 {
			earlier = append(earlier, recordOf(fmt.Sprintf("%s-%d", name, 9-i), accessor, "request"))
		}
		counted = fmt.Sprintf(`"previous_output":%s,`, quoted(strings.Join(earlier, "\n")))
	}
	record := recordOf(name, accessor, "response")
	if rule == "100618" {
		record = strings.Replace(record, `"read"`, `"delete"`, 1)
	}
	return fmt.Sprintf(`{"timestamp":"2026-11-24T14:39:40.000+0000","rule":{"level":%d,"description":"d","id":%q,"groups":["vault"]},`+
		`"agent":{"id":"001","name":"vault-1"},"manager":{"name":"m"},"id":"1.%s",%s"full_log":%s,"decoder":{"name":"vault-audit"},"location":"/var/log/vault_audit.log"}`,
		level, rule, name, counted, quoted(record))
}

// recordOf is the audit record of a read.
func recordOf(name, accessor, kind string) string {
	return fmt.Sprintf(`{"auth":{"accessor":"%s"},"request":{"id":"r-%s","operation":"read","path":"secret/data/x"},"time":"2026-11-24T14:39:39Z","type":%q}`,
		accessor, name, kind)
}

// quoted is text as a JSON string.
func quoted(text string) string { return strconv.Quote(text) }

func echoOf(eventID string) string {
	return fmt.Sprintf(`{"timestamp":"2026-11-24T14:39:40.000+0000","rule":{"level":3,"id":"100630","groups":["vault_enriched"]},"id":"1.e",`+
		`"decoder":{"name":"json"},"location":"custom-vault","data":{"integration":"custom-vault","custom_vault":{"event":"enriched","event_id":%q}}}`, eventID)
}

// batchOf is what a source yields for some lines.
func batchOf(from, cursor string, texts ...string) source.Batch {
	lines := make([]source.Line, len(texts))
	for i, text := range texts {
		lines[i].Text = []byte(text)
	}
	batch := source.Parse(from, lines...)
	batch.Cursor = source.Cursor(cursor)
	return batch
}

// jobOf is a job of alerts.json.
func (w *world) jobOf(cursor string, texts ...string) *job {
	return w.newJob(batchOf("alerts", cursor, texts...))
}

// jobSince is one of a source that was last caught up at a time.
func (w *world) jobSince(since time.Time, text string) *job {
	batch := batchOf("alerts", "b", text)
	batch.Since = since
	return w.newJob(batch)
}

// clock stands still until it is moved.
type clock struct {
	mu sync.Mutex
	at time.Time
}

func (c *clock) now() time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.at
}

func (c *clock) pass(d time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.at = c.at.Add(d)
}

// vault is a Resolver that knows every accessor that it is asked about, and remembers none.
type vault struct {
	mu    sync.Mutex
	asked map[string]int // by request id
}

func (v *vault) FromCache(_ string, a *alert.Alert, own bool) (identity.Identity, bool) {
	accessor := a.Record.Actor().Accessor
	return identity.Identity{V: identity.Version, Rung: identity.RungRecord, Confidence: identity.Recorded, Accessor: accessor}, !own && accessor != ""
}

func (v *vault) Ask(_ context.Context, _ string, a *alert.Alert, _ vaultlookup.Purpose) identity.Identity {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.asked == nil {
		v.asked = make(map[string]int)
	}
	v.asked[a.Record.RequestID]++
	return identity.Identity{
		V: identity.Version, Rung: identity.RungAccessor, Confidence: identity.Confirmed, Accessor: a.Record.Actor().Accessor,
		Token: identity.Token{DisplayName: "userpass-bob", State: identity.StateLive},
	}
}

// entities is a vault in which the accessors bob.1 and bob.2 belong to the entity bob.
type entities struct{ *vault }

func (e entities) Ask(ctx context.Context, cluster string, a *alert.Alert, purpose vaultlookup.Purpose) identity.Identity {
	who := e.vault.Ask(ctx, cluster, a, purpose)
	id, _, _ := strings.Cut(who.Accessor, ".")
	who.Entity = &identity.Entity{ID: id, Confirmed: true}
	return who
}

// readAt is a single read at a second of the minute in which lineOf's are.
func readAt(name, accessor string, second int) string {
	return strings.ReplaceAll(lineOf(name, "100611", 3, accessor), "14:39:39Z", fmt.Sprintf("14:39:%02dZ", second))
}

// revokesReaders adds a rule that revokes a token for a single read.
func revokesReaders(t testing.TB, mode config.Mode) func(*config.Config) {
	t.Helper()
	file := filepath.Join(t.TempDir(), "rules.yml")
	const text = `rules: [{name: reader, when: 'rule.id == "100611"', severity: 14, action: revoke, cooldown: 10m}]`
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return func(c *config.Config) { c.Decide.Rules, c.Decide.Revoke = append(c.Decide.Rules, file), mode }
}

// faulty is a store that fails when it is told to.
type faulty struct {
	*store.Store
	mu      sync.Mutex
	commits int    // that fail from now on
	reads   string // the method that fails once
	tried   int    // commits
}

var errFault = fmt.Errorf("the test's fault")

func (f *faulty) Commit(ctx context.Context, c store.Commit) error {
	f.mu.Lock()
	f.tried++
	fail := f.commits > 0
	f.commits--
	f.mu.Unlock()
	if fail {
		return errFault
	}
	return f.Store.Commit(ctx, c)
}

func (f *faulty) fails(method string) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.reads != method {
		return false
	}
	f.reads = ""
	return true
}

func (f *faulty) Known(ctx context.Context, alerts []*alert.Alert) (map[alert.Key]bool, error) {
	if f.fails("Known") {
		return nil, errFault
	}
	return f.Store.Known(ctx, alerts)
}

func (f *faulty) LastIncidents(ctx context.Context, cluster string, subjects []string) (map[string]*incident.Incident, error) {
	if f.fails("LastIncident") {
		return nil, errFault
	}
	return f.Store.LastIncidents(ctx, cluster, subjects)
}

func (f *faulty) PlanState(ctx context.Context, cluster string, action escalation.Action, since time.Time) (store.PlanState, error) {
	if f.fails("PlanState") {
		return store.PlanState{}, errFault
	}
	return f.Store.PlanState(ctx, cluster, action, since)
}

// notes are the ids of our own requests.
type notes struct {
	screen.NopRequestLog
	ids   []string
	since time.Time
}

func (n *notes) Read(time.Time) (fresh []conn.LogEntry, since time.Time) {
	for _, id := range n.ids {
		fresh = append(fresh, conn.LogEntry{ID: id})
	}
	n.ids = nil
	return fresh, n.since
}

// world is a line of stages with a real store, in which sealing is armed as the article has it.
type world struct {
	*Pipeline
	store *faulty
	vault *vault
	notes *notes
	clock *clock
	halt  string
	woken [2]int // events and intents that Committed told
}

// emptyDatabase is migrated once: that takes longer than most tests.
var emptyDatabase = sync.OnceValues(func() ([]byte, error) {
	dir, err := os.MkdirTemp("", "pipeline")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	s, err := sqlite.Open(context.Background(), dir)
	if err != nil {
		return nil, err
	}
	if err := s.Close(); err != nil {
		return nil, err
	}
	return os.ReadFile(filepath.Join(dir, "state.db"))
})

var compiledRules sync.Map // names of sets and files → func() (*rules.Set, error)

// loadRules compiles each list of rules once.
func loadRules(names []string) (*rules.Set, error) {
	load, _ := compiledRules.LoadOrStore(strings.Join(names, " "), sync.OnceValues(func() (*rules.Set, error) {
		return rules.Load(os.ReadFile, names...)
	}))
	return load.(func() (*rules.Set, error))()
}

func newWorld(t testing.TB, change ...func(*config.Config)) *world {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "state")
	if err := os.Mkdir(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	empty, err := emptyDatabase()
	if err := errors.Join(err, os.WriteFile(filepath.Join(dir, "state.db"), empty, 0o600)); err != nil {
		t.Fatal(err)
	}
	s, err := sqlite.Open(t.Context(), dir)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { s.Close() })
	w := &world{store: &faulty{Store: s}, vault: new(vault), clock: &clock{at: recordedAt}, halt: filepath.Join(dir, "halted")}
	cfg := config.Default()
	cfg.Clusters = []config.Cluster{{
		Name: "prod", Nodes: []config.Node{{Name: "vault-1", Agent: "001"}},
		Sources: []config.Source{
			{Agent: "001", Location: "/var/log/vault_audit.log", Kind: config.SourceAudit},
			{Agent: "001", Location: "/var/log/vault/vault.log", Kind: config.SourceServer},
		},
	}}
	cfg.Decide.Rules, cfg.Decide.Seal, cfg.Decide.HaltFile, cfg.Decide.StaleAfter = config.RuleSets{"article"}, config.ModeArmed, w.halt, time.Hour
	cfg.Store.Dir = dir
	for _, c := range change {
		c(&cfg)
	}
	set, err := loadRules(cfg.Decide.Rules)
	if err != nil {
		t.Fatal(err)
	}
	w.notes = new(notes)
	own := screen.New(func(string) screen.Self { return screen.Self{Accessors: []string{"our-accessor"}} }, w.notes)
	w.Pipeline = New(cfg, Deps{
		Store: w.store, Resolver: w.vault, Screen: own, Rules: set.RuleSet, Now: w.clock.now,
		Hooks: Hooks{Committed: func(events, intents int) { w.woken[0] += events; w.woken[1] += intents }},
	})
	return w
}

func (w *world) handle(t testing.TB, texts ...string) Result {
	t.Helper()
	result, err := w.Take(t.Context(), batchOf("alerts", "b", texts...))
	if err != nil {
		t.Fatal(err)
	}
	return result
}

// outbox tells the events that are due, kind by kind.
func (w *world) outbox(t testing.TB) map[string]string {
	t.Helper()
	rows, err := w.store.Outbox(event.Analysisd).Due(t.Context(), w.clock.now(), 1_000_000)
	if err != nil {
		t.Fatal(err)
	}
	events := make(map[string]string)
	for _, row := range rows {
		events[row.EventID] = string(row.Body)
	}
	return events
}

// intents takes all intents to seal that wait.
func (w *world) intents(t testing.TB) []response.Intent {
	t.Helper()
	return w.intentsTo(t, escalation.Seal)
}

func (w *world) intentsTo(t testing.TB, act escalation.Action) []response.Intent {
	t.Helper()
	var all []response.Intent
	for {
		intent, ok := storetest.NextIntent(t, w.store.Store, "prod", act)
		if !ok {
			return all
		}
		all = append(all, intent)
		storetest.DropIntent(t, w.store.Store, intent.ID)
	}
}

// signalling tells of commits that were tried.
type signalling struct {
	*faulty
	tried chan<- struct{}
}

func (s signalling) Commit(ctx context.Context, c store.Commit) error {
	err := s.faulty.Commit(ctx, c)
	select {
	case s.tried <- struct{}{}:
	default:
	}
	return err
}

// again asks once more about the alerts that wait, as Run does it beside the line.
func (w *world) again(t testing.TB, signalled bool) {
	t.Helper()
	w.retryOnce(t.Context(), signalled, func(found []answer) { w.decideAgain(t.Context(), found) })
}
