package detector_test

import (
	"bytes"
	"encoding/gob"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"custom-vault/internal/domain/baseline"
	"custom-vault/internal/domain/detector"
)

func TestAnAttackerTeachesNothingWithinAWeek(t *testing.T) {
	s := newSite(10)
	for day := range 6 { // a little more each day
		s.as("svc1", "kubernetes", pods, agent).read(1, folders("other", day+1)...)
		s.work(1)
	}
	expect(t, s.as("svc1", "kubernetes", pods, agent).read(2, folders("other", 6)...), "bulk-read 2 repeats")
}

func TestAFloodOfNamesBlindsNoProfile(t *testing.T) {
	s := newSite(10)
	s.as("svc1", "kubernetes", pods, agent).read(1, folders("junk", 3000)...)
	s.work(2)
	expect(t, s.as("svc1", "kubernetes", pods, agent).read(4, "svc2", "svc3", "svc4"), "bulk-read 2 repeats")
}

func TestALaterVerdictCorrectsWhatAnEarlierOneTaught(t *testing.T) {
	s := newSite(10)
	job := func() detector.Result {
		s.work(1)
		return s.as("svc1", "kubernetes", pods, agent).read(4, services...)
	}
	expect(t, job(), "bulk-read 2")
	verdict := baseline.Verdict{Incident: "inc-1", From: s.now, Until: s.now}
	expect(t, job(), "bulk-read 2 repeats")
	for _, step := range []struct {
		outcome baseline.Outcome
		want    string
	}{{baseline.Benign, ""}, {baseline.Attack, "bulk-read 2"}, {baseline.Benign, ""}, {baseline.Neutral, "bulk-read 2"}} {
		verdict.Outcome = step.outcome
		s.ApplyVerdict("prod", "entity:svc1", verdict)
		expect(t, job(), step.want)
	}
}

func TestAWorseStageEscalatesAndMoreOfTheSameDoesNot(t *testing.T) {
	in := newSite(10).as("svc1", "kubernetes", pods, agent)
	var escalations []string
	for _, operation := range []string{"read", "delete"} {
		for _, folder := range folders("team", 70) {
			for _, f := range in.each(operation, 1, folder).Findings.Escalating() {
				escalations = append(escalations, summary(detector.Findings{f}))
			}
		}
	}
	if diff := cmp.Diff([]string{"bulk-read 2", "bulk-read 3", "destruction 2"}, escalations); diff != "" {
		t.Error(diff)
	}
}

// A nightly job that is new is held from its first run. That must not give it a quiet past to break with.
func TestANewJobNeverGetsFindingsThatAllowAResponse(t *testing.T) {
	for name, start := range map[string]func(*site) client{
		"a new identity":                           func(s *site) client { return s.as("export", "approle", "10.3.0.9", "axios/1") },
		"a new identity on the internet":           func(s *site) client { return s.as("export", "approle", abroad, "axios/1") },
		"an old identity whose policy was widened": func(s *site) client { return s.as("svc1", "kubernetes", pods, agent) },
	} {
		s := newSite(10)
		s.as("ops", "userpass", office, browser).do("update", "system", "sys/", "policies/acl/svc", false)
		for night := range 12 {
			found := start(s).crawl(5, folders("team", 8)...).Findings.Actionable()
			hasSecondFinding := max(found.Highest(detector.Discovery), found.Highest(detector.Credential)) >= detector.Medium
			if hasSecondFinding && found.Highest(detector.Collection) >= detector.Medium {
				t.Errorf("%s, night %d: %s", name, night+1, summary(found))
			}
			s.work(1)
		}
	}
}

func TestARestartInTheMiddleOfAnAttackChangesNoFinding(t *testing.T) {
	play := func(restarts bool) detector.Result {
		s := newSite(10)
		thief := s.as("svc1", "kubernetes", pods, agent).at(abroad, "curl/8")
		thief.read(4, "svc2", "svc3")
		if restarts {
			restart(t, s)
		}
		return thief.read(4, "svc4")
	}
	if diff := cmp.Diff(play(false), play(true)); diff != "" {
		t.Error(diff)
	}
	expect(t, play(true), "bulk-read 2, token-replay 3, new-origin 2")
}

