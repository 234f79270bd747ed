package watch

import (
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/sirupsen/logrus"

	"custom-vault/internal/config"
	"custom-vault/internal/daemon/canary"
	"custom-vault/internal/daemon/lockouts"
	"custom-vault/internal/daemon/vaults"
	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/domain/declared"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/domain/loss"
	"custom-vault/internal/domain/wazuh"
	"custom-vault/internal/notify"
	"custom-vault/internal/notify/analysisd"
	"custom-vault/internal/notify/publish"
	"custom-vault/internal/platform/report"
	"custom-vault/internal/respond/activeresponse"
	"custom-vault/internal/respond/responder"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/store"
	"custom-vault/internal/vault/conn"
	"custom-vault/internal/vault/sealwatch"
	"custom-vault/internal/vault/vaultclient"
	"custom-vault/internal/vault/vaultcluster"
	"custom-vault/internal/vaultlookup"
	"custom-vault/internal/wazuh/indexer"
	"custom-vault/internal/wazuh/manager"
	"custom-vault/internal/wazuhapi"
)

// check is a component in some state, reporting its faults.
type check func(t *testing.T, r *catalog.Report)

const prod = "prod"

// ofManagers are the faults that the tests of packages managers and postgres show. They are known at once, from the database.
var ofManagers = []string{
	"no-leader", "manager-silent", "manager-differs", "manager-faulty", "manager-unready", "database-encoding", "alert-quarantined",
}

// ofCarriers are the faults that the tests of package carriers show, and find kept after a restart.
var ofCarriers = []string{"direct-away", "direct-refuses", "scale-impossible", "liveness-unseals", "scale-undone", "scale-without-volumes"}

// run gives what a check reports in a daemon that has run for so long. The clock is synctest's.
func (c check) run(t *testing.T, up time.Duration) (r *catalog.Report) {
	synctest.Test(t, func(t *testing.T) {
		r = &catalog.Report{Now: time.Now(), Started: time.Now().Add(-up), Loaded: time.Now().Add(-up)}
		c(t, r)
	})
	return r
}

// epoch is when a bubble of synctest begins.
var epoch = time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)

func ago(d time.Duration) time.Time { return epoch.Add(-d) }

func by(report func(*catalog.Report)) check {
	return func(_ *testing.T, r *catalog.Report) { report(r) }
}

func all(checks ...check) check {
	return func(t *testing.T, r *catalog.Report) {
		for _, c := range checks {
			c(t, r)
		}
	}
}

func configWith(mode config.Mode) config.Config {
	cfg := config.Default()
	cfg.Decide.Seal, cfg.Decide.ArmedNode = mode, "wazuh-1"
	cfg.Clusters = []config.Cluster{{Name: prod, Nodes: []config.Node{{Name: "vault-1", Address: "https://127.0.0.1:1", Agent: "001"}}}}
	return cfg
}

func source(err error, since time.Duration, lag int64, read bool) check {
	return by(func(r *catalog.Report) {
		var s Sources
		s.Set("alerts", err)
		r.Now = r.Now.Add(since)
		s.Report(r, "alerts", lag, map[bool]time.Time{true: r.Now}[read])
	})
}

func arrivals(both, alerts, journal int, later time.Duration) check {
	return by(func(r *catalog.Report) {
		a := NewArrivals(func(string) {})
		for i := range both + alerts + journal {
			line := &alert.Alert{Key: alert.Key{byte(i)}}
			if i < both+alerts {
				a.Note("alerts", line, r.Now)
			}
			if i < both || i >= both+alerts {
				a.Note("journal", line, r.Now)
			}
		}
		a.Report(&catalog.Report{Now: r.Now.Add(min(later, otherSourceWithin))})
		r.Now = r.Now.Add(later)
		a.Report(r)
	})
}

func records(later time.Duration, note func(*Records)) check {
	return by(func(r *catalog.Report) {
		w := NewRecords()
		note(w)
		r.Now = r.Now.Add(later)
		w.Report(r, configWith("").Clusters)
	})
}

func unknownLine(trust config.Trust) func(*Records) {
	return func(w *Records) {
		w.Note(&alert.Alert{Kind: alert.KindUnread}, config.Origin{Cluster: prod, Trust: trust})
	}
}

