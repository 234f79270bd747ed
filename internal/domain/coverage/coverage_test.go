package coverage

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"custom-vault/internal/domain/alert"
)

var (
	noon    = time.Date(2026, time.November, 2, 12, 0, 0, 0, time.UTC)
	learned = Site{Cluster: "prod", DaysLearned: 9, Learned: true}
)

// addRequests adds both records of one request for each identity. change makes them differ from those of a tidy site.
func addRequests(m *Meter, identities int, at time.Time, change func(i int, a *alert.Alert)) {
	for i := range identities {
		for _, recordType := range []string{typeRequest, typeResponse} {
			a := &alert.Alert{Record: &alert.Record{
				Type: recordType, RemoteAddress: fmt.Sprintf("10.0.%d.%d", i/256, i%256), UserAgent: "curl/8",
				Auth: alert.Auth{EntityID: fmt.Sprint("entity-", i)},
			}}
			change(i, a)
			m.Add(a, at)
		}
	}
}

func causesOf(lacks []Lack) []Cause {
	var causes []Cause
	for _, l := range lacks {
		causes = append(causes, l.Cause)
	}
	return causes
}

func tidy(int, *alert.Alert) {}

func behindBalancer(i int, a *alert.Alert) { a.Record.RemoteAddress = fmt.Sprint("10.9.0.", i%3) }

func blind(i int, a *alert.Alert) {
	behindBalancer(i, a)
	a.Record.UserAgent = ""
}

func keepOnly(recordType string) func(int, *alert.Alert) {
	return func(_ int, a *alert.Alert) {
		if a.Record.Type != recordType {
			a.Record = nil
		}
	}
}

func TestWhatASiteLacks(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		identities int
		change     func(int, *alert.Alert)
		want       []Cause
	}{
		"no records":                    {0, tidy, nil},
		"a tidy site":                   {60, tidy, nil},
		"a balancer":                    {60, behindBalancer, []Cause{SharedAddresses}},
		"a balancer, 50,000 identities": {50_000, behindBalancer, []Cause{SharedAddresses}},
		"three services on one host":    {3, func(_ int, a *alert.Alert) { a.Record.RemoteAddress = "10.9.0.1" }, nil},
		"a balancer, and an operator on the host": {60, func(i int, a *alert.Alert) {
			if i > 0 {
				behindBalancer(i, a)
			}
		}, []Cause{SharedAddresses}},
		"pods behind NAT, and people who are not": {60, func(i int, a *alert.Alert) {
			if i%4 > 0 {
				behindBalancer(i, a)
			}
		}, nil},
		"one host with many tokens": {60, func(_ int, a *alert.Alert) {
			a.Record.RemoteAddress = "10.9.0.1"
			a.Record.Auth = alert.Auth{DisplayName: "token-ci"}
		}, nil},
		"a declared balancer that forwards nothing": {2, func(_ int, a *alert.Alert) {
			a.Record.Client = alert.Client{Balancer: "10.9.0.1"}
		}, []Cause{NoAddress}},
		"a declared balancer that forwards": {60, func(_ int, a *alert.Alert) {
			a.Record.Client = alert.Client{Balancer: "10.9.0.1", Address: a.Record.RemoteAddress}
			a.Record.RemoteAddress = "10.9.0.1"
		}, nil},
		"no User-Agent":       {60, func(_ int, a *alert.Alert) { a.Record.UserAgent = "" }, []Cause{NotAudited}},
		"a hashed User-Agent": {60, func(_ int, a *alert.Alert) { a.Record.UserAgent = alert.HashPrefix + "00" }, []Cause{NotAudited}},
		"some clients send none": {60, func(i int, a *alert.Alert) {
			if i%2 == 0 {
				a.Record.UserAgent = ""
			}
		}, nil},
		"neither":        {60, blind, []Cause{SharedAddresses, NotAudited}},
		"only requests":  {60, keepOnly(typeRequest), []Cause{OnlyRequests}},
		"only responses": {60, keepOnly(typeResponse), []Cause{OnlyResponses}},
		"the profile for busy sites": {2000, func(i int, a *alert.Alert) {
			keepOnly(typeResponse)(i, a)
			a.Rule.Groups = []string{alert.GroupBusy}
		}, nil},
	} {
		var m Meter
		addRequests(&m, c.identities, noon, c.change)
		if got := causesOf(m.Lacks(learned)); !slices.Equal(got, c.want) {
			t.Errorf("%s: %v, want %v", name, got, c.want)
		}
		restored, err := Decode(m.Encode())
		if err != nil || *restored != m {
			t.Errorf("%s: the meter is not restored: %v", name, err)
		}
	}
}

