package detector_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"custom-vault/internal/domain/detector"
)

// summary gives the kind and the confidence of each finding.
func summary(findings detector.Findings) string {
	var parts []string
	for _, f := range findings {
		part := fmt.Sprintf("%s %d", f.Kind, f.Confidence)
		if f.AlertOnly {
			part += " alert-only"
		}
		if f.Repeats {
			part += " repeats"
		}
		parts = append(parts, part)
	}
	return strings.Join(parts, ", ")
}

func expect(t *testing.T, got detector.Result, want string) {
	t.Helper()
	if summary(got.Findings) != want {
		t.Errorf("found %q, want %q: %s", summary(got.Findings), want, got.Findings.Why())
	}
}

type story struct {
	name, want string
	play       func(*site) detector.Result
}

func playAll(t *testing.T, stories []story) {
	t.Helper()
	for _, s := range stories {
		t.Run(s.name, func(t *testing.T) { expect(t, s.play(newSite(10)), s.want) })
	}
}

func service(s *site) client   { return s.as("svc1", "kubernetes", pods, agent) }
func developer(s *site) client { return s.as("dev1", "userpass", office, browser) }
func admin(s *site) client     { return s.as("ops", "userpass", office, browser) }

func TestOrdinaryChangesAreQuietOrLow(t *testing.T) {
	playAll(t, []story{
		{"the backup finds a new secret in each folder", "", func(s *site) detector.Result {
			return s.as("backup", "approle", "10.3.0.7", "python-requests/2.32").read(13, services...)
		}},
		{"a release reads its whole folder", "", func(s *site) detector.Result { return service(s).read(12, "svc1") }},
		{"a release reads a new folder below its own", "", func(s *site) detector.Result { return service(s).read(12, "svc1/tenants") }},
		{"the second service moves", "", func(s *site) detector.Result {
			s.as("svc2", "kubernetes", "10.8.0.1", agent)
			return s.as("svc1", "kubernetes", "10.8.0.2", agent).read(3, "svc1")
		}},
		{"a gateway fails over, and the services keep their tokens", "", func(s *site) (last detector.Result) {
			var running []client
			for _, name := range services {
				running = append(running, s.as(name, "kubernetes", pods, agent))
			}
			for _, in := range running[:2] {
				last = in.at("10.8.0.1", agent).read(3, in.who)
			}
			return last
		}},
		{"a person travels with a new client", "new-origin 1", func(s *site) detector.Result {
			return s.as("dev1", "userpass", abroad, "curl/8").read(3, services...)
		}},
		{"a rotation", "destruction 1", func(s *site) (last detector.Result) {
			in := developer(s)
			for i := range 40 {
				path := fmt.Sprint("data/svc1/key", i)
				in.do("read", "kv", "secret/", path, false)
				last = in.do("update", "kv", "secret/", path, false)
			}
			return last
		}},
		{"an administrator creates a role from home", "persistence 1, new-origin 1", func(s *site) detector.Result {
			return s.as("ops", "userpass", abroad, browser).do("create", "approle", "auth/approle/", "role/new", false)
		}},
		{"the owner works while a thief reads", "", func(s *site) detector.Result {
			owner := developer(s)
			owner.at(abroad, "curl/8").read(20, services...)
			return owner.read(2, "svc1")
		}},
		{"colleagues mistype in the office", "", func(s *site) detector.Result {
			for _, name := range folders("user", 12) {
				s.failLogin(name, office, browser)
			}
			return developer(s).read(1, "svc1")
		}},
	})
}