func fromTheFuture(w *Records) { w.Ahead(prod, "001", 3*time.Minute) }

func retention(size int64, rounds ...bool) check {
	return by(func(r *catalog.Report) {
		var w Retention
		for _, over := range rounds {
			w.Set(over)
		}
		w.Report(r, size, 1)
	})
}

func lastEvent(kind event.Kind, age time.Duration) check {
	return by(store.LastEvent{Kind: string(kind), Cluster: prod, At: ago(age)}.Report)
}

func token(state conn.State, silent ...vaultclient.Failure) check {
	return by(conn.Status{Name: prod, Nodes: 2, Token: state, Stats: vaultcluster.Stats{Silent: silent}}.Report)
}

var refused = publish.Refused{To: event.Analysisd, Err: &analysisd.SendError{Refusal: analysisd.RefusalDown}}

func indexerAfter(checkErr, publishErr error, q event.Queue) check {
	return by(func(r *catalog.Report) {
		(&Indexer{checked: true, checkErr: checkErr, publishErr: publishErr}).Report(r, q)
	})
}

func link(q event.Queue, age time.Duration, reports ...any) check {
	return by(func(r *catalog.Report) {
		var l analysisd.Link
		for _, what := range reports {
			l.Observe(what, ago(age))
		}
		l.Report(r, q)
	})
}

func pager(state notify.State, q event.Queue) check {
	return by(func(r *catalog.Report) { state.Report(r, "pager", q) })
}

func names(answer vaultlookup.Resolution) check {
	return by(func(r *catalog.Report) {
		vaultlookup.ReportNames(r, []declared.Name{{Who: "bob", Protected: true}}, map[string]vaultlookup.Resolution{prod: answer})
	})
}

func trip(last canary.Trip) check {
	return by(func(r *catalog.Report) { last.KeepUntested(r, prod); last.Report(r, prod) })
}

func agent(obstacle activeresponse.Obstacle) check {
	return by(Readiness{Checked: true, Unready: []Unready{{prod, "vault-1", activeresponse.Unready{Obstacle: obstacle}}}}.Report)
}

// inFolder gives a check an armed configuration with its files in a new folder, and some of them with a mode.
func inFolder(files map[string]os.FileMode, report func(*catalog.Report, config.Config)) check {
	return func(t *testing.T, r *catalog.Report) {
		dir, cfg := t.TempDir(), configWith(config.ModeArmed)
		cfg.Wazuh.Home, cfg.Store.Dir, cfg.Decide.HaltFile, cfg.Wazuh.API.OrderKeyFile = dir, dir, dir+"/halt", dir+"/key"
		cfg.Clusters[0].Sources = []config.Source{{}}
		for name, mode := range files {
			must(t, os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o700))
			must(t, os.WriteFile(filepath.Join(dir, name), nil, mode))
			must(t, os.Chtimes(filepath.Join(dir, name), ago(time.Hour), ago(time.Hour)))
		}
		report(r, cfg)
	}
}

type fakePlans struct {
	Plans
	node        string
	seal, drill []response.Plan
}

func (p fakePlans) ManagerNode(context.Context) (string, error) { return p.node, nil }

func (p fakePlans) LastPlans(_ context.Context, action escalation.Action) ([]response.Plan, error) {
	return map[escalation.Action][]response.Plan{escalation.Seal: p.seal, escalation.Drill: p.drill}[action], nil
}

func (fakePlans) PlanState(context.Context, string, escalation.Action, time.Time) (store.PlanState, error) {
	return store.PlanState{}, nil
}

func plans(p fakePlans, drilledWithin time.Duration) check {
	return func(t *testing.T, r *catalog.Report) {
		cfg := configWith(config.ModeArmed)
		cfg.Decide.DrilledWithin = drilledWithin
		must(t, ReportPlans(t.Context(), r, cfg, p, sealwatch.New(sealwatch.Config{Nodes: vaults.NodeNames(cfg)})))
	}
}

