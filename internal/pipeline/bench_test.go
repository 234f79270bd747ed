package pipeline

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	_ "modernc.org/sqlite"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/declared"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/store"
	"custom-vault/internal/store/sqlite"
	"custom-vault/internal/vaultlookup"
)

// BenchmarkAcceptToCommit takes alerts from the text of their lines to a durable commit, with the default rules. Beside
// it a bare loop writes the same rows into the same tables, in the same transactions. Both take turns, so they meet the
// same disk and databases of the same size. Alerts come one by one in ordinary hours, and in full batches after an
// outage. SQLite is fastest while the database is new, so the first fifth has a ratio of its own.
func BenchmarkAcceptToCommit(b *testing.B) {
	for _, c := range []struct {
		name        string
		settings    func(*config.Config)
		size, turns int
	}{
		{"one by one", publishing("notable"), 1, 250},
		{"one by one, with declarations", declaring(b), 1, 250},
		{"batches", publishing("notable"), limits.Lines, 10},
		{"batches, all published", publishing("all"), limits.Lines, 10},
	} {
		b.Run(c.name, func(b *testing.B) {
			for b.Loop() {
				ours, theirs := throughStages(b, c.settings, newFakes(b, c.size)), throughBareLoop(b, c.settings, newFakes(b, c.size))
				first, firstBare := inTurns(c.turns/5, ours, theirs)
				rest, restBare := inTurns(c.turns-c.turns/5, ours, theirs)
				alerts, whole, bare := float64(c.turns*atATime*c.size), first+rest, firstBare+restBare
				fmt.Printf("accept to commit, %s, %.0f alerts: %.0f alerts/s; bare SQLite %.0f alerts/s; ratio %.2f, in the first fifth %.2f\n",
					c.name, alerts, alerts/whole, alerts/bare, whole/bare, first/firstBare)
				b.ReportMetric(whole/bare, "x-bare")
			}
			b.ReportMetric(0, "ns/op")
		})
	}
}

// A flood of lines that only look like Vault's, beside one of Vault's own.
func BenchmarkLinesFromElsewhere(b *testing.B) {
	const turns = 3
	for b.Loop() {
		ours, others := newFakes(b, limits.Lines), newFakes(b, limits.Lines)
		others.line = from(others.line, "001", "/var/log/syslog")
		own, elsewhere := inTurns(turns, throughStages(b, publishing("notable"), ours), throughStages(b, publishing("notable"), others))
		fmt.Printf("lines from elsewhere: %.0f/s; from a source %.0f/s; ratio %.2f\n", float64(others.n)/elsewhere, float64(ours.n)/own, own/elsewhere)
	}
	b.ReportMetric(0, "ns/op")
}

// A turn handles atATime batches, and returns how long that took.
type turn func() time.Duration

// inTurns runs two loops alternately, and returns the seconds of each.
func inTurns(turns int, one, other turn) (ofOne, ofOther float64) {
	for range turns {
		ofOne += one().Seconds()
		ofOther += other().Seconds()
	}
	return ofOne, ofOther
}

// fakes makes batches of alerts as different as real ones are: one read after the other by 200 tokens, a millisecond
// apart. The text is that of a recorded alert, with its ids and its time exchanged.
type fakes struct {
	line string
	size int // alerts of a batch
	n    int
}

func newFakes(b *testing.B, size int) *fakes {
	b.Helper()
	for _, line := range bobsLines(b) {
		if strings.Contains(line, `\"operation\":\"read\"`) {
			return &fakes{line: line, size: size}
		}
	}
	b.Fatal("no read in bob's story")
	return nil
}

