package inbox

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"custom-vault/internal/platform/report"
	"custom-vault/internal/store/postgres"
	"custom-vault/internal/wazuh/source"
	"custom-vault/test/testbed"
)

// TestMain has zstd make its channels outside of every bubble of synctest.
func TestMain(m *testing.M) {
	parcel, _ := pack(source.Raw{})
	_, _ = unpack(parcel)
	m.Run()
}

// memoryDB is the inbox's tables. A handover is that of its first manager.
type memoryDB struct {
	mu      sync.Mutex
	streams []*memoryStream
	// failing decides about each handover: whether it is stored, and whether its caller hears so.
	failing func() (stored, answered bool)
}

type memoryStream struct {
	postgres.Stream
	caughtUp time.Time
	parcels  []postgres.Parcel
}

func newDB(managers ...string) *memoryDB {
	db := new(memoryDB)
	for _, name := range managers {
		db.streams = append(db.streams, &memoryStream{Stream: postgres.Stream{Manager: name, Cursors: "{}"}, caughtUp: time.Now()})
	}
	return db
}

func (db *memoryDB) of(manager string) *memoryStream {
	return db.streams[slices.IndexFunc(db.streams, func(s *memoryStream) bool { return s.Manager == manager })]
}

func (db *memoryDB) Streams(context.Context) (all []postgres.Stream, _ error) {
	db.mu.Lock()
	defer db.mu.Unlock()
	for _, s := range db.streams {
		s.CaughtUp = time.Since(s.caughtUp)
		all = append(all, s.Stream)
	}
	return all, nil
}

func (db *memoryDB) Parcels(_ context.Context, manager string, after, _ int64) ([]postgres.Parcel, error) {
	db.mu.Lock()
	defer db.mu.Unlock()
	behind := slices.DeleteFunc(slices.Clone(db.of(manager).parcels), func(p postgres.Parcel) bool { return p.Before.Seq < after })
	return behind[:min(len(behind), 2)], nil
}

func (db *memoryDB) HandOver(_ context.Context, h postgres.Handover) (int64, error) {
	db.mu.Lock()
	defer db.mu.Unlock()
	s, stored, answered := db.streams[0], true, true
	if h.After != s.Head.Seq {
		return 0, postgres.ErrNotJoined
	}
	if db.failing != nil {
		stored, answered = db.failing()
	}
	if stored {
		s.add(h)
	}
	if !stored || !answered {
		return 0, errors.New("connection lost")
	}
	return 0, nil
}

func (s *memoryStream) add(h postgres.Handover) {
	if s.Cursors = h.Cursors; h.Parcel != nil {
		s.parcels = append(s.parcels, postgres.Parcel{Before: s.Head, Data: h.Parcel})
		s.Head = postgres.Mark{Seq: s.Head.Seq + 1, Bytes: s.Head.Bytes + h.Bytes}
	}
	if !h.CaughtUp.IsZero() {
		s.caughtUp = h.CaughtUp
	}
}

func (db *memoryDB) Trim(_ context.Context, manager string, before postgres.Mark) error {
	db.mu.Lock()
	defer db.mu.Unlock()
	s := db.of(manager)
	s.Trimmed, s.parcels = before, slices.DeleteFunc(s.parcels, func(p postgres.Parcel) bool { return p.Before.Seq < before.Seq })
	return nil
}

// hand adds a parcel with the alerts of these numbers. Three share each millisecond of the manager's clock.
func (db *memoryDB) hand(t *testing.T, manager string, caughtUp time.Time, numbers ...int) {
	t.Helper()
	var raw source.Raw
	for _, n := range numbers {
		raw.Lines = append(raw.Lines, source.Line{Text: []byte(lineOf(n))})
	}
	h := postgres.Handover{Bytes: sizeOf(raw.Lines), CaughtUp: caughtUp}
	if len(numbers) > 0 {
		var err error
		h.Parcel, err = pack(raw)
		must(t, err)
	}
	db.mu.Lock()
	defer db.mu.Unlock()
	db.of(manager).add(h)
}

