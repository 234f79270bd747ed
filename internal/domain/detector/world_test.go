package detector_test

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/baseline"
	"custom-vault/internal/domain/detector"
	"custom-vault/internal/domain/session"
)

var monday = time.Date(2026, 3, 2, 0, 0, 0, 0, time.UTC)

// site is a small company: four services, a nightly backup, three developers and an administrator.
type site struct {
	*baseline.Baselines
	tracker  *detector.Tracker
	sessions session.Tracker
	pace     time.Duration // between two requests
	now      time.Time
	tokens   int
}

// client is a token in somebody's hands.
type client struct {
	site                            *site
	who, method, token, from, agent string
	policy                          string // that allows its requests; empty: that of its role
	recordType                      string // empty: response
	outside, critical               bool
	issued                          time.Time
}

func (s *site) login(who, method, from, agent string) (client, detector.Result) {
	s.tokens++
	in := client{site: s, who: who, method: method, token: fmt.Sprint("token-", s.tokens), from: from, agent: agent, issued: s.now}
	path := "login"
	if method == "userpass" {
		path += "/" + who
	}
	return in, in.do("update", method, "auth/"+method+"/", path, false)
}

func (in client) at(from, agent string) client {
	in.from, in.agent = from, agent
	return in
}

func (in client) by(policy string) client {
	in.policy = policy
	return in
}

func (in client) do(operation, mountType, mount, path string, denied bool) detector.Result {
	in.site.now = in.site.now.Add(in.site.pace)
	role := strings.Trim(in.who, "0123456789")
	record := &alert.Record{
		Type: cmp.Or(in.recordType, "response"), Time: in.site.now, Operation: operation,
		MountType: mountType, MountPoint: mount, Path: mount + path,
		RemoteAddress: in.from, UserAgent: in.agent, HasAuth: true,
		Auth: alert.Auth{
			Accessor: in.token, EntityID: in.who, DisplayName: in.method + "-" + in.who, Policies: []string{role},
			IssueTime: in.issued, Judged: true, Allowed: !denied, Metadata: map[string]string{"role_name": in.who},
			GrantingPolicies: []string{cmp.Or(in.policy, role)},
		},
	}
	if !strings.HasPrefix(path, "login") {
		record.ClientToken, record.ClientTokenAccessor = "hash-"+in.token, in.token
	}
	subject := "entity:" + in.who
	return in.site.tracker.Observe(in.site.Baselines, detector.Request{
		Cluster: "prod", Subject: subject, Record: record, Outside: in.outside, Critical: in.critical,
		Session: in.site.sessions.Observe("prod", subject, record, nil).ID,
	})
}

func (s *site) as(who, method, from, agent string) client {
	in, _ := s.login(who, method, from, agent)
	return in
}

// failLogin tries a wrong password.
func (s *site) failLogin(name, from, agent string) detector.Result {
	s.now = s.now.Add(time.Minute)
	record := &alert.Record{
		Type: "response", Time: s.now, Operation: "update", MountType: "userpass", MountPoint: "auth/userpass/",
		Path: "auth/userpass/login/" + name, RemoteAddress: from, UserAgent: agent, Error: "invalid username or password",
	}
	return s.tracker.Observe(s.Baselines, detector.Request{Cluster: "prod", Subject: "address:" + from, Record: record})
}

// each sends one request for each of so many secrets in each of some folders, and returns the last result.
func (in client) each(operation string, secrets int, folders ...string) (last detector.Result) {
	for _, folder := range folders {
		for i := range secrets {
			last = in.do(operation, "kv", "secret/", fmt.Sprintf("data/%s/key%d", folder, i), false)
		}
	}
	return last
}

func (in client) read(secrets int, folders ...string) detector.Result {
	return in.each("read", secrets, folders...)
}

// crawl lists some folders at the pace of a script, and then reads them.
func (in client) crawl(secrets int, folders ...string) detector.Result {
	in.site.pace = 50 * time.Millisecond
	defer func() { in.site.pace = byHand }()
	for _, folder := range folders {
		in.do("list", "kv", "secret/", "metadata/"+folder+"/", false)
	}
	return in.read(secrets, folders...)
}

const byHand = 5 * time.Second

var (
	services = []string{"svc1", "svc2", "svc3", "svc4"}
	people   = []string{"dev1", "dev2", "dev3"}
)

const (
	agent   = "Vault Agent/1.21.4"
	browser = "Mozilla/5.0"
	pods    = "10.1.0.7"
	office  = "10.2.0.7"
	abroad  = "198.51.100.7"
)

// work plays ordinary days, and ends at noon of the last one.
func (s *site) work(days int) {
	for range days {
		s.now = s.now.Truncate(24 * time.Hour).Add(26 * time.Hour)
		backup, _ := s.login("backup", "approle", "10.3.0.7", "python-requests/2.31")
		backup.read(12, services...)
		s.now = s.now.Add(9 * time.Hour)
		for _, name := range services {
			in, _ := s.login(name, "kubernetes", pods, agent)
			in.read(3, name)
		}
		for _, name := range people {
			in, _ := s.login(name, "userpass", office, browser)
			in.read(2, services...)
		}
		admin, _ := s.login("ops", "userpass", office, browser)
		admin.do("update", "system", "sys/", "policies/acl/dev", false)
		s.now = s.now.Add(time.Hour)
	}
}

func newSite(days int) *site {
	s := &site{Baselines: baseline.New(), tracker: detector.NewTracker(), pace: byHand, now: monday}
	s.work(days)
	return s
}

func folders(prefix string, n int) (all []string) {
	for i := range n {
		all = append(all, fmt.Sprint(prefix, i))
	}
	return all
}
