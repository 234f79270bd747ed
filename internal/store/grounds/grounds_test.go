package grounds

import (
	"os"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"github.com/klauspost/compress/s2"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/declared"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/domain/observe"
)

var at = time.Date(2026, 11, 24, 14, 0, 0, 0, time.UTC)

// remembered is what rules have found before.
type remembered struct{ observe.Past }

func (r remembered) Of(string, string, time.Time) observe.Past                     { return r.Past }
func (r remembered) Acts(_, act string, _ time.Time, within time.Duration) int     { return len(act) }
func (r remembered) InSession(string, observe.Session, time.Time) []observe.Signal { return r.Signals }

// example has something in every part.
func example() Grounds {
	signals := []observe.Signal{{Rule: "sweep", Family: "D", Severity: 11, Age: time.Minute, Same: true}}
	past := Note(remembered{observe.Past{Signals: signals, Around: signals, Asked: []observe.Asked{{Rule: "sweep", At: at, Act: "revoke"}}}}, "prod", at)
	past.Of("prod", "entity:e-1", at)
	seen := observe.Observations{Subject: "entity:e-1", Requests: 9, Last1m: observe.Span{Reads: 3}, Last1h: observe.Span{Paths: 4, AtLeast: true}}
	seen.Usual.Hourly, seen.New.Path, seen.Pattern.Woke = 5, true, true
	return Grounds{Rules: "hash", Input: escalation.Input{
		Alert:    &alert.Alert{Key: alert.KeyOf([]byte("a")), ID: "1.1", Timestamp: at, Kind: alert.KindAudit, Record: &alert.Record{Path: "secret/data/x", Time: at}},
		Identity: identity.Identity{Accessor: "raw"}, Seen: seen, Place: declared.Place{Network: "office"}, Declared: declared.Known{Job: "backup"},
		Evidence: &escalation.Evidence{Claim: escalation.Claim{Rule: "100617", Times: 10}, Counted: 4},
		State:    escalation.State{Cluster: "prod", Armed: map[escalation.Action]struct{}{escalation.Seal: {}}, Closed: escalation.Closure{At: at}},
		Now:      at, Waited: time.Second, Past: past, Again: &escalation.Decision{Action: escalation.Notify, Rested: []string{"sweep"}},
	}}
}

func difference(want, got Grounds) string {
	return cmp.Diff(want, got, cmp.AllowUnexported(Past{}), cmpopts.IgnoreFields(Past{}, "from", "asked", "sessionAsked"))
}

func read(t *testing.T, text []byte) Grounds {
	t.Helper()
	got, err := Read(text, example().Alert.Key, example().Identity)
	if err != nil {
		t.Fatal(err)
	}
	return got
}

func TestGroundsAreReadAsTheyWereWritten(t *testing.T) {
	t.Parallel()
	text, err := Write(new(example().Input), "hash")
	if err != nil {
		t.Fatal(err)
	}
	if d := difference(example(), read(t, text)); d != "" {
		t.Errorf("-written +read:\n%s", d)
	}
}

func TestTheSignalsOfASessionAreReadAsTheyWereWritten(t *testing.T) {
	t.Parallel()
	want := example()
	want.Past.InSession("prod", observe.Session{ID: 7}, at)
	text, err := Write(&want.Input, want.Rules)
	if err != nil {
		t.Fatal(err)
	}
	got := read(t, text).Past.InSession("prod", observe.Session{ID: 7}, at)
	if len(got) != 1 || got[0].Rule != "sweep" || got[0].Age != time.Minute {
		t.Errorf("%+v", got)
	}
}

// Stores are full of what earlier releases have written. If this fails, the dictionary or a name was changed.
func TestWhatTheFirstReleaseHasWrittenIsRead(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile("testdata/form-1")
	if err != nil {
		t.Fatal(err)
	}
	if d := difference(example(), read(t, text)); d != "" {
		t.Errorf("-written +read:\n%s", d)
	}
}

func TestDamagedGroundsAreAnError(t *testing.T) {
	t.Parallel()
	text, err := Write(new(example().Input), "hash")
	if err != nil {
		t.Fatal(err)
	}
	for name, damaged := range map[string][]byte{
		"nothing": nil, "another form": append([]byte{9}, text[1:]...), "half": text[:len(text)/2], "no alert": append([]byte{formJSON}, withDictionary.Encode(nil, []byte("{}"))...),
		"no fields": append([]byte{formBinary}, s2.Encode(nil, []byte{2})...),
	} {
		if _, err := Read(damaged, alert.Key{}, identity.Identity{}); err == nil {
			t.Errorf("%s: no error", name)
		}
	}
}
