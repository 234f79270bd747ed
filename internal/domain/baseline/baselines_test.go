package baseline_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"custom-vault/internal/domain/baseline"
)

// verdict is what the default rules make of the facts.
func verdict(f baseline.Facts) string {
	switch {
	case f.Hands >= 2 && f.Deed >= 2, f.NewPlace && f.Deed >= 3 && !f.Machine:
		return "revoke"
	case f.Repeats:
		return "repeats"
	case f.Deed >= 2, f.Deed == 1 && f.Hands >= 2, f.Hands >= 3, f.Hands >= 2 && f.Machine:
		return "tell"
	}
	return "quiet"
}

func (s *site) as(who, method, from, client string) session {
	in, _ := s.login(who, method, from, client)
	return in
}

func TestTheTwoQuestions(t *testing.T) {
	for name, c := range map[string]struct {
		want string
		play func(*site) baseline.Facts
	}{
		"the backup": {"quiet", func(s *site) baseline.Facts {
			return s.as("backup", "approle", "10.3.0.7", "python-requests/2.32").read(13, services...)
		}},
		"the backup at a new place": {"tell", func(s *site) baseline.Facts {
			_, facts := s.login("backup", "approle", office, "python-requests/2.31")
			return facts
		}},
		"a release reads its whole folder": {"quiet", func(s *site) baseline.Facts {
			return s.as("svc1", "kubernetes", "10.1.9.9", agent).read(12, "svc1")
		}},
		"a new service in a new subnet": {"quiet", func(s *site) baseline.Facts {
			in := s.as("mailer", "kubernetes", "10.9.0.1", agent)
			s.as("dev1", "userpass", office, browser).do("create", "kv", "secret/", "data/mailer/key0", false)
			return in.read(8, "mailer")
		}},
		"a service reads what others own": {"tell", func(s *site) baseline.Facts {
			return s.as("svc1", "kubernetes", pods, agent).read(4, services...)
		}},
		"a service's token is used by hand, for what others own": {"revoke", func(s *site) baseline.Facts {
			return s.as("svc1", "kubernetes", pods, agent).at(pods, "curl/8").read(4, services...)
		}},
		"the third service moves": {"quiet", func(s *site) baseline.Facts {
			s.as("svc1", "kubernetes", "10.8.0.1", agent)
			s.as("svc2", "kubernetes", "10.8.0.2", agent)
			return s.as("svc3", "kubernetes", "10.8.0.3", agent).read(3, "svc3")
		}},
		"the second moves, with the first one's new client": {"quiet", func(s *site) baseline.Facts {
			s.as("svc1", "kubernetes", "10.8.0.1", "bao/2.4")
			return s.as("svc2", "kubernetes", "10.8.0.2", "bao/2.4").read(3, "svc2")
		}},
		"a person collects for days what only colleagues use": {"tell", func(*site) (facts baseline.Facts) {
			s := newSite(1)
			for range 9 {
				s.as("dev2", "userpass", office, browser).read(1, folders("team", 9)...)
				s.work(1)
			}
			for day := range 3 {
				s.work(1)
				facts = s.as("dev1", "userpass", office, browser).read(3, folders("team", 9)[3*day:3*day+3]...)
			}
			return facts
		}},
		"a person travels": {"quiet", func(s *site) baseline.Facts { return s.as("dev1", "userpass", abroad, browser).read(3, services...) }},
		"a new colleague looks around": {"quiet", func(s *site) baseline.Facts {
			return s.as("dev4", "userpass", office, browser).read(5, services...)
		}},
		"a stolen session reads everything": {"revoke", func(s *site) baseline.Facts {
			return s.as("dev1", "userpass", office, browser).at(abroad, browser).read(12, services...)
		}},
		"a person reads what nobody uses": {"tell", func(s *site) baseline.Facts {
			return s.as("dev1", "userpass", office, browser).read(5, "infra")
		}},
		"a token goes to a network of the company, and reads everything": {"revoke", func(s *site) baseline.Facts {
			return s.as("dev1", "userpass", abroad, browser).at(office, browser).read(8, services...)
		}},
		"the same, where people switch networks all the time": {"tell", func(s *site) baseline.Facts {
			for range 8 {
				s.as("dev2", "userpass", abroad, browser).at(office, browser).read(1, "svc1")
				s.work(1)
			}
			return s.as("dev1", "userpass", abroad, browser).at(office, browser).read(8, services...)
		}},
		"the gateway of a service changes": {"tell", func(s *site) baseline.Facts {
			return s.as("svc1", "kubernetes", pods, agent).at("10.7.0.1", agent).read(3, "svc1")
		}},
		"its token turns up there, and takes what the service never took": {"revoke", func(s *site) baseline.Facts {
			return s.as("svc1", "kubernetes", pods, agent).at("10.7.0.1", agent).read(3, "svc1", "svc2")
		}},
		"a developer reads by the policy of administrators": {"tell", func(s *site) baseline.Facts {
			return s.as("dev1", "userpass", office, browser).by("ops").read(2, "infra")
		}},
		"an administrator reads the same": {"quiet", func(s *site) baseline.Facts {
			return s.as("ops", "userpass", office, browser).read(2, "infra")
		}},
		"an administrator rewrites their own policy first": {"tell", func(s *site) baseline.Facts {
			in := s.as("ops", "userpass", office, browser)
			in.do("update", "system", "sys/", "policies/acl/ops", false)
			return in.read(2, "infra")
		}},
		"a role that a thief has made": {"revoke", func(s *site) baseline.Facts {
			s.as("dev1", "userpass", office, browser).at(abroad, browser).do("create", "approle", "auth/approle/", "role/door", false)
			return s.as("door", "approle", "10.3.0.9", "python-requests/2").read(5, "infra")
		}},
	} {
		if facts := c.play(newSite(10)); verdict(facts) != c.want {
			t.Errorf("%s: %s, want %s: %+v", name, verdict(facts), c.want, facts)
		}
	}
}

