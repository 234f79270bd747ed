package audit

import (
	"context"
	"database/sql"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"custom-vault/internal/domain/event"
	"custom-vault/internal/respond/ledger"
	"custom-vault/internal/store"
	"custom-vault/internal/store/sqlite"
)

var now = time.Date(2026, 11, 24, 14, 0, 0, 0, time.UTC)

// book is a ledger in a store, and the alerts that Wazuh has made of its heads.
type book struct {
	t      *testing.T
	dir    string
	store  *store.Store
	key    ledger.Key
	alerts []string // lines
}

func newBook(t *testing.T) *book {
	t.Helper()
	b := &book{t: t, dir: filepath.Join(t.TempDir(), "state")}
	if err := os.Mkdir(b.dir, 0o700); err != nil {
		t.Fatal(err)
	}
	var err error
	if b.store, err = sqlite.Open(t.Context(), b.dir); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { b.store.Close() })
	b.key = b.newKey()
	b.write(ledger.Entry{Kind: ledger.Began, Text: "The ledger begins", Key: b.key.Public})
	return b
}

func (b *book) newKey() ledger.Key {
	b.t.Helper()
	key, err := ledger.NewKey(filepath.Join(b.t.TempDir(), "ledger.key"))
	if err != nil {
		b.t.Fatal(err)
	}
	return key
}

func (b *book) write(entries ...ledger.Entry) {
	b.t.Helper()
	for i := range entries {
		entries[i].At = now
	}
	if err := b.store.Record(b.t.Context(), entries...); err != nil {
		b.t.Fatal(err)
	}
}

// fill writes so many entries, each with a text of its own.
func (b *book) fill(n int) {
	b.t.Helper()
	for i := range n {
		b.write(ledger.Entry{Kind: ledger.Closed, Text: fmt.Sprintf("entry %d", i)})
	}
}

// tell lets the head of now go out, as Wazuh then has it in alerts.json.
func (b *book) tell(at time.Time) {
	b.t.Helper()
	b.tellAs(at, b.key, "vault_enriched")
}

func (b *book) tellAs(at time.Time, key ledger.Key, group string) {
	b.t.Helper()
	head, err := b.store.LedgerHead(b.t.Context(), key)
	if err != nil {
		b.t.Fatal(err)
	}
	body, err := event.LedgerHead(event.Ledger{Name: head.Name, Size: head.Size, Root: head.Root.String(), Signature: head.Signature}).Encode()
	if err != nil {
		b.t.Fatal(err)
	}
	// analysisd makes a text of each number
	data := strings.Replace(string(body), fmt.Sprintf(`"size":%d`, head.Size), fmt.Sprintf(`"size":"%d"`, head.Size), 1)
	b.alerts = append(b.alerts, fmt.Sprintf(`{"timestamp":%q,"rule":{"level":3,"id":"100657","groups":[%q]},"agent":{"id":"000","name":"m"},"id":"%d.1","location":"custom-vault","data":%s}`,
		at.Format("2006-01-02T15:04:05.000-0700"), group, at.Unix(), data))
}

func (b *book) change(statements ...string) {
	b.t.Helper()
	db, err := sql.Open("sqlite", filepath.Join(b.dir, "state.db"))
	if err != nil {
		b.t.Fatal(err)
	}
	defer db.Close()
	for _, statement := range statements {
		if _, err := db.ExecContext(b.t.Context(), statement); err != nil {
			b.t.Fatalf("%s: %v", statement, err)
		}
	}
}

// remake writes the ledger anew from an entry on, as somebody can who may write the store and knows how it is hashed.
func (b *book) remake(from int64, change func(rows []ledger.Row) []ledger.Row) {
	b.t.Helper()
	var rows []ledger.Row
	b.look(func(r *store.Reader) {
		if err := r.Ledger(b.t.Context(), from, func(row ledger.Row) bool { rows = append(rows, row); return true }); err != nil {
			b.t.Fatal(err)
		}
	})
	b.change(fmt.Sprintf(`DELETE FROM ledger WHERE seq>=%d`, from))
	for _, row := range change(rows) {
		var e ledger.Entry
		if err := json.Unmarshal([]byte(row.Entry), &e); err != nil {
			b.t.Fatal(err)
		}
		b.write(e)
	}
}

func (b *book) look(f func(*store.Reader)) {
	b.t.Helper()
	r, err := sqlite.OpenReader(b.dir)
	if err != nil {
		b.t.Fatal(err)
	}
	defer r.Close()
	f(r)
}

// verify holds the ledger against all heads that went out, or against none.
func (b *book) verify(anchored bool, keys ...string) (report ledger.Report) {
	b.t.Helper()
	var files []string
	if anchored {
		files = []string{filepath.Join(b.t.TempDir(), "alerts.json")}
		if err := os.WriteFile(files[0], []byte(strings.Join(b.alerts, "\n")+"\n"), 0o600); err != nil {
			b.t.Fatal(err)
		}
	}
	b.look(func(r *store.Reader) {
		var err error
		if report, err = Verify(context.Background(), r, files, keys, false); err != nil {
			b.t.Fatal(err)
		}
	})
	return report
}

