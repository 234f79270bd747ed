package source

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/wazuh/engine"
	"custom-vault/internal/wazuh/follow"
)

// engineFolder writes files as the engine does.
type engineFolder struct {
	t        *testing.T
	dir      string
	dated    string
	day      time.Time // of that file
	now      time.Time // of the next event
	events   int
	reported []any
}

func newEngineFolder(t *testing.T) *engineFolder {
	t.Helper()
	start := time.Date(2024, time.January, 29, 12, 0, 0, 0, time.UTC)
	f := &engineFolder{t: t, dir: t.TempDir(), day: start, now: start}
	f.nextDay()
	return f
}

func (f *engineFolder) check(errs ...error) {
	f.t.Helper()
	if err := errors.Join(errs...); err != nil {
		f.t.Fatal(err)
	}
}

// nextDay begins the next day's file, and compresses the last one. It leaves the events' clock alone.
func (f *engineFolder) nextDay() {
	old := f.dated
	f.day = f.day.AddDate(0, 0, 1)
	f.dated = filepath.Join(f.dir, f.day.Format("2006/Jan/wazuh-custom-vault-02.json"))
	live := filepath.Join(f.dir, follow.EngineFile)
	f.check(os.MkdirAll(filepath.Dir(f.dated), 0o750), os.WriteFile(f.dated, nil, 0o640), os.RemoveAll(live), os.Link(f.dated, live))
	if old == "" {
		return
	}
	var packed bytes.Buffer
	zip := gzip.NewWriter(&packed)
	must(zip.Write(must(os.ReadFile(old))(f.t)))(f.t)
	f.check(zip.Close(), os.WriteFile(old+".gz", packed.Bytes(), 0o640), os.Remove(old))
}

func (f *engineFolder) append(text string) {
	file := must(os.OpenFile(f.dated, os.O_WRONLY|os.O_APPEND, 0))(f.t)
	must(file.WriteString(text))(f.t)
	f.check(file.Close())
}

// request writes the event of a request record, and returns its id.
func (f *engineFolder) request(accessor string) string {
	f.events++
	id := fmt.Sprint("event-", f.events)
	record := fmt.Sprintf(`{"auth":{"accessor":%q},"request":{"id":"r%d","operation":"read","path":"secret/a"},"time":%q,"type":"request"}`,
		accessor, f.events, f.now.Format(time.RFC3339Nano))
	f.append(fmt.Sprintf(`{"wazuh":{"protocol":{"location":"/var/log/vault_audit.log"},"agent":{"id":"001"},"event":{"id":%q}},`+
		`"event":{"original":%s},"@timestamp":%q}`+"\n", id, must(json.Marshal(record))(f.t), f.now.UTC().Format(time.RFC3339Nano)))
	return id
}

func (f *engineFolder) open(start Start) (Source, Cursor) {
	s := new(Files).Sources(Config{
		AlertsFile: filepath.Join(f.dir, follow.EngineFile), Engine: true,
		Report: func(what any) { f.reported = append(f.reported, what) },
	})[0]
	return s, must(s.Open(start))(f.t)
}

// drain returns all that the source has as one batch, with the last cursor.
func (f *engineFolder) drain(s Source, cursor Cursor) Batch {
	all := Batch{Cursor: cursor}
	for all.Until.IsZero() {
		b := must(s.Next(f.t.Context()))(f.t)
		all.Alerts = append(all.Alerts, b.Alerts...)
		all.Gaps = append(all.Gaps, b.Gaps...)
		all.Until = b.Until
		if b.Cursor != "" {
			all.Cursor = b.Cursor
		}
	}
	return all
}

// readFrom opens a new source, as a new process does, and drains it.
func (f *engineFolder) readFrom(start Start) Batch {
	s, cursor := f.open(start)
	defer func() { f.check(s.Close()) }()
	return f.drain(s, cursor)
}

func idsOf(alerts []*alert.Alert) (ids []string) {
	for _, a := range alerts {
		ids = append(ids, a.ID)
	}
	return ids
}