func TestFindingsAboutCredentials(t *testing.T) {
	playAll(t, []story{
		{"the first service moves", "new-origin 2", func(s *site) detector.Result {
			return s.as("svc1", "kubernetes", "10.8.0.1", agent).read(3, "svc1")
		}},
		{"a service's token is used by hand", "token-replay 2", func(s *site) detector.Result {
			return service(s).at(pods, "curl/8").read(1, "svc1")
		}},
		{"a service's token leaves the company", "token-replay 3, new-origin 2", func(s *site) detector.Result {
			return service(s).at(abroad, "curl/8").read(1, "svc1")
		}},
		{"a person's token has two holders", "token-replay 3, new-origin 1", func(s *site) detector.Result {
			owner := developer(s)
			thief := owner.at(abroad, "curl/8")
			thief.read(1, "svc1")
			owner.read(1, "svc1")
			return thief.read(1, "svc2")
		}},
		{"a forgotten token is checked by a scanner", "dormant-token 2", func(s *site) detector.Result {
			old := client{site: s, who: "forgotten", method: "token", token: "old", from: pods, agent: "TruffleHog", issued: monday}
			return old.read(1, "svc1")
		}},
		{"a password spray", "password-guessing 2 alert-only", func(s *site) (last detector.Result) {
			for _, name := range folders("user", 10) {
				last = s.failLogin(name, abroad, "curl/8")
			}
			return last
		}},
		{"it succeeds behind the office's address", "new-origin 1, password-guessing 3", func(s *site) detector.Result {
			for _, name := range folders("user", 10) {
				s.failLogin(name, office, "curl/8")
			}
			return s.as("dev1", "userpass", office, "curl/8").read(1, "svc1")
		}},
		{"one client logs in as all services", "many-identities 2 alert-only", func(s *site) (last detector.Result) {
			for _, name := range services {
				_, last = s.login(name, "kubernetes", pods, "python-requests/2")
			}
			return last
		}},
	})
}

func TestFindingsAboutBehaviour(t *testing.T) {
	playAll(t, []story{
		{"a service crawls, with its usual address and client", "bulk-read 2, enumeration 2", func(s *site) detector.Result {
			return service(s).crawl(3, folders("team", 6)...)
		}},
		{"a person's script crawls", "bulk-read 3, enumeration 1", func(s *site) detector.Result {
			return developer(s).crawl(8, folders("team", 9)...)
		}},
		{"it has tried Vault's settings before", "bulk-read 3, enumeration 2", func(s *site) detector.Result {
			in := developer(s)
			for _, setting := range []string{"auth", "audit", "mounts"} {
				in.do("read", "system", "sys/", setting, true)
			}
			return in.crawl(8, folders("team", 9)...)
		}},
		{"a service logs in again for each few secrets", "bulk-read 2 alert-only", func(s *site) detector.Result {
			service(s).read(4, "svc2")
			service(s).read(4, "svc3")
			return service(s).read(4, "svc4")
		}},
		{"a person reads a few secrets that no identity uses", "bulk-read 2", func(s *site) detector.Result {
			return developer(s).read(7, "infra")
		}},
		{"three of them are enough for a second finding", "bulk-read 1", func(s *site) detector.Result {
			return developer(s).read(3, "infra")
		}},
		{"a person reads a critical secret", "bulk-read 2", func(s *site) detector.Result {
			in := developer(s)
			in.critical = true
			return in.read(1, "infra")
		}},
		{"a service decrypts", "bulk-use 2", func(s *site) (last detector.Result) {
			in := service(s)
			for range 100 {
				last = in.do("update", "transit", "transit/", "decrypt/cards", false)
			}
			return last
		}},
		{"a service's token reads other secrets abroad", "bulk-read 1, token-replay 3, new-origin 2", func(s *site) detector.Result {
			return service(s).at(abroad, "curl/8").read(3, "svc2")
		}},
		{"it reads only what the service reads", "token-replay 3, new-origin 2", func(s *site) detector.Result {
			return service(s).at(abroad, "curl/8").read(3, "svc1")
		}},
		{"a service has an SSH key signed", "bulk-use 2", func(s *site) detector.Result {
			return service(s).do("update", "ssh", "ssh/", "sign/root", false)
		}},
		{"a person signs with a role that no colleague uses", "bulk-use 2", func(s *site) detector.Result {
			return developer(s).do("update", "ssh", "ssh/", "sign/root", false)
		}},
		{"a person signs with the role of the colleagues", "", func(s *site) detector.Result {
			for _, name := range []string{"dev2", "dev3", "ops"} {
				s.as(name, "userpass", office, browser).do("update", "ssh", "ssh/", "sign/deploy", false)
			}
			return developer(s).do("update", "ssh", "ssh/", "sign/deploy", false)
		}},
		{"a person deletes", "destruction 2", func(s *site) detector.Result { return developer(s).each("delete", 3, services...) }},
		{"an administrator deletes policies", "destruction 2", func(s *site) (last detector.Result) {
			in := admin(s)
			for _, name := range folders("policies/acl/app", 5) {
				last = in.do("delete", "system", "sys/", name, false)
			}
			return last
		}},
		{"a service writes a policy", "privilege-gain 3", func(s *site) detector.Result {
			return service(s).do("update", "system", "sys/", "policies/acl/svc", false)
		}},
		{"a developer reads by the administrators' policy", "privilege-gain 2", func(s *site) detector.Result {
			return developer(s).by("ops").read(2, "infra")
		}},
		{"a developer creates a role", "persistence 2", func(s *site) detector.Result {
			return developer(s).do("create", "approle", "auth/approle/", "role/door", false)
		}},
		{"an administrator removes an audit device", "audit-tampering 2", func(s *site) detector.Result {
			return admin(s).do("delete", "system", "sys/", "audit/file", false)
		}},
	})
}