// unasked is a cluster that nobody has sent a request to.
func unasked(change func(*config.Config)) check {
	return func(t *testing.T, r *catalog.Report) {
		dir, cfg := t.TempDir(), configWith(config.ModeObserve)
		cfg.Clusters[0].TokenFile, cfg.Clusters[0].Responder = dir+"/token", dir+"/responder"
		change(&cfg)
		own, err := conn.OwnOfCommand(dir, report.Nobody)
		must(t, err)
		set, err := vaults.New(cfg, map[string][]byte{prod: someCA()}, own, &logrus.Logger{})
		must(t, err)
		defer set.Close()
		set.Report(r, sealwatch.New(sealwatch.Config{Nodes: vaults.NodeNames(cfg)}))
	}
}

var someCA = sync.OnceValue(func() []byte {
	public, private, _ := ed25519.GenerateKey(nil)
	der, _ := x509.CreateCertificate(rand.Reader, &x509.Certificate{}, &x509.Certificate{}, public, private)
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})
})

func TestEachComponentReportsItsFaults(t *testing.T) {
	t.Parallel()
	const timeout = vaultclient.Timeout
	denied, failing, hour := errors.New("permission denied"), &notify.Failure{Text: "status 500"}, time.Hour
	sealedByUs := plans(fakePlans{seal: []response.Plan{{Cluster: prod, State: response.PlanClosed, Ended: ago(48 * hour)}}}, 0)
	sealed := by(func(r *catalog.Report) { sealwatch.ReportSealed(r, prod) })
	clock := func(ahead time.Duration) check {
		return by(func(r *catalog.Report) { sealwatch.ReportClock(r, prod, "vault-1", ahead) })
	}
	drill := func(ended time.Time) check {
		return by(func(r *catalog.Report) {
			response.Outcome{Ended: ended, Mute: []string{"vault-1"}}.ReportDrill(r, false)
		})
	}
	unneeded := func(cfg config.Config, client *wazuhapi.Client) check {
		a := &Agents{Config: cfg, API: client}
		a.last.Store(&Readiness{NoLogin: "401"})
		return by(a.Report)
	}
	// The key is the codes that each of the checks reports.
	cases := map[string][]check{
		"": {
			arrivals(0, 9, 0, otherSourceWithin), arrivals(1, 50, 0, otherSourceWithin), arrivals(0, 50, 0, otherSourceWithin-1), arrivals(0, 50, 0, 3*hour),
			lastEvent(event.KindGap, 25*hour), lastEvent(event.KindLedger, hour), source(denied, time.Second, 0, true), retention(2), retention(2, true, false),
			token(conn.State{}), token(conn.State{Valid: true}), token(conn.State{Valid: true, Renewable: true, Period: 24 * hour, Expires: ago(-16 * hour)}),
			link(event.Queue{}, time.Second, refused), link(event.Queue{}, hour, refused, publish.Accepted{To: event.Analysisd}),
			link(event.Queue{}, hour, refused, publish.Sent{To: event.Analysisd}), by(store.Backlog{Waiting: 1, OldestWaiting: ago(time.Second)}.Report),
			by(response.Outcome{Closed: true, Ended: epoch, Reopened: epoch}.Report), drill(ago(25 * hour)), clock(-time.Minute),
			plans(fakePlans{}, 0), plans(fakePlans{node: "wazuh-1", drill: []response.Plan{{Cluster: prod, State: response.PlanClosed}}}, 0),
			plans(fakePlans{seal: []response.Plan{{Cluster: "removed", State: response.PlanClosed}}}, 0),
			unneeded(configWith(config.ModeObserve), new(wazuhapi.Client)), unneeded(configWith(config.ModeArmed), nil), unasked(func(*config.Config) {}),
			records(hour, fromTheFuture), records(0, unknownLine(config.Elsewhere)), records(25*hour, unknownLine(config.Declared)), inFolder(nil, ReportArming),
		},
		"store-too-big":     {retention(2, true)},
		"source-unreadable": {source(denied, time.Minute, 0, true)},
		"source-behind":     {source(nil, 0, 1<<30, true)},
		"hook-silent":       {arrivals(0, 50, 0, otherSourceWithin), arrivals(0, 50, 0, 50*time.Minute)},
		"alerts-silent":     {arrivals(0, 0, 50, otherSourceWithin)},
		"journal-foreign": {inFolder(map[string]os.FileMode{"queue/custom-vault/journal/x": 0o600}, func(r *catalog.Report, cfg config.Config) {
			ReportJournal(r, cfg.Wazuh.JournalDir())
		})},
		"rule-ids-taken": {by(func(r *catalog.Report) {
			found := manager.InstalledRules{There: true}
			found.Clashes = slices.Grow(found.Clashes, 1)[:1]
			(&InstalledRules{checked: r.Now, found: found}).Report(r, config.Config{})
		})},
		"log-not-understood": {records(23*hour, unknownLine(config.Declared))},
		"records-ahead":      {records(time.Minute, fromTheFuture)},
		"records-undated":    {records(0, func(w *Records) { w.Undated(prod, "001") })},
		"audit-stream-unmeasured": {by(func(r *catalog.Report) {
			cluster := config.Cluster{Name: "prod", Sources: []config.Source{{Agent: "001", Kind: config.SourceAudit}}}
			states := map[wazuh.AgentID]measurement{"001": {failingSince: r.Now.Add(-unmeasuredFor), reason: "the agent is disconnected"}}
			(&Streams{Config: config.Config{Clusters: []config.Cluster{cluster}}, Tracker: loss.NewTracker(), states: states}).Report(r)
		})},
		"audit-records-lost":  {by(func(r *catalog.Report) { ReportLosses(r, []loss.Loss{{Agent: "001"}, {Agent: "001", Full: true}}) })},
		"store-replaced":      {lastEvent(event.KindStore, hour)},
		"alerts-lost":         {lastEvent(event.KindGap, hour)},
		"intruder":            {lastEvent(event.KindIntruder, hour)},
		"other-manager":       {lastEvent(event.KindOtherManager, hour)},
		"foreign-source":      {lastEvent(event.KindForeignSource, hour)},
		"approval-waiting":    {by(store.Backlog{Asked: 1}.Report)},
		"intents-waiting":     {by(store.Backlog{Waiting: 1, OldestWaiting: ago(2 * time.Minute)}.Report)},
		"plan-running":        {by(store.Backlog{Running: 1}.Report)},
		"vault-token-invalid": {token(conn.State{Problem: "revoked"})},
		"vault-token-problem": {token(conn.State{Valid: true, Problem: "not permitted"})},
		"vault-token-unfit":   {token(conn.State{Valid: true, Unfit: "set token_num_uses=0"})},
		"vault-node-away":     {token(conn.State{}, timeout)},
		"vault-unreachable":   {token(conn.State{Problem: "timeout"}, timeout, timeout), sealed},
		"vault-clock":         {clock(3 * time.Minute), clock(-hour)},
		"own-token-unknown":   {unasked(func(cfg *config.Config) { cfg.Decide.Seal = config.ModeArmed })},
		"responder-token":     {unasked(func(cfg *config.Config) { cfg.Decide.Revoke = config.ModeArmed })},
		"events-waiting":      {link(event.Queue{OldestPending: ago(6 * time.Minute)}, 0)},
		"events-unseen":       {link(event.Queue{NewestFault: ago(hour)}, 0)},
		"analysisd-away":      {link(event.Queue{OldestPending: ago(hour)}, hour, refused, publish.Accepted{To: "other"})},
		"indexer-missing":     {indexerAfter(CheckIndexer(t.Context(), config.Wazuh{Version: "5.0"}), nil, event.Queue{})},
		"indexer-away": {
			indexerAfter(&indexer.Error{}, nil, event.Queue{}), indexerAfter(nil, &indexer.Error{Status: 429}, event.Queue{Pending: 1}),
		},
		"indexer-denied":      {indexerAfter(nil, &indexer.Error{Status: 403}, event.Queue{Pending: 1})},
		"indexer-differs":     {indexerAfter(indexer.ErrUnexpected, nil, event.Queue{})},
		"indexer-clock":       {indexerAfter(errClockSkew, nil, event.Queue{})},
		"findings-lost":       {indexerAfter(nil, &indexer.Error{Status: 400}, event.Queue{NewestFault: ago(hour)})},
		"notify-lost":         {pager(notify.State{}, event.Queue{NewestFault: ago(hour)})},
		"notify-away":         {pager(notify.State{Failure: failing}, event.Queue{}), pager(notify.State{}, event.Queue{OldestPending: ago(hour)})},
		"response-incomplete": {plans(fakePlans{seal: []response.Plan{{Cluster: prod, Ended: ago(hour)}}}, 0)},
		"sealed-by-us":        {all(sealedByUs, sealed), all(sealedByUs, unasked(func(cfg *config.Config) { cfg.Decide.Seal = config.ModeArmed }))},
		"drill-failed":        {plans(fakePlans{drill: []response.Plan{{Cluster: prod}}}, 0)},
		"drill-missing":       {plans(fakePlans{}, hour)},
		"not-armed-node":      {all(plans(fakePlans{node: "wazuh-2"}, hour), by(Readiness{NoLogin: "401"}.Report), inFolder(nil, ReportOrderKey))},
		"no-sources":          {inFolder(nil, func(r *catalog.Report, cfg config.Config) { cfg.Clusters[0].Sources = nil; ReportArming(r, cfg) })},
		"halted":              {inFolder(map[string]os.FileMode{"halt": 0o600}, ReportArming)},
		"halt-unknown":        {inFolder(nil, func(r *catalog.Report, cfg config.Config) { cfg.Decide.HaltFile += "\x00"; ReportArming(r, cfg) })},
		"orders-unsigned":     {inFolder(nil, ReportOrderKey)},
		"order-key-unusable":  {inFolder(map[string]os.FileMode{"key": 0o600}, ReportOrderKey)},
		"rules-untried":       {inFolder(nil, func(r *catalog.Report, cfg config.Config) { NewTrial(cfg.Store.Dir, "").Report(r, cfg.Decide) })},
		"api-login-refused":   {unneeded(configWith(config.ModeApprove), new(wazuhapi.Client))},
		"api-unreachable":     {by(Readiness{NoAPI: "unreachable"}.Report)},
		"api-not-permitted":   {agent(activeresponse.NotPermitted)},
		"agent-away":          {agent(activeresponse.Away)},
		"agent-elsewhere":     {agent(activeresponse.Elsewhere)},
		"agent-too-old":       {agent(activeresponse.TooOld)},
		"agent-unseen":        {agent(activeresponse.Unseen)},
		"audit-log-silent":    {trip(canary.Trip{Request: canary.Leg{Tried: true, Lost: epoch}})},
		"events-silent":       {trip(canary.Trip{Event: canary.Leg{Tried: true, Lost: epoch}})},
		"honey-path-silent":   {trip(canary.Trip{HoneyLost: []string{"secret/bait"}})},
		"declared-unchecked":  {names(vaultlookup.Resolution{NotPermitted: true})},
		"declared-ambiguous":  {names(vaultlookup.Resolution{Directory: identity.Directory{"bob": {{Form: "ldap/bob"}, {Form: "userpass/bob"}}}})},
		"declared-unknown":    {names(vaultlookup.Resolution{Directory: identity.Directory{"bob": nil}}), names(vaultlookup.Resolution{NoToken: true})},
		"protected-name-reused": {
			names(vaultlookup.Resolution{Directory: identity.Directory{"bob": {{Form: "ldap/bob", Pinned: true}, {Form: "userpass/bob"}}}}),
		},
		"vault-token-expiring": {
			token(conn.State{Valid: true, Renewable: true, Period: 24 * hour, Expires: ago(-11 * hour)}), token(conn.State{Valid: true, Expires: ago(-71 * hour)}),
		},
		"agent-responses-disabled": {agent(activeresponse.Disabled)},
		"agent-mute drill-failed":  {drill(epoch)},
	}
	// The tests of Sealers, health.Watchdog and revoke.Desk show these, and the daemon sets the last three itself.
	shown := []string{"sealer-token-expiring", "sealer-not-renewed", "worker-stuck", "entity-overdue", "store-failing", "configuration-refused", "not-listening"}
	shown = append(shown, "rules-not-accepted", "rule-reference-dead") // by TestANewRuleOnlyPagesUntilItIsAccepted in package daemon
	shown = append(shown, "approle-locked-out", "user-locked-out")     // by the tests of package lockouts
	shown = slices.Concat(shown, ofCarriers, ofManagers)
	for want, checks := range cases {
		shown = append(shown, strings.Fields(want)...)
		for i, c := range checks {
			var got []string
			for _, f := range c.run(t, hour).Found {
				got = append(got, string(f.Code))
			}
			if strings.Join(got, " ") != want {
				t.Errorf("case %d of %q: %q", i, want, got)
			}
		}
	}
	for _, f := range catalog.Faults() {
		if !f.Probed && !slices.Contains(shown, string(f.Code)) {
			t.Errorf("%s is in the catalog, and no case shows it", f.Code)
		}
	}
}