func TestHistoryAndGaps(t *testing.T) {
	t.Parallel()
	lacks := new(Meter).Lacks(Site{Cluster: "prod", DaysLearned: 3, Gaps: 2})
	if !slices.Equal(causesOf(lacks), []Cause{TooShort, Gaps}) || lacks[0].Cluster != "prod" ||
		!strings.Contains(lacks[0].Command, "--learn") {
		t.Errorf("%+v", lacks)
	}
	if scanned := new(Meter).Lacks(Site{DaysLearned: 1}); strings.Contains(scanned[0].Command, "--learn") {
		t.Errorf("a scan has no daemon to teach: %+v", scanned)
	}
}

func TestAFixEndsTheNotice(t *testing.T) {
	t.Parallel()
	var m Meter
	addRequests(&m, 60, noon, blind)
	addRequests(&m, 15, noon.Add(time.Minute), tidy)
	if lacks := m.Lacks(learned); len(lacks) > 0 {
		t.Errorf("%+v", lacks)
	}
}

func TestASignalThatStopsIsNoticed(t *testing.T) {
	t.Parallel()
	var m Meter
	addRequests(&m, 60, noon, tidy)
	addRequests(&m, 30, noon.Add(sampleAge+time.Hour), blind) // the other identities are gone
	addRequests(&m, shortRun, noon.Add(sampleAge+time.Hour), func(i int, a *alert.Alert) { blind(i, a); keepOnly(typeRequest)(i, a) })
	if got := causesOf(m.Lacks(learned)); !slices.Equal(got, []Cause{SharedAddresses, NotAudited}) {
		t.Errorf("a burst of requests is no lack: %v", got)
	}
	addRequests(&m, longRun, noon.Add(sampleAge+time.Hour), keepOnly(typeRequest))
	if got := causesOf(m.Lacks(learned)); !slices.Equal(got, []Cause{OnlyRequests}) {
		t.Errorf("%v", got)
	}
}

func TestOpenBaoGetsItsOwnCommands(t *testing.T) {
	t.Parallel()
	var m Meter
	addRequests(&m, 60, noon, func(i int, a *alert.Alert) { blind(i, a); a.Record.OpenBao = i == 0 })
	lacks := m.Lacks(learned)
	if lacks[0].Command != "bao write sys/config/auditing/request-headers/x-forwarded-for hmac=false" ||
		lacks[1].Command != "bao write sys/config/auditing/request-headers/user-agent hmac=false" {
		t.Errorf("%+v", lacks)
	}
}

func TestAnotherVersionIsNotRead(t *testing.T) {
	t.Parallel()
	for _, text := range []string{`{"v":2}`, `{}`, `{"v":1,"sample":{"512":{}}}`, `{"v":1,"sample":{"-1":{}}}`, `[`} {
		if _, err := Decode([]byte(text)); err == nil {
			t.Errorf("%s was read", text)
		}
	}
}

func FuzzDecode(f *testing.F) {
	var m Meter
	addRequests(&m, 6, noon, blind)
	f.Add(m.Encode())
	f.Fuzz(func(_ *testing.T, text []byte) {
		if m, err := Decode(text); err == nil {
			m.Lacks(learned)
		}
	})
}

func BenchmarkAdd(b *testing.B) {
	var m Meter
	a := &alert.Alert{Record: &alert.Record{
		Type: typeResponse, RemoteAddress: "10.0.0.1", UserAgent: "curl/8", Auth: alert.Auth{EntityID: "8a4be474-0600-0218-2b08-3fe067b2c5d4"},
	}}
	b.ReportAllocs()
	for b.Loop() {
		m.Add(a, noon)
	}
}