// faults tells what is wrong in short: "changed 3-3".
func faults(r ledger.Report) string {
	var all []string
	for _, p := range r.Problems {
		all = append(all, fmt.Sprintf("%s %d-%d", p.Fault, p.First, p.Last))
	}
	return strings.Join(all, ", ")
}

// Whatever is done to a ledger is found: what leaves traces in it without any help, all else by the heads that others
// have.
func TestWhatIsDoneToALedgerIsFound(t *testing.T) {
	t.Parallel()
	swap := func(i, j int) func([]ledger.Row) []ledger.Row {
		return func(rows []ledger.Row) []ledger.Row {
			rows[i], rows[j] = rows[j], rows[i]
			return rows
		}
	}
	for name, c := range map[string]struct {
		do              func(*book)
		alone, anchored string
	}{
		"nothing":            {func(*book) {}, "", ""},
		"entries are added":  {func(b *book) { b.fill(3) }, "", ""},
		"a byte of an entry": {func(b *book) { b.change(`UPDATE ledger SET entry=replace(entry, 'entry 4', 'entry 5') WHERE seq=5`) }, "changed 5-5", "changed 5-5"},
		"a byte of a hash":   {func(b *book) { b.change(`UPDATE ledger SET hashes=x'00' || substr(hashes, 2) WHERE seq=6`) }, "changed 6-6", "changed 6-6"},
		"a wrong incident":   {func(b *book) { b.change(`UPDATE ledger SET incident='inc-1' WHERE seq=6`) }, "changed 6-6", "changed 6-6"},
		"a row":              {func(b *book) { b.change(`DELETE FROM ledger WHERE seq=5`) }, "missing 5-5", "missing 5-5"},
		"several rows":       {func(b *book) { b.change(`DELETE FROM ledger WHERE seq BETWEEN 3 AND 9`) }, "missing 3-9", "missing 3-9"},
		"an entry before the first": {func(b *book) {
			b.change(`INSERT INTO ledger SELECT -5, kind, '', 'inc-1', entry, hashes FROM ledger WHERE seq=4`)
		}, "changed -1--1", "changed -1--1"},
		"an entry between two": {func(b *book) {
			b.change(`INSERT INTO ledger SELECT 4.5, kind, '', incident, entry, hashes FROM ledger WHERE seq=4`)
		}, "changed -1--1", "changed -1--1"},
		"entries without a number": {func(b *book) {
			b.change(`UPDATE ledger SET seq=NULL WHERE seq=5`, `UPDATE ledger SET seq='x' WHERE seq=6`)
		},
			"missing 5-6, changed -1--1", "missing 5-6, changed -1--1"},
		"two entries, with all else": {func(b *book) {
			b.change(`UPDATE ledger SET seq=-1 WHERE seq=4`, `UPDATE ledger SET seq=4 WHERE seq=6`, `UPDATE ledger SET seq=6 WHERE seq=-1`)
		}, "changed 4-5, changed 6-7", "changed 4-5, changed 6-7"},
		"the tail":                 {func(b *book) { b.change(`DELETE FROM ledger WHERE seq>=14`) }, "", "cut 14-19"},
		"the tail, and it grows":   {func(b *book) { b.change(`DELETE FROM ledger WHERE seq>=14`); b.fill(20) }, "", "rewritten 10-19"},
		"two entries swapped":      {func(b *book) { b.remake(12, swap(0, 1)) }, "", "rewritten 10-19"},
		"made anew from the start": {func(b *book) { b.remake(1, swap(2, 5)) }, "", "rewritten 0-9"},
		"all of it":                {func(b *book) { b.change(`DELETE FROM ledger`) }, "", ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := newBook(t)
			b.fill(9)
			b.tell(now.Add(time.Minute))
			b.fill(10)
			b.tell(now.Add(2 * time.Minute))
			c.do(b)
			if got := faults(b.verify(false)); got != c.alone {
				t.Errorf("by itself: %q, want %q", got, c.alone)
			}
			if got := faults(b.verify(true)); got != c.anchored {
				t.Errorf("beside its heads: %q, want %q", got, c.anchored)
			}
		})
	}
}

// The key beside the store tells whose heads they are, where the ledger does not any more.
func TestADeletedLedgerIsFoundByItsHeads(t *testing.T) {
	t.Parallel()
	b := newBook(t)
	if len(KeyIn(b.dir)) > 0 {
		t.Fatal("there is a key where none was made")
	}
	var err error
	if b.key, err = ledger.NewKey(ledger.KeyFile(b.dir)); err != nil {
		t.Fatal(err)
	}
	b.fill(9)
	b.tell(now)
	b.change(`DELETE FROM ledger`)
	if got := faults(b.verify(true, KeyIn(b.dir)...)); got != "cut 0-9" {
		t.Errorf("found: %q", got)
	}
}

