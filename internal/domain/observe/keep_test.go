package observe

import (
	"bytes"
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"
)

// A restart must change nothing: whoever was saved and loaded answers to the same records as one that went on.
func TestARestartForgetsNothing(t *testing.T) {
	t.Parallel()
	before := newStory()
	for i := range 600 {
		record := by(fmt.Sprint("t", i%7), fmt.Sprintf("10.%d.0.1", i%5), "vault")
		record.Path = fmt.Sprint("secret/data/", i%90)
		before.does(time.Duration(i)*time.Second, fmt.Sprint("entity:", i%11), "", record)
	}
	for i := range 6 {
		before.does(time.Second, atAddress("192.0.2.1"), "", login("bob", "192.0.2.1", i > 6))
	}
	var saved bytes.Buffer
	if err := Save(&saved, before.w.Copy().Next); err != nil {
		t.Fatal(err)
	}
	text := saved.Bytes()
	w, err := Load(bytes.NewReader(text), true, before.at)
	if err != nil {
		t.Fatal(err)
	}
	after := &story{w: w, at: before.at, n: before.n}
	for i := range 20 {
		record := by("t1", "10.1.0.1", "vault")
		record.Path = fmt.Sprint("secret/data/", 80+i)
		name := fmt.Sprint("entity:", i)
		if i == 0 {
			record, name = login("bob", "192.0.2.1", true), "entity:bob"
		}
		got, want := after.does(time.Minute, name, "", record), before.does(time.Minute, name, "", record)
		if !reflect.DeepEqual(got, want) {
			t.Errorf("record %d:\n got %+v\nwant %+v", i, got, want)
		}
		if i == 0 && !got.Pattern.Guessed {
			t.Error("failed logins are forgotten")
		}
	}
	if after.w.known.acts != before.w.known.acts || after.w.known.habits != before.w.known.habits {
		t.Errorf("%d acts and %d habits, want %d and %d", after.w.known.acts, after.w.known.habits, before.w.known.acts, before.w.known.habits)
	}
	for cut := range 40 {
		if _, err := Load(bytes.NewReader(text[:len(text)*cut/40]), true, before.at); err == nil {
			t.Errorf("%d of 40 parts are taken for the whole", cut)
		}
	}
}

// An entity whose policies were never noted has none that are new. One that has been known for long and gets another
// one has.
func TestAPolicyIsNewOnceAnEntityHasOneMore(t *testing.T) {
	t.Parallel()
	s := newStory()
	for i, c := range []struct {
		policies string
		fresh    bool
	}{{"", false}, {"app", true}, {"app", false}, {"app team", true}, {"app team", false}, {"team", false}, {"app team", false}} {
		record := by("t", "10.0.0.1", "vault")
		record.Auth.IdentityPolicies = strings.Fields(c.policies)
		if seen := s.does(26*time.Hour, "entity:bob", "", record); seen.New.Policy != c.fresh {
			t.Errorf("day %d, %q: %+v", i, c.policies, seen.New)
		}
	}
}

// After a crash the last minutes are missing, and counts say so as long as that matters. Nobody is new because of it.
func TestAfterACrashCountsSayThatTheyMayBeTooLow(t *testing.T) {
	t.Parallel()
	s := newStory()
	s.does(0, "entity:bob", "", by("t", "10.0.0.1", "vault"))
	var saved bytes.Buffer
	if err := Save(&saved, s.w.Copy().Next); err != nil {
		t.Fatal(err)
	}
	w, err := Load(&saved, false, s.at.Add(time.Minute))
	if err != nil {
		t.Fatal(err)
	}
	s.w = w
	for _, name := range []string{"entity:bob", "entity:eve"} {
		seen := s.does(time.Minute, name, "", by("t2", "10.0.0.1", "vault"))
		if !seen.Last5m.AtLeast || seen.New.Actor != (name == "entity:eve") {
			t.Errorf("%s: %+v, %+v", name, seen.Last5m, seen.New)
		}
	}
	if seen := s.does(time.Hour, "entity:bob", "", by("t", "10.0.0.1", "vault")); seen.Last1h.AtLeast {
		t.Errorf("an hour later: %+v", seen.Last1h)
	}
}

// The windows are used while they are written down. Whoever is there by then is known after a crash, with what he did,
// and nobody who has come meanwhile spoils that.
func TestWhatIsWrittenDownMeanwhileIsWhole(t *testing.T) {
	t.Parallel()
	const subjects = 3000
	w := New(subjects)
	for i := range subjects {
		add(w, fmt.Sprint("entity:", i), read(fmt.Sprint(i), "a", start), always)
	}
	copying, parts, others := w.Copy(), 0, 0
	var saved bytes.Buffer
	if err := Save(&saved, func() (Part, error) {
		for range 500 { // each drives out the one that was idle longest
			others++
			add(w, fmt.Sprint("entity:other", others), read(fmt.Sprint("o", others), "b", start), always)
		}
		parts++
		return copying.Next()
	}); err != nil {
		t.Fatal(err)
	}
	if parts < 4 {
		t.Fatalf("it was written down in %d parts", parts)
	}
	w, err := Load(&saved, false, start)
	if err != nil {
		t.Fatal(err)
	}
	for i := range subjects {
		seen := add(w, fmt.Sprint("entity:", i), read(fmt.Sprint("again", i), "a", start.Add(time.Second)), always)
		if seen.New.Actor || seen.New.Path || !seen.Last1h.AtLeast || seen.Requests != 2 && i >= others {
			t.Fatalf("subject %d: %+v", i, seen)
		}
	}
}
