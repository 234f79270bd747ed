package baseline_test

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/baseline"
)

var monday = time.Date(2026, 3, 2, 0, 0, 0, 0, time.UTC)

// site is a small company: four services, a nightly backup, three developers and an administrator.
type site struct {
	*baseline.Baselines
	now    time.Time
	tokens int
}

// session is a token in somebody's hands.
type session struct {
	site                            *site
	who, method, token, from, agent string
	policy                          string // that allows its requests; empty: that of its role
	outside                         bool
}

func (s *site) login(who, method, from, agent string) (session, baseline.Facts) {
	s.tokens++
	in := session{site: s, who: who, method: method, token: fmt.Sprint("token-", s.tokens), from: from, agent: agent}
	return in, in.do("update", method, "auth/"+method+"/", "login", false)
}

func (in session) at(from, agent string) session {
	in.from, in.agent = from, agent
	return in
}

func (in session) by(policy string) session {
	in.policy = policy
	return in
}

func (in session) do(operation, mountType, mount, path string, denied bool) baseline.Facts {
	in.site.now = in.site.now.Add(5 * time.Second)
	role := strings.Trim(in.who, "0123456789")
	record := &alert.Record{
		Type: "response", Time: in.site.now, Operation: operation, MountType: mountType, MountPoint: mount, Path: mount + path,
		RemoteAddress: in.from, UserAgent: in.agent, HasAuth: true,
		Auth: alert.Auth{
			Accessor: in.token, EntityID: in.who, DisplayName: in.method + "-" + in.who, Policies: []string{role},
			Judged: true, Allowed: !denied, Metadata: map[string]string{"role_name": in.who},
			GrantingPolicies: []string{cmp.Or(in.policy, role)},
		},
	}
	if path != "login" {
		record.ClientToken, record.ClientTokenAccessor = "hash-"+in.token, in.token
	}
	facts, _ := in.site.Observe(baseline.Sighting{Cluster: "prod", Subject: "entity:" + in.who, Record: record, Outside: in.outside})
	return facts
}

// read takes so many secrets in each of some folders, and returns the facts of the last request.
func (in session) read(each int, folders ...string) (last baseline.Facts) {
	for _, folder := range folders {
		for i := range each {
			last = in.do("read", "kv", "secret/", fmt.Sprintf("data/%s/key%d", folder, i), false)
		}
	}
	return last
}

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
	s := &site{Baselines: baseline.New(), now: monday}
	s.work(days)
	return s
}

func folders(prefix string, n int) (all []string) {
	for i := range n {
		all = append(all, fmt.Sprint(prefix, i))
	}
	return all
}