// restart takes the site's baselines and counts through their stored forms.
func restart(t *testing.T, s *site) {
	t.Helper()
	rows, copier := s.Rows(), s.tracker.Copy()
	s.Baselines, s.tracker = baseline.New(), detector.NewTracker()
	for _, row := range rows {
		if err := s.Restore(row); err != nil {
			t.Fatal(err)
		}
	}
	for copier.Parts() > 0 {
		var stored bytes.Buffer
		var snapshot detector.Snapshot
		if err := gob.NewEncoder(&stored).Encode(copier.Next()); err != nil {
			t.Fatal(err)
		}
		if err := gob.NewDecoder(&stored).Decode(&snapshot); err != nil {
			t.Fatal(err)
		}
		if err := s.tracker.Restore(snapshot); err != nil {
			t.Fatal(err)
		}
	}
}

func TestOnlyALongerHistoryIsAdopted(t *testing.T) {
	first, second := newSite(10), baseline.New()
	taken, err := second.Adopt("prod", first.Rows(), first.now)
	if err != nil || cmp.Diff(taken, first.Rows()) != "" {
		t.Fatalf("%d of %d rows are taken: %v", len(taken), len(first.Rows()), err)
	}
	if again, _ := second.Adopt("prod", newSite(3).Rows(), first.now); len(again) > 0 {
		t.Errorf("a shorter history replaces %d baselines", len(again))
	}
	if _, err := second.Adopt("prod", first.Rows(), monday); err == nil {
		t.Error("a log of the future is taken")
	}
}

// The row is as version 1 was first written.
func TestAStoredRowOpens(t *testing.T) {
	const row = `{"v":1,"first":20514,"last":20524,"days":11,"taught":20521,"name":"svc1","role":"role:kubernetes:svc",` +
		`"method":"method:kubernetes","kind":"machine","marks":[{"k":1,"f":20514,"l":20524,"d":11,"n":"10.1.0.0/16"}]}`
	b := baseline.New()
	if err := b.Restore(baseline.Row{Cluster: "prod", Subject: "entity:e-1", Profile: []byte(row)}); err != nil {
		t.Fatal(err)
	}
	want := []baseline.View{{
		Cluster: "prod", Subject: "entity:e-1", Name: "svc1", Kind: "machine", Role: "kubernetes:svc", Days: 11,
		Since: monday, Last: monday.Add(240 * time.Hour),
		Items: []baseline.Item{{Class: "network", Name: "10.1.0.0/16", State: "usual", Days: 11}},
	}}
	if diff := cmp.Diff(want, b.Find("e-1")); diff != "" {
		t.Error(diff)
	}
	if err := b.Restore(baseline.Row{Profile: []byte(`{"v":2}`)}); err == nil {
		t.Error("a row of a later release is taken")
	}
}

func TestTheBackupIsProposedAsAJob(t *testing.T) {
	p := newSite(10).Propose()
	if len(p.Networks) != 3 || len(p.Jobs) != 1 || p.Jobs[0].Entity != "backup" || p.Jobs[0].Most != 48 || !p.Jobs[0].ReadOnly {
		t.Errorf("%+v", p)
	}
}

func FuzzRestore(f *testing.F) {
	for _, row := range newSite(3).Rows()[:3] {
		f.Add([]byte(row.Profile))
	}
	f.Fuzz(func(_ *testing.T, profile []byte) {
		s := newSite(0)
		for _, subject := range []string{"entity:svc1", "site"} {
			_ = s.Restore(baseline.Row{Cluster: "prod", Subject: subject, Profile: profile}) // it must only not panic
		}
		s.work(1)
		s.Propose()
	})
}

// A new daemon sees a job at work, and then gets the baselines of enrich scan --learn.
func TestReadsBeforeAnyHistoryAreNotOutOfScopeLater(t *testing.T) {
	learned, s := newSite(10), newSite(0)
	s.now = learned.now
	backup := s.as("backup", "approle", "10.3.0.7", "python-requests/2.31")
	backup.read(12, services...)
	s.Baselines = learned.Baselines
	expect(t, backup.read(1, "svc1"), "bulk-read 1") // the finding from before stands, and does not grow
}