// A key is the hash of the whole alert, with its rule and the records that the rule has counted.
func TestRestartsAndRotationsChangeNoAlert(t *testing.T) {
	t.Parallel()
	for seed := range uint64(4) {
		f, random := newEngineFolder(t), rand.New(rand.NewPCG(seed, 0))
		steady, cursor := f.open(Start{})
		var want, got []*alert.Alert
		for range 25 {
			for range 1 + random.IntN(25) {
				f.now = f.now.Add(time.Duration(random.IntN(4000)) * time.Millisecond)
				f.request(fmt.Sprint("token-", min(random.IntN(4), random.IntN(4))))
				if random.IntN(50) == 0 {
					f.nextDay()
				}
			}
			want = append(want, f.drain(steady, "").Alerts...)
			batch := f.readFrom(Start{Cursor: cursor})
			got = append(got, batch.Alerts...)
			cursor = batch.Cursor
		}
		f.check(steady.Close())
		counted := slices.ContainsFunc(want, func(a *alert.Alert) bool { return a.Rule.ID == "100617" })
		if len(want) != f.events || len(f.reported) > 0 || !counted {
			t.Fatalf("seed %d: %d alerts of %d events, or none of rule 100617; reported: %v", seed, len(want), f.events, f.reported)
		}
		if !slices.EqualFunc(got, want, func(a, b *alert.Alert) bool { return a.Key == b.Key }) {
			t.Errorf("seed %d: %d alerts with restarts and %d without, and they differ", seed, len(got), len(want))
		}
		if !IsCursor(Alerts, string(cursor)) || must(steady.Lag(cursor))(t) != 0 {
			t.Errorf("seed %d: the last cursor is none, or lags: %s", seed, cursor)
		}
	}
}

func TestALostFileIsAGapAndCountingBeginsAgain(t *testing.T) {
	t.Parallel()
	f := newEngineFolder(t)
	cursor := f.readFrom(Start{}).Cursor
	for range 9 {
		f.request("token")
	}
	cursor = f.readFrom(Start{Cursor: cursor}).Cursor
	lost := f.dated
	f.nextDay()
	f.check(os.Remove(lost + ".gz"))
	for range 10 {
		f.request("token")
	}
	b := f.readFrom(Start{Cursor: cursor})
	if len(b.Gaps) != 1 || b.Gaps[0].Reason != string(follow.Gone) || b.Gaps[0].Source != Alerts {
		t.Errorf("gaps: %+v", b.Gaps)
	}
	if first := slices.IndexFunc(b.Alerts, func(a *alert.Alert) bool { return a.Rule.ID == "100617" }); first != 9 {
		t.Errorf("alert %d is the first of rule 100617", first)
	}
}

func TestDamagedLinesCostNoOtherEvent(t *testing.T) {
	t.Parallel()
	f := newEngineFolder(t)
	cursor := f.readFrom(Start{}).Cursor
	f.append(alertLine("1.1") + "\n")
	f.append(`{"wazuh":{"protocol":{"loc`) // the engine was killed
	id := f.request("token")
	b := f.readFrom(Start{Cursor: cursor})
	if !slices.Equal(idsOf(b.Alerts), []string{id}) || len(b.Gaps) != 1 || b.Gaps[0].Reason != string(follow.Torn) {
		t.Errorf("alerts %v, gaps %+v", idsOf(b.Alerts), b.Gaps)
	}
	if len(f.reported) != 1 || !errors.Is(f.reported[0].(Rejected).Err, engine.ErrNotEvent) {
		t.Errorf("reported: %v", f.reported)
	}
}

func TestWhereTheEnginesFileIsBegun(t *testing.T) {
	t.Parallel()
	f := newEngineFolder(t)
	old := f.request("token")
	f.now = f.now.Add(time.Hour)
	recent := f.request("token")
	before, _, _ := alertsFile(t)
	ofWazuh4 := must(before.Open(Start{}))(t)
	f.check(before.Close())
	for name, tt := range map[string]struct {
		start Start
		want  []string
	}{
		"a first start":       {Start{}, nil},
		"since a time":        {Start{Since: f.now.Add(-time.Minute)}, []string{recent}},
		"the move to Wazuh 5": {Start{Cursor: ofWazuh4}, []string{old, recent}},
	} {
		if got := idsOf(f.readFrom(tt.start).Alerts); !slices.Equal(got, tt.want) {
			t.Errorf("%s: %v, want %v", name, got, tt.want)
		}
	}
	if _, err := before.Open(Start{Cursor: f.readFrom(Start{}).Cursor}); err != nil {
		t.Fatalf("the move back to Wazuh 4: %v", err)
	}
	f.check(before.Close())
}

func FuzzEngineCursor(f *testing.F) {
	f.Add(`engine1:{"at":{"source":"alerts","newest":"2024/Jan/wazuh-custom-vault-01.json"},"recount":{"source":"alerts"},"marks":[7]}`)
	f.Add(`engine1:{"at":{"source":"alerts","files":[{"name":"../x"}]}}`)
	f.Fuzz(func(t *testing.T, text string) {
		cursor, err := parseEngineCursor(Cursor(text))
		if err != nil {
			return
		}
		for _, p := range slices.Concat(cursor.At.Files, cursor.Recount.Files) {
			if !filepath.IsLocal(p.Name) {
				t.Errorf("the cursor names %q", p.Name)
			}
		}
		again, err := parseEngineCursor(cursor.encode())
		if err != nil || again.encode() != cursor.encode() {
			t.Errorf("%s became %s: %v", cursor.encode(), again.encode(), err)
		}
	})
}