func TestEachFaultOutlivesARestartOrIsKnownAtOnce(t *testing.T) {
	t.Parallel()
	atOnce := []catalog.Code{
		// from the store
		"response-incomplete", "sealed-by-us", "approval-waiting", "intents-waiting", "other-manager", "not-armed-node", "plan-running", "intruder",
		"events-unseen", "notify-lost", "alerts-lost", "events-waiting", "foreign-source", "store-replaced", "agent-mute", "drill-failed", "drill-missing",
		"audit-records-lost", "findings-lost",
		// from files
		"halt-unknown", "halted", "rules-untried", "rule-ids-taken", "no-sources", "journal-foreign", "source-behind", "order-key-unusable", "orders-unsigned",
		// from the start itself
		"rules-not-accepted", "rule-reference-dead",
		"store-failing", "worker-stuck", "configuration-refused", "not-listening",
	}
	started := all(
		source(nil, 0, 0, false), arrivals(0, 0, 0, 0), records(0, func(*Records) {}), retention(2), link(event.Queue{}, 0), trip(canary.Trip{}),
		pager(notify.State{}, event.Queue{Pending: 1}), by(Readiness{}.Report), by(responder.New(responder.Config{}).ReportFaults),
		by(func(r *catalog.Report) { new(Sealers).Report(r, configWith("")) }),
		by((&Streams{Tracker: loss.NewTracker()}).Report), by(func(r *catalog.Report) { new(Indexer).Report(r, event.Queue{}) }),
		by(func(r *catalog.Report) { lockouts.NewTracker([]string{prod}, r.Now).Report(r) }),
		unasked(func(cfg *config.Config) {
			cfg.Decide.Seal, cfg.Declared.Protected = config.ModeArmed, []identity.Ref{"bob"}
			must(t, os.WriteFile(cfg.Clusters[0].Responder, []byte("hvs.responder"), 0o600))
		}),
	).run(t, 0)
	for _, f := range catalog.Faults() {
		kept := slices.ContainsFunc([]string{"", prod, "alerts", "pager", "agent 001"}, func(of string) bool { kept, _ := started.Keeps(f.Code, of); return kept })
		kept = kept || slices.Contains(ofCarriers, string(f.Code))
		if (!f.Probed || f.Code == catalog.VaultFailing) && kept == (slices.Contains(atOnce, f.Code) || slices.Contains(ofManagers, string(f.Code))) {
			t.Errorf("%s: either its component keeps it after a restart, or this test lists it as known at once", f.Code)
		}
	}
	// After the first checks of a quiet system nothing is left to wait for.
	quiet := all(
		source(nil, time.Second, 0, true), link(event.Queue{}, 0, publish.Heartbeat{To: event.Analysisd}), pager(notify.State{}, event.Queue{}),
		by(Readiness{Checked: true}.Report),
	).run(t, 0)
	for _, f := range catalog.Faults() {
		for _, of := range []string{"", "alerts", "pager"} {
			if kept, _ := quiet.Keeps(f.Code, of); kept {
				t.Errorf("%s does not end on a quiet system", f.Code)
			}
		}
	}
	if !started.Awaited || quiet.Awaited || by(Readiness{NoLogin: "401"}.Report).run(t, 0).Awaited {
		t.Error("status waits for the Wazuh API until it has answered, and no longer")
	}
}

func TestTroubleThatIsTooYoungForAFaultKeepsOne(t *testing.T) {
	t.Parallel()
	r := all(source(errors.New("denied"), 0, 0, true), link(event.Queue{}, 0, refused),
		pager(notify.State{Failure: &notify.Failure{}, Since: epoch}, event.Queue{})).run(t, time.Hour)
	for code, of := range map[catalog.Code]string{catalog.SourceUnreadable: "alerts", catalog.AnalysisdAway: "", catalog.NotifyAway: "pager"} {
		if kept, _ := r.Keeps(code, of); !kept || r.Has(code, of) {
			t.Errorf("%s: kept %t, found %+v", code, kept, r.Found)
		}
	}
}