func (f *fakes) batch() Batch {
	const request, accessor = 16, 24 // bytes of each that are replaced
	between := func(text, before string, n int) string {
		i := strings.Index(text, before) + len(before)
		return text[i : i+n]
	}
	id := between(f.line[strings.Index(f.line, `\"request\":`):], `\"id\":\"`, request)
	token := between(f.line, `\"accessor\":\"`, accessor)
	stamp := between(f.line, `"timestamp":"`, len(alert.TimeLayout))
	batch := Batch{Source: "alerts", Bookmark: fmt.Sprintf("%d", f.n)}
	for range f.size {
		f.n++
		text := strings.ReplaceAll(f.line, id, fmt.Sprintf("%016d", f.n))
		text = strings.ReplaceAll(text, token, fmt.Sprintf("%024d", f.n%200))
		text = strings.Replace(text, stamp, recordedAt.Add(time.Duration(f.n)*time.Millisecond-10*time.Minute).Format(alert.TimeLayout), 1)
		batch.Lines = append(batch.Lines, Line{Source: "alerts", Text: []byte(text)})
	}
	return batch
}

func publishing(what string) func(*config.Config) {
	return func(cfg *config.Config) { cfg.Publish.What, cfg.Decide.Rules = what, config.RuleSets{"default"} }
}

// declaring is what operators of a real installation declare. None of it is about the alerts of fakes.
func declaring(b *testing.B) func(*config.Config) {
	b.Helper()
	var berlin declared.Zone
	if err := berlin.UnmarshalText([]byte("Europe/Berlin")); err != nil {
		b.Fatal(err)
	}
	return func(cfg *config.Config) {
		publishing("notable")(cfg)
		cfg.Declared = declared.Declared{
			Zone:       berlin,
			Networks:   []declared.Network{{Name: "servers", CIDRs: []declared.Addresses{declared.Addresses(netip.MustParsePrefix("10.20.0.0/16"))}}},
			Jobs:       []declared.Job{{Name: "backup", Role: "approle/backup"}, {Name: "terraform", Entity: "terraform"}},
			Protected:  []declared.Who{"break-glass"},
			HoneyPaths: []declared.Path{"secret/data/backup/domain-admin", "secret/data/legacy/*"},
			Windows:    []declared.Window{{Name: "weekend", Cron: "0 22 * * sat", Zone: berlin, Length: 8 * time.Hour}},
		}
	}
}

// atATime is how many batches one turn of a loop handles.
const atATime = 20

var errNoMore = errors.New("no more batches")

// caching asks about each token once, as the daemon's resolver does.
type caching struct {
	Resolver
	known sync.Map // accessor → identity
}

func (c *caching) FromCache(cluster string, a *alert.Alert, own bool) (identity.Identity, bool) {
	if who, ok := c.known.Load(a.Record.Auth.Accessor); ok {
		return who.(identity.Identity), false
	}
	return c.Resolver.FromCache(cluster, a, own)
}

func (c *caching) Ask(ctx context.Context, cluster string, a *alert.Alert, purpose vaultlookup.Purpose) identity.Identity {
	who := c.Resolver.Ask(ctx, cluster, a, purpose)
	c.known.Store(a.Record.Auth.Accessor, who)
	return who
}

func throughStages(b *testing.B, settings func(*config.Config), source *fakes) turn {
	b.Helper()
	w := newWorld(b, settings)
	w.deps.Resolver = &caching{Resolver: w.vault}
	return func() time.Duration {
		feed := &script{err: errNoMore}
		for range atATime {
			feed.batches = append(feed.batches, source.batch())
		}
		begun := time.Now()
		if source.size == 1 { // Run would join them into fewer transactions
			for _, batch := range feed.batches {
				if _, err := w.Take(b.Context(), batch); err != nil {
					b.Fatal(err)
				}
			}
		} else if err := w.Run(b.Context(), feed); !errors.Is(err, errNoMore) { // it returns when the last batch is kept
			b.Fatal(err)
		}
		took := time.Since(begun)
		if mark, _, err := w.store.Bookmark(b.Context(), "alerts"); err != nil || mark != fmt.Sprint(source.n-source.size) {
			b.Fatalf("the last bookmark is %q, %v", mark, err)
		}
		return took
	}
}