func lineOf(n int) string {
	at := time.Date(2026, 1, 1, 0, 0, 0, n*333_333, time.UTC)
	return fmt.Sprintf(`{"timestamp":%q,"rule":{"level":3,"id":"100605","groups":["vault"]},"id":"%d","data":{"time":%q}}`,
		at.Format(wazuhTime), n, at.Format(time.RFC3339Nano))
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func idsOf(b source.Batch) (ids []string) {
	for _, a := range b.Alerts {
		ids = append(ids, a.ID)
	}
	return ids
}

func open(t *testing.T, db Database, at source.Cursor) *Source {
	t.Helper()
	s := NewSource(db, func(string, error) {})
	_, err := s.Open(source.Start{Cursor: at})
	must(t, err)
	return s
}

func next(t *testing.T, s *Source) source.Batch {
	t.Helper()
	b, err := s.Next(t.Context())
	must(t, err)
	return b
}

// A backlog is spread over managers at random, and another leader takes over after each batch. Each replay has what was read since
// the last trim.
func TestABacklogComesInOrderAndOnceWhoeverReadsIt(t *testing.T) {
	for seed := range uint64(20) {
		synctest.Test(t, func(t *testing.T) {
			random, names := rand.New(rand.NewPCG(seed, 0)), []string{"a", "b", "c"}
			db, held := newDB(names...), make(map[string][]int)
			var want []string
			for n := range 300 {
				name := names[random.IntN(3)]
				if want, held[name] = append(want, fmt.Sprint(n)), append(held[name], n); random.IntN(8) == 0 {
					db.hand(t, name, time.Time{}, held[name]...)
					held[name] = nil
				}
			}
			for _, name := range names {
				db.hand(t, name, time.Now(), held[name]...)
			}
			var got, sinceTrim []string
			var cursor, trimmed source.Cursor
			for len(got) < len(want) {
				b := next(t, open(t, db, cursor))
				if b.Cursor == "" {
					t.Fatalf("seed %d: nothing comes after %d alerts", seed, len(got))
				}
				got, sinceTrim, cursor = append(got, idsOf(b)...), append(sinceTrim, idsOf(b)...), b.Cursor
				var replayed []string
				must(t, Replay(t.Context(), db, trimmed, cursor, func(b source.Batch) { replayed = append(replayed, idsOf(b)...) }))
				if !slices.Equal(replayed, sinceTrim) {
					t.Fatalf("seed %d: replayed %v, and read %v", seed, replayed, sinceTrim)
				}
				if random.IntN(3) == 0 {
					must(t, Trim(t.Context(), db, cursor))
					trimmed, sinceTrim = cursor, nil
				}
			}
			if !slices.Equal(got, want) {
				t.Errorf("seed %d: %v", seed, got)
			}
		})
	}
}

func TestOthersWaitForAManagerThatIsBehindButNotForOneThatIsSilent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		db := newDB("a", "b")
		time.Sleep(time.Minute)
		db.hand(t, "a", time.Now(), 20)
		s, began := open(t, db, ""), time.Now()
		time.AfterFunc(2*time.Second, func() { db.hand(t, "b", time.Time{}, 10) })
		if b := next(t, s); !slices.Equal(idsOf(b), []string{"10"}) || !b.Until.IsZero() {
			t.Errorf("first %v, until %v", idsOf(b), b.Until)
		}
		b := next(t, s)
		if waited := time.Since(began); !slices.Equal(idsOf(b), []string{"20"}) || waited > 2*time.Second+patience+pollEvery {
			t.Errorf("then %v, after %v", idsOf(b), waited)
		}
		if !s.Withheld() || !b.Until.Equal(began) {
			t.Errorf("withheld %t, until %v", s.Withheld(), b.Until)
		}
		db.hand(t, "b", time.Now())
		if next(t, s); s.Withheld() {
			t.Error("the manager is back, and its alerts count as withheld")
		}
	})
}

func TestAParcelOfANewerReleaseStopsItsManagerAlone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		db := newDB("a", "b")
		db.of("a").add(postgres.Handover{Parcel: []byte{parcelVersion + 1}})
		db.hand(t, "a", time.Now(), 1)
		db.hand(t, "b", time.Now(), 2)
		var status error
		s := open(t, db, "")
		s.onStatus = func(_ string, err error) { status = err }
		if b := next(t, s); !slices.Equal(idsOf(b), []string{"2"}) || status == nil {
			t.Errorf("read %v, status %v", idsOf(b), status)
		}
		db.of("a").parcels = db.of("a").parcels[1:]
		if b := next(t, s); !slices.Equal(idsOf(b), []string{"1"}) || status != nil {
			t.Errorf("after the row is deleted: %v, status %v", idsOf(b), status)
		}
	})
}

// Handovers fail before and after they are stored. Lines come by alerts.json, by the journal, or by both.
func TestTheCollectorLosesNothingWhenTheDatabaseFails(t *testing.T) {
	t.Parallel()
	dir, random := t.TempDir(), rand.New(rand.NewPCG(1, 0))
	files := Files{Alerts: filepath.Join(dir, "alerts.json"), Journal: filepath.Join(dir, "journal")}
	must(t, errors.Join(os.WriteFile(files.Alerts, nil, 0o640), os.Mkdir(files.Journal, 0o750)))
	db := newDB("a")
	c, opened := NewCollector(db, "a", "a", report.Nobody), make(chan struct{})
	ctx, stop := context.WithCancel(t.Context())
	var running sync.WaitGroup
	defer running.Wait()
	defer stop()
	running.Go(func() {
		for first := sync.OnceFunc(func() { close(opened) }); ctx.Err() == nil; {
			_ = c.Run(ctx, files, first)
		}
	})
	<-opened
	db.mu.Lock()
	db.failing = func() (bool, bool) { return random.IntN(6) > 0, random.IntN(6) > 0 }
	db.mu.Unlock()
	const lines = 60
	for n := range lines {
		for i, path := range []string{files.Alerts, filepath.Join(files.Journal, time.Now().UTC().Format("2006010215")+".jsonl")} {
			if n%3 != i {
				file, err := os.OpenFile(path, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o640)
				must(t, err)
				_, err = file.WriteString(lineOf(n) + "\n")
				must(t, errors.Join(err, file.Close()))
			}
		}
		time.Sleep(5 * time.Millisecond) // so that there are many handovers
	}
	s, got := open(t, db, ""), make(map[string]bool)
	testbed.Until(t, "all lines", func() bool {
		for _, id := range idsOf(next(t, s)) {
			got[id] = true
		}
		return len(got) == lines
	})
}

func FuzzParcelsAndCursors(f *testing.F) {
	parcel, err := pack(source.Raw{Lines: []source.Line{{Text: []byte(lineOf(1))}}})
	if err != nil {
		f.Fatal(err)
	}
	f.Add(parcel)
	f.Add([]byte(positions{"a": {1, 2, 3}}.cursor()))
	f.Fuzz(func(t *testing.T, data []byte) {
		if raw, err := unpack(data); err == nil && sizeOf(raw.Lines) > maxParcel {
			t.Errorf("%d bytes are unpacked", sizeOf(raw.Lines))
		}
		if at, err := parseCursor(source.Cursor(data)); err == nil {
			if again, err := parseCursor(at.cursor()); err != nil || len(again) != len(at) {
				t.Errorf("%v becomes %v: %v", at, again, err)
			}
		}
	})
}