// An old copy of the store was put back. The entries after it are gone, and the ledger itself says why.
func TestARestoredLedgerSaysWhyItIsCut(t *testing.T) {
	t.Parallel()
	b := newBook(t)
	b.fill(9)
	b.tell(now)
	b.change(`DELETE FROM ledger WHERE seq>=5`)
	b.write(ledger.Entry{Kind: ledger.Began, Text: "An old copy was put back", Key: b.newKey().Public})
	for _, want := range []string{"cut 6-9", "rewritten 0-9"} { // before and after it has grown
		r := b.verify(true)
		if got := faults(r); got != want || !strings.HasSuffix(r.Problems[0].Text, "An old copy was put back") {
			t.Errorf("%q, want %q: %+v", got, want, r.Problems)
		}
		b.fill(9)
	}
}

// Where nothing is left that names the key, an auditor who has noted it finds that all is gone.
func TestAnAuditorWithTheKeyFindsAReplacedLedger(t *testing.T) {
	t.Parallel()
	b := newBook(t)
	b.fill(9)
	b.tell(now)
	b.change(`DELETE FROM ledger`)
	noted, other := b.key.Public, b.newKey()
	b.write(ledger.Entry{Kind: ledger.Began, Text: "The ledger begins", Key: other.Public})
	b.fill(12)
	if r := b.verify(true); len(r.Problems) > 0 || r.Held != 0 || r.Unknown != 1 {
		t.Errorf("without the key: %+v", r)
	}
	if got := faults(b.verify(true, noted)); got != "rewritten 0-9" {
		t.Errorf("with the key: %s", got)
	}
}

// Lines that others have sent, and heads of other installations, accuse nobody.
func TestForgedHeadsAccuseNobody(t *testing.T) {
	t.Parallel()
	b := newBook(t)
	b.fill(9)
	b.tell(now)
	good := b.alerts[0]
	b.tellAs(now.Add(time.Minute), b.newKey(), "vault_enriched") // another manager's
	b.tellAs(now.Add(time.Minute), b.key, "vault_forged")
	b.alerts = append(b.alerts,
		strings.Replace(good, `"size":"10"`, `"size":"99"`, 1),
		strings.Replace(good, `"size":"10"`, `"size":"-1"`, 1),
		strings.Replace(good, `"root":"`, `"root":"AAAA`, 1),
		strings.Replace(good, `"signature":"`, `"signature":"AAAA`, 1),
		strings.Replace(good, `"name":"`, `"name":"x\n\n— `, 1), "{", "\x00")
	r := b.verify(true)
	if len(r.Problems) > 0 || r.Held != 1 || r.Newest == nil || r.Newest.Size != 10 {
		t.Errorf("%+v", r)
	}
}

// A damaged ledger keeps nobody from acting, and what is written then can still be checked.
func TestADamagedLedgerGoesOn(t *testing.T) {
	t.Parallel()
	b := newBook(t)
	b.fill(9)
	b.change(`DELETE FROM ledger WHERE seq IN (7, 8)`, `UPDATE ledger SET hashes=x'' WHERE seq=3`)
	b.fill(30)
	b.change(`UPDATE ledger SET entry=replace(entry, 'entry 2', 'entry 3') WHERE seq=32`)
	got := faults(b.verify(false))
	for _, want := range []string{"changed 3-3", "missing 7-8", "changed 32-32"} {
		if !strings.Contains(got, want) {
			t.Errorf("%s: no %s", got, want)
		}
	}
}

// An act is open from its first entry to the one that ends it.
func TestActsWithoutAnEndAreInDoubt(t *testing.T) {
	t.Parallel()
	b := newBook(t)
	b.write(
		ledger.Entry{Kind: ledger.Decided, Act: "plan-1", Text: "Decided to seal"},
		ledger.Entry{Kind: ledger.Decided, Act: "plan-2", Text: "Decided to seal, too"},
		ledger.Entry{Kind: ledger.Planned, Act: "plan-1", Text: "Orders leave"},
		ledger.Entry{Kind: ledger.Proved, Act: "plan-2", Text: "It is sealed", Ends: true},
		ledger.Entry{Kind: ledger.Asked, Act: "apr-1", Text: "Asks people"},
	)
	r := b.verify(false)
	if len(r.Open) != 2 || r.Open[1].Doubt || r.Open[0].ID != "plan-1" || r.Open[0].Text != "Orders leave" || !r.Open[0].Doubt {
		t.Errorf("%+v", r.Open)
	}
}

// 0.1.0 wrote it so when people unsealed without enrich release.
func TestAnUnsealOpensNoAct(t *testing.T) {
	t.Parallel()
	b := newBook(t)
	b.write(
		ledger.Entry{Kind: ledger.Proved, Act: "plan-1", Text: "It is sealed", Ends: true},
		ledger.Entry{Kind: ledger.Reopened, Act: "plan-1", ID: "reopened plan-1 vault-1", Text: "vault-1 serves again"},
	)
	if r := b.verify(false); len(r.Open)+len(r.Problems) > 0 {
		t.Errorf("%+v", r)
	}
}