func TestTheReasonHasCountsAndQuotesUntrustedWords(t *testing.T) {
	why := string(service(newSite(10)).at(pods, "evil client\n/1").read(4, services...).Findings.Why())
	for _, want := range []string{"12 secrets", `"evil client"`} {
		if !strings.Contains(why, want) {
			t.Errorf("%q lacks %q", why, want)
		}
	}
}

func TestTheReleasedFactHandsKeepsItsScale(t *testing.T) {
	owner := service(newSite(10))
	thief := owner.at(abroad, "curl/8")
	if hands := thief.read(1, "svc1").Facts.Hands; hands != 4 {
		t.Errorf("the token has left: hands is %d", hands)
	}
	owner.read(1, "svc1")
	if hands := thief.read(1, "svc1").Facts.Hands; hands != 5 {
		t.Errorf("it has two holders: hands is %d", hands)
	}
}

func TestAnUnansweredRequestHasTheFindingsOfItsSession(t *testing.T) {
	owner := service(newSite(10))
	thief := owner.at(abroad, "curl/8")
	thief.read(1, "svc1")
	owner.recordType = "request"
	thief.recordType = "request"

	got := thief.do("delete", "system", "sys/", "audit/file", false)
	expect(t, got, "token-replay 3, new-origin 2")
	if news := got.Findings.News(); len(news) > 0 {
		t.Errorf("it counts as news: %s", summary(news))
	}
	expect(t, owner.read(1, "svc1"), "")
}

func TestRequestRecordsCountWhereNoResponseArrives(t *testing.T) {
	unanswered := func(in client, silence time.Duration) client {
		in.site.now = in.site.now.Add(silence)
		in.recordType = "request"
		return in
	}
	playAll(t, []story{
		{"a service crawls", "bulk-read 2, enumeration 2", func(s *site) detector.Result {
			return unanswered(service(s), 10*time.Minute).crawl(3, folders("team", 8)...)
		}},
		{"a person deletes", "destruction 2", func(s *site) detector.Result {
			return unanswered(developer(s), 10*time.Minute).each("delete", 3, services...)
		}},
		{"many requests are in flight at once", "", func(s *site) detector.Result {
			return unanswered(service(s), 0).crawl(3, folders("team", 8)...)
		}},
	})
}