func throughBareLoop(b *testing.B, settings func(*config.Config), source *fakes) turn {
	b.Helper()
	w, db := newWorld(b, settings), openBare(b)
	return func() time.Duration {
		var commits []store.Commit
		for range atATime {
			j := w.newJob(source.batch())
			if err := w.prepare(b.Context(), j); err != nil {
				b.Fatal(err)
			}
			commits = append(commits, j.commit)
		}
		begun := time.Now()
		for _, commit := range commits {
			if err := db.commit(b.Context(), commit); err != nil {
				b.Fatal(err)
			}
		}
		return time.Since(begun)
	}
}

// bare is a database with the store's tables and without the store.
type bare struct {
	db                            *sql.DB
	alert, event, marked, counted *sql.Stmt
}

func openBare(b *testing.B) *bare {
	b.Helper()
	dir := filepath.Join(b.TempDir(), "state")
	if err := os.Mkdir(dir, 0o700); err != nil {
		b.Fatal(err)
	}
	tables, err := sqlite.Open(b.Context(), dir)
	if err != nil {
		b.Fatal(err)
	}
	if err := tables.Close(); err != nil {
		b.Fatal(err)
	}
	db, err := sql.Open("sqlite", "file:"+filepath.Join(dir, "state.db")+"?_txlock=immediate&_pragma=journal_mode(WAL)&_pragma=synchronous(FULL)")
	if err != nil {
		b.Fatal(err)
	}
	db.SetMaxOpenConns(1)
	b.Cleanup(func() { db.Close() })
	prepare := func(query string) *sql.Stmt {
		statement, err := db.PrepareContext(b.Context(), query)
		if err != nil {
			b.Fatal(err)
		}
		return statement
	}
	return &bare{
		db: db,
		alert: prepare(`INSERT INTO alerts (key, alert_id, node, at, source, kind, rule_id, level, agent, cluster, subject, outcome, incident, decision, identity, grounds, kept)
  VALUES ($1,$2,$3,$4,$5,$6,$7,$8,$9,$10,$11,$12,$13,$14,$15,$16,$17) ON CONFLICT DO NOTHING`),
		event: prepare(`INSERT INTO outbox (event_id, destination, seq, kind, cluster, body, state, attempts, created, due, sent, seen, fault)
  VALUES ($1,$2,0,$3,$4,$5,'pending',0,0,0,0,0,'') ON CONFLICT DO NOTHING`),
		counted: prepare(`UPDATE history SET writes=writes+1`),
		marked:  prepare(`INSERT INTO bookmarks (source, mark) VALUES ($1,$2) ON CONFLICT (source) DO UPDATE SET mark=excluded.mark`),
	}
}

func (d *bare) commit(ctx context.Context, c store.Commit) error {
	ctx = context.WithoutCancel(ctx)
	tx, err := d.db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	alert, event, marked := tx.StmtContext(ctx, d.alert), tx.StmtContext(ctx, d.event), tx.StmtContext(ctx, d.marked)
	for i := range c.Alerts {
		a := &c.Alerts[i]
		if _, err := alert.ExecContext(ctx, a.Key[:], a.AlertID, a.Node, a.At.UnixMilli(), a.Source, a.Kind, a.RuleID, a.Level, a.Agent,
			a.Cluster, a.Subject, a.Outcome, a.Incident, a.Decision, a.Identity, a.Grounds, c.At.UnixMilli()); err != nil {
			return err
		}
	}
	for i := range c.Events {
		e := &c.Events[i]
		if _, err := event.ExecContext(ctx, e.EventID, string(e.Destination), string(e.Kind), e.Cluster, e.Body); err != nil {
			return err
		}
	}
	for source, mark := range c.Bookmarks {
		if _, err := marked.ExecContext(ctx, source, mark); err != nil {
			return err
		}
	}
	if _, err := tx.StmtContext(ctx, d.counted).ExecContext(ctx); err != nil {
		return err
	}
	return tx.Commit()
}
