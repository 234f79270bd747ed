package screen

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/vault/conn"
)

var now = time.Date(2026, 11, 24, 14, 0, 0, 0, time.UTC)

func self(string) Self {
	return Self{Accessors: []string{"our-accessor"}, EntityIDs: []string{"our-entity"}}
}

// pages are notes in memory.
type pages struct {
	fresh []conn.LogEntry
	since time.Time
	found map[string]string
}

func (p *pages) Read(time.Time) ([]conn.LogEntry, time.Time) {
	fresh := p.fresh
	p.fresh = nil
	return fresh, p.since
}

func (p *pages) Found(number, id string) {
	if p.found == nil {
		p.found = make(map[string]string)
	}
	p.found[number] = id
}

// sent notes a read of path p at cluster prod, and its answers, of which "" is an error.
func (p *pages) sent(number string, at time.Time, answers ...string) {
	p.fresh = append(p.fresh, conn.LogEntry{Sent: &conn.Request{Number: number, Cluster: "prod", Operation: "read", Path: "p", At: at}})
	for _, id := range answers {
		p.fresh = append(p.fresh, conn.LogEntry{Number: number, ID: id})
	}
}

// request is an alert about a record of a request that came from our address.
func request(accessor, entity, id, kind string) *alert.Alert {
	return &alert.Alert{Kind: alert.KindAudit, Timestamp: now, Key: alert.KeyOf([]byte(accessor + entity + id + kind)), Record: &alert.Record{
		Type: kind, RequestID: id, Operation: "read", Path: "p", RemoteAddress: "10.0.0.1", Time: now, HasAuth: true,
		Auth: alert.Auth{Accessor: accessor, EntityID: entity, DisplayName: "token-wazuh"},
	}}
}

// from is the alert with another address.
func from(address string, a *alert.Alert) *alert.Alert {
	a.Record.RemoteAddress = address
	return a
}

// judged judges alerts of cluster prod and gives the request ids of those that turn out to be an intruder's.
func judged(s *Screen, at time.Time, alerts ...*alert.Alert) []string {
	s.Read(at)
	for _, a := range alerts {
		s.Judge(a, "prod", at)
	}
	var ids []string
	intruders, _ := s.Due(at.Add(SuspectTimeout))
	for _, w := range intruders {
		ids = append(ids, w.Alert.Record.RequestID)
	}
	return ids
}