func TestOnTheFirstDayATokenThatLeavesTheCompanyIsASign(t *testing.T) {
	for name, c := range map[string]struct {
		from    string
		outside bool
		want    string
	}{
		"for the internet":                   {abroad, false, "revoke"},
		"for a network that is not declared": {office, true, "revoke"},
		"for another private network":        {office, false, "quiet"},
	} {
		owner := newSite(0).as("svc1", "kubernetes", pods, agent)
		thief := owner.at(c.from, agent)
		thief.outside = c.outside
		thief.read(1, "svc1")
		home := owner.read(3, "svc1")
		if facts := thief.read(6, "svc2"); verdict(facts) != c.want || verdict(home) != "quiet" {
			t.Errorf("%s: %+v, want %s; the owner: %+v", name, facts, c.want, home)
		}
	}
}

// A CI goes to hosted runners: place, client and hour are new at once, and each job has another subnet.
func TestAFleetThatMovesIsToldTwiceAndNeverStopped(t *testing.T) {
	s := newSite(0)
	jobs := folders("job", 8)
	play := func(from func(int) string, client string) (verdicts []string) {
		s.work(1)
		for i, job := range jobs {
			verdicts = append(verdicts, verdict(s.as(job, "jwt", from(i), client).read(6, "ci")))
		}
		return verdicts
	}
	for day := range 10 {
		play(func(i int) string { return fmt.Sprint("10.5.0.", (day+i)%3) }, "Go-http-client/2.0")
	}
	told := 0
	for day := range 10 {
		for i, v := range play(func(i int) string { return fmt.Sprintf("198.%d.%d.9", 18+i%2, day*8+i) }, "curl/8") {
			switch v {
			case "revoke":
				t.Fatalf("%s is revoked on day %d", jobs[i], day)
			case "tell":
				told++
			}
		}
	}
	if told != 2 {
		t.Errorf("%d are told", told)
	}
}

func TestAnAttackerTeachesNothingWithinAWeek(t *testing.T) {
	s := newSite(10)
	for day := range 6 { // a little more each day, from his own place
		s.as("svc1", "kubernetes", pods, "curl/8").read(1, folders("other", day+1)...)
		s.work(1)
	}
	if facts := s.as("svc1", "kubernetes", pods, "curl/8").read(2, folders("other", 6)...); facts.Deed < 2 {
		t.Errorf("on the seventh day: %+v", facts)
	}
}

func TestWhatCameWithAnAlarmIsHeldUntilAPersonAcceptsIt(t *testing.T) {
	s := newSite(10)
	job := func() string { return verdict(s.as("svc1", "kubernetes", pods, agent).read(4, services...)) }
	began, got := s.now, []string{job()}
	s.work(9)
	got = append(got, job())
	s.Accept("prod", "entity:svc1", began, s.now)
	if diff := cmp.Diff([]string{"tell", "repeats", "quiet"}, append(got, job())); diff != "" {
		t.Error(diff)
	}
}

func TestNobodyIsRevokedForWhatAnotherDoesInTheirName(t *testing.T) {
	s := newSite(10)
	thief := s.as("dev1", "userpass", office, "curl/8").read(20, services...)
	owner := s.as("dev1", "userpass", abroad, browser).read(2, "svc1")
	if verdict(thief) != "tell" || verdict(owner) != "quiet" {
		t.Errorf("the thief: %+v\nthe owner, in a hotel: %+v", thief, owner)
	}
}

func TestAFloodOfNamesBlindsNoProfile(t *testing.T) {
	s := newSite(10)
	s.as("svc1", "kubernetes", pods, agent).read(1, folders("junk", 3000)...)
	s.work(2)
	if facts := s.as("svc1", "kubernetes", pods, agent).read(4, "svc2", "svc3", "svc4"); facts.Deed < 2 {
		t.Errorf("%+v", facts)
	}
}

func TestTheReasonHasCountsAndSetsStrangersWordsOff(t *testing.T) {
	why := string(newSite(10).as("svc1", "kubernetes", abroad, "evil client\n/1").read(4, services...).Why)
	for _, want := range []string{"It read 16 secrets in 4 folders, 13 of them new", "at most 3", "from 198.51.100.0/24", `"evil client"`} {
		if !strings.Contains(why, want) {
			t.Errorf("%q lacks %q", why, want)
		}
	}
}

func TestRowsGiveTheSameAnswers(t *testing.T) {
	first := newSite(10)
	second := &site{Baselines: baseline.New(), now: first.now}
	taken, err := second.Adopt("prod", first.Rows(), first.now)
	if err != nil || cmp.Diff(taken, first.Rows()) != "" {
		t.Fatalf("%d of %d rows are taken: %v", len(taken), len(first.Rows()), err)
	}
	play := func(s *site) baseline.Facts {
		s.work(1)
		return s.as("svc2", "kubernetes", abroad, "curl/8").read(4, services...)
	}
	if diff := cmp.Diff(play(first), play(second)); diff != "" {
		t.Error(diff)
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
		Since: monday, Last: monday.Add(240 * time.Hour), Items: []baseline.Item{{Class: "network", Name: "10.1.0.0/16", State: "usual", Days: 11}},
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