func TestWhatAnAlertIsToUs(t *testing.T) {
	t.Parallel()
	p := new(pages)
	p.sent("1", now, "r1")
	s := New(self, p)
	s.Read(now)
	nobody := request("", "", "refused", "response")
	nobody.Record.HasAuth, nobody.Record.Auth = false, alert.Auth{}
	for name, c := range map[string]struct {
		alert   *alert.Alert
		cluster string
		want    Verdict
	}{
		"our request":                            {request("our-accessor", "", "r1", "response"), "prod", Lookup},
		"our request with a token not yet known": {request("new", "", "r1", "request"), "prod", Lookup},
		"our token, unknown id":                  {request("our-accessor", "", "r9", "response"), "prod", Suspect},
		"our entity, unknown id":                 {request("other", "our-entity", "r9", "response"), "prod", Suspect},
		"our token, of no cluster":               {request("our-accessor", "", "r9", "response"), "", Foreign},
		"somebody else":                          {request("other", "e", "r2", "response"), "prod", Foreign},
		"only our display name":                  {request("x", "", "r3", "response"), "prod", Foreign},
		"nobody":                                 {nobody, "prod", Foreign},
		"our event":                              {&alert.Alert{Kind: alert.KindOwn, Own: &alert.Own{EventID: "e"}}, "prod", Echo},
		"an operational line":                    {&alert.Alert{Kind: alert.KindOperational}, "prod", Foreign},
	} {
		if got := s.Judge(c.alert, c.cluster, now); got != c.want {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
	}
}

// What a peer asks is known by its policies. Whatever else is done with its token stays to be seen. Whoever writes the
// log of one cluster can write another's accessor into it.
func TestOurTokenIsOursAtItsOwnClusterOnly(t *testing.T) {
	s := New(func(cluster string) Self {
		return map[string]Self{"prod": {Accessors: []string{"ours"}, Peers: []string{"a-peer"}}}[cluster]
	}, new(pages))
	for cluster, want := range map[string][2]Verdict{"prod": {Suspect, Peer}, "staging": {Foreign, Foreign}} {
		for i, accessor := range []string{"ours", "a-peer"} {
			if got := s.Judge(request(accessor, "", "r1", "response"), cluster, now); got != want[i] {
				t.Errorf("%s at %s: %s, want %s", accessor, cluster, got, want[i])
			}
		}
	}
}

func TestAPeersRequestIsKnownByItsTokenAndItsPolicies(t *testing.T) {
	t.Parallel()
	s := New(func(string) Self { return Self{Peers: []string{"peer", "peer-entity"}} }, new(pages))
	for _, a := range []*alert.Alert{request("peer", "", "1", "request"), request("hmac-sha256:x", "peer-entity", "2", "request")} {
		if got := s.Judge(a, "prod", now); got != Peer {
			t.Errorf("with other policies: %s", got)
		}
		a.Rule.Groups = []string{"vault", alert.GroupOwn}
		if got := s.Judge(a, "prod", now); got != Lookup {
			t.Errorf("%s", got)
		}
	}
}

// The rules take a request for ours that has our policy. With another token than ours it was somebody else.
func TestATokenWithOurPolicyThatIsNotOursIsFound(t *testing.T) {
	t.Parallel()
	with := func(a *alert.Alert, path string, groups ...string) *alert.Alert {
		a.Record.Path, a.Rule.Groups = path, append(groups, alert.GroupOwn)
		return a
	}
	s := New(self, new(pages))
	for name, c := range map[string]struct {
		alert *alert.Alert
		want  Verdict
	}{
		"asks about somebody": {with(request("other", "", "stranger", "response"), "sys/capabilities-accessor"), Stranger},
		"asks about itself":   {with(request("other", "", "self", "response"), "auth/token/lookup-self"), Foreign},
		"the sealer":          {with(request("sealer", "", "seal", "request"), "sys/seal", alert.GroupSealer), Foreign},
		"our own":             {with(request("our-accessor", "", "stolen", "response"), "sys/capabilities-accessor"), Suspect},
	} {
		if got := s.Judge(c.alert, "prod", now); got != c.want {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
	}
	found, _ := s.Due(now.Add(SuspectTimeout))
	if len(found) != 2 || found[0].Own == found[1].Own || found[0].Own != (found[0].Alert.Record.RequestID == "stolen") {
		t.Errorf("found %+v", found)
	}
}

func TestWhatNoRequestOfOursExplainsIsAnIntruders(t *testing.T) {
	t.Parallel()
	p := new(pages)
	s := New(self, p)
	failed := request("our-accessor", "", "failed", "response")
	failed.Record.Error = "1 error occurred"
	for _, a := range []*alert.Alert{
		request("our-accessor", "", "stolen", "request"), request("our-accessor", "", "stolen", "response"),
		request("our-accessor", "", "late", "response"), failed,
	} {
		if got := s.Judge(a, "prod", now); got != Suspect {
			t.Errorf("%s at first", got)
		}
	}
	p.sent("1", now, "late")
	if early, settled := s.Due(now.Add(SuspectTimeout - time.Second)); len(early) != 0 || len(settled) != 1 {
		t.Errorf("before the time %d are an intruder's, %d settled", len(early), len(settled))
	}
	intruders, settled := s.Due(now.Add(SuspectTimeout))
	if len(intruders) != 2 || intruders[0].Alert.Record.RequestID != "stolen" || intruders[1].Alert.Record.RequestID != "failed" {
		t.Errorf("intruders %v", intruders)
	}
	if len(settled) != 3 {
		t.Errorf("%d suspects are settled, want the other 3", len(settled))
	}
	// The same request from a second audit device.
	if again := judged(s, now.Add(SuspectTimeout), request("our-accessor", "", "stolen", "response")); len(again) != 0 {
		t.Error("a request was told twice")
	}
}

// Vault's errors carry no request id: an entity that was deleted, an accessor that is gone, a path that is not
// permitted.
func TestARequestWithoutAnIDExplainsOneRecord(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		noted  func(*pages)
		alerts []*alert.Alert
		want   []string
	}{
		"both records of it, from two devices": {
			func(p *pages) { p.sent("1", now, "") },
			[]*alert.Alert{
				request("our-accessor", "", "a", "request"), request("our-accessor", "", "a", "response"),
				request("hmac-sha256:x", "our-entity", "a", "request"), request("hmac-sha256:x", "our-entity", "a", "response"),
			}, nil,
		},
		"an imitation beside it": {
			func(p *pages) { p.sent("1", now, "") },
			[]*alert.Alert{request("our-accessor", "", "a", "response"), request("our-accessor", "", "b", "response")}, []string{"b"},
		},
		"an imitation from elsewhere, which comes first": {
			func(p *pages) { p.sent("0", now, "known"); p.sent("1", now, "") },
			[]*alert.Alert{
				request("our-accessor", "", "known", "response"),
				from("10.9.9.9", request("our-accessor", "", "b", "response")), request("our-accessor", "", "a", "response"),
			}, []string{"b"},
		},
		"our first from a new address": {
			func(p *pages) { p.sent("0", now, "known"); p.sent("1", now, "") },
			[]*alert.Alert{request("our-accessor", "", "known", "response"), from("10.0.0.2", request("our-accessor", "", "a", "response"))}, nil,
		},
		"a lost answer": {
			func(p *pages) { p.sent("1", now) },
			[]*alert.Alert{request("our-accessor", "", "a", "response")}, nil,
		},
		"a lost answer explains nothing from elsewhere": {
			func(p *pages) { p.sent("0", now, "known"); p.sent("1", now) },
			[]*alert.Alert{request("our-accessor", "", "known", "response"), from("10.9.9.9", request("our-accessor", "", "b", "response"))}, []string{"b"},
		},
		"another operation": {
			func(p *pages) {
				p.sent("1", now, "")
				p.fresh[0].Sent.Operation = "update"
			},
			[]*alert.Alert{request("our-accessor", "", "a", "response")}, []string{"a"},
		},
		"another path": {
			func(p *pages) {
				p.sent("1", now, "")
				p.fresh[0].Sent.Path = "q"
			},
			[]*alert.Alert{request("our-accessor", "", "a", "response")}, []string{"a"},
		},
		"another cluster": {
			func(p *pages) {
				p.sent("1", now, "")
				p.fresh[0].Sent.Cluster = "test"
			},
			[]*alert.Alert{request("our-accessor", "", "a", "response")}, []string{"a"},
		},
		"long before": {
			func(p *pages) { p.sent("1", now.Add(-recordAfter-time.Second), "") },
			[]*alert.Alert{request("our-accessor", "", "a", "response")}, []string{"a"},
		},
		"long after": {
			func(p *pages) { p.sent("1", now.Add(recordBefore+time.Second), "") },
			[]*alert.Alert{request("our-accessor", "", "a", "response")}, []string{"a"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := new(pages)
			c.noted(p)
			if got := judged(New(self, p), now, c.alerts...); !slices.Equal(got, c.want) {
				t.Errorf("an intruder's are %q, want %q", got, c.want)
			}
		})
	}
}

// With a token that is revoked we are nobody to Vault.
func TestOurRefusedRequestIsKnown(t *testing.T) {
	t.Parallel()
	p := new(pages)
	p.sent("0", now, "known")
	p.sent("1", now, "")
	s := New(self, p)
	s.Read(now)
	refused := func(id string) *alert.Alert {
		a := request("", "", id, "response")
		a.Record.HasAuth, a.Record.Auth, a.Record.Error = false, alert.Auth{}, "invalid token"
		return a
	}
	got := []Verdict{
		s.Judge(request("our-accessor", "", "known", "response"), "prod", now), s.Judge(refused("a"), "prod", now), s.Judge(refused("b"), "prod", now),
	}
	if want := []Verdict{Lookup, Lookup, Foreign}; !slices.Equal(got, want) {
		t.Errorf("%v, want %v", got, want)
	}
}

// Each record is explained by the request next to it, in whatever order both are told, and hours later.
func TestEachRecordIsExplainedByTheRequestNextToIt(t *testing.T) {
	t.Parallel()
	p := new(pages)
	for _, seconds := range []time.Duration{100, 50, 0} {
		p.sent(seconds.String(), now.Add(seconds*time.Second), "")
	}
	var alerts []*alert.Alert
	for _, seconds := range []time.Duration{50, 0, 100} {
		a := request("our-accessor", "", seconds.String(), "response")
		a.Record.Time, a.Timestamp = now.Add(seconds*time.Second), now.Add(5*time.Hour)
		alerts = append(alerts, a)
	}
	if got := judged(New(self, p), now.Add(5*time.Hour), alerts...); len(got) != 0 {
		t.Errorf("an intruder's are %q", got)
	}
	for number, id := range p.found {
		if number != id {
			t.Errorf("request %s explains record %s", number, id)
		}
	}
	if len(p.found) != 3 {
		t.Errorf("noted as found: %v", p.found)
	}
}

func TestAClockOfVaultsThatIsWrongHidesNoneOfOurs(t *testing.T) {
	t.Parallel()
	p := new(pages)
	p.sent("1", now, "")
	a := request("our-accessor", "", "a", "response")
	a.Record.Time = now.Add(time.Hour)
	if got := judged(New(self, p), now, a); len(got) != 0 {
		t.Errorf("an intruder's are %q", got)
	}
}

// What was asked before the log begins may have been asked by us.
func TestNothingIsConcludedAboutWhatWasBeforeTheLog(t *testing.T) {
	t.Parallel()
	p := &pages{since: now}
	p.sent("1", now.Add(-recordAfter-time.Second), "old")
	var alerts []*alert.Alert
	for id, at := range map[string][2]time.Duration{
		"before": {-time.Second, -time.Second}, "handed over late": {-time.Second, time.Second}, "of a clock that is ahead": {time.Second, -time.Second},
		"after": {time.Second, time.Second}, "forgotten": {-time.Minute, -time.Minute},
	} {
		a := request("our-accessor", "", id, "response")
		a.Record.Time, a.Timestamp = now.Add(at[0]), now.Add(at[1])
		alerts = append(alerts, a)
	}
	s := New(self, p)
	if got := judged(s, now, alerts...); !slices.Equal(got, []string{"after"}) {
		t.Errorf("an intruder's are %q", got)
	}
	if n := len(s.requests.known) + len(s.requests.byNumber) + len(s.requests.unanswered); n != 0 {
		t.Errorf("%d requests are remembered for ever", n)
	}
}

// The disk was full when the first request was sent, so there is no note of it. Its record must not use up the note of
// the second one, whose record would then be an intruder's.
func TestARecordFromBeforeTheLogUsesUpNoRequest(t *testing.T) {
	t.Parallel()
	p := &pages{since: now.Add(-10 * time.Second)}
	p.sent("1", now)
	first, second := request("our-accessor", "", "first", "response"), request("our-accessor", "", "second", "response")
	first.Record.Time, first.Timestamp = now.Add(-20*time.Second), now.Add(-20*time.Second)
	if got := judged(New(self, p), now, first, second); len(got) != 0 {
		t.Errorf("an intruder's are %q", got)
	}
	if p.found["1"] != "second" {
		t.Errorf("the request explains record %q", p.found["1"])
	}
}

func TestSuspectsWaitOnAfterARestart(t *testing.T) {
	t.Parallel()
	p := new(pages)
	p.sent("1", now, "late")
	s := New(self, p)
	for id, until := range map[string]time.Duration{"stolen": time.Second, "late": 2 * time.Second, "of a clock set back": 24 * time.Hour} {
		s.Restore([]PendingSuspect{{Alert: request("our-accessor", "", id, "response"), Cluster: "prod", Until: now.Add(until)}}, now)
	}
	if intruders, settled := s.Due(now.Add(time.Second)); len(intruders) != 1 || intruders[0].Alert.Record.RequestID != "stolen" || len(settled) != 2 {
		t.Errorf("after a second: intruders %v, %d settled", intruders, len(settled))
	}
	if intruders, settled := s.Due(now.Add(SuspectTimeout)); len(intruders) != 1 || intruders[0].Alert.Record.RequestID != "of a clock set back" || len(settled) != 1 {
		t.Errorf("after the longest patience: intruders %v, %d settled", intruders, len(settled))
	}
}

func TestWhereTooManyWaitTheFirstAreJudgedEarly(t *testing.T) {
	t.Parallel()
	s := New(self, new(pages))
	for i := range MaxSuspects + 2 {
		s.Judge(request("our-accessor", "", fmt.Sprint(i), "response"), "prod", now)
	}
	intruders, _ := s.Due(now)
	if len(intruders) != 2 || intruders[0].Alert.Record.RequestID != "0" || intruders[1].Alert.Record.RequestID != "1" {
		t.Errorf("judged early: %v", intruders)
	}
	if n := s.Waiting(); n != MaxSuspects {
		t.Errorf("%d wait", n)
	}
}

func TestAReplacedTokenWasOursOnlyUntilThen(t *testing.T) {
	t.Parallel()
	for until, want := range map[time.Duration]Verdict{time.Second: Suspect, -time.Second: Foreign} {
		s := New(func(string) Self { return Self{Replaced: map[string]time.Time{"former": now.Add(until)}} }, new(pages))
		if got := s.Judge(request("former", "", "1", "request"), "prod", now); got != want {
			t.Errorf("replaced %s after the request: %s", until, got)
		}
	}
}
