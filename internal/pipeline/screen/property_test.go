package screen

import (
	"cmp"
	"fmt"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/vault/conn"
)

const (
	ourAddress = "10.0.0.1"
	lookupPath = "auth/token/lookup-accessor"
)

// fate is what becomes of a request of ours.
type fate string

const (
	succeeds     fate = "succeeds"
	fails        fate = "fails"
	losesAnswer  fate = "loses its answer"
	losesError   fate = "loses its error"
	losesRecords fate = "fails, and its records are lost"
	neverArrives fate = "never arrives"
)

var allFates = []fate{fails, succeeds, losesAnswer, losesError, losesRecords, neverArrives}

// exchange plays requests that differ only in their ids, their answers and their audit records, in simulated time.
type exchange struct {
	clock time.Duration // how far Vault's clock is ahead
	lag   time.Duration // from Vault's audit log to the daemon
	steps []step

	screen  *Screen
	now     time.Time
	log     []conn.LogEntry
	read    int
	since   time.Time
	accused map[string]time.Duration // request id: when
}

type step struct {
	at time.Duration
	do func()
}

func (e *exchange) Read(time.Time) ([]conn.LogEntry, time.Time) {
	fresh := e.log[e.read:]
	e.read = len(e.log)
	return fresh, e.since
}

func (e *exchange) Found(number, id string) {
	e.log = append(e.log, conn.LogEntry{Number: number, ID: id})
}

func (e *exchange) at(at time.Duration, do func()) { e.steps = append(e.steps, step{at, do}) }

// send plans a request of ours. It needs oneWay to reach Vault, and its answer needs as long.
func (e *exchange) send(at, oneWay time.Duration, f fate) {
	id := fmt.Sprintf("%d (at %s, %s)", len(e.steps), at, f)
	e.at(at, func() {
		e.log = append(e.log, conn.LogEntry{Sent: &conn.Request{Number: id, Cluster: "prod", Operation: "read", Path: lookupPath, At: e.now}})
	})
	if answer, comes := map[fate]string{succeeds: id, fails: "", losesRecords: ""}[f]; comes {
		e.at(at+2*oneWay, func() { e.Found(id, answer) })
	}
	if f != neverArrives && f != losesRecords {
		e.audit(at+oneWay, id, ourAddress, f)
	}
}

func (e *exchange) audit(at time.Duration, id, address string, f fate) {
	e.record(at, id, address, "request", false)
	e.record(at, id, address, "response", f == fails || f == losesError)
}

func (e *exchange) record(at time.Duration, id, address, kind string, failed bool) {
	e.at(at+e.lag, func() {
		a := from(address, request("our-accessor", "", id, kind))
		a.Timestamp, a.Record.Time, a.Record.Path, a.Record.Response.Failed = e.now, now.Add(at+e.clock), lookupPath, failed
		e.screen.Read(e.now)
		e.screen.Judge(a, "prod", e.now)
	})
}

// start plans a start of the daemon. It keeps only the log and the suspects. Its first request is about its own token.
func (e *exchange) start(at time.Duration) {
	e.at(at, func() {
		var waiting []PendingSuspect
		if e.screen != nil {
			for _, w := range e.screen.suspects {
				waiting = append(waiting, PendingSuspect{Alert: w.Alert, Cluster: w.Cluster, Until: w.Until})
			}
		}
		e.screen, e.read = New(self, e), 0
		e.screen.Restore(waiting, e.now)
	})
	e.send(at, time.Millisecond, succeeds)
}

func (e *exchange) play() map[string]time.Duration {
	byTime := func(a, b step) int { return cmp.Compare(a.at, b.at) }
	e.accused = make(map[string]time.Duration)
	for at, end := time.Second, slices.MaxFunc(e.steps, byTime).at+2*SuspectTimeout; at < end; at += time.Second {
		e.at(at, func() {
			intruders, _ := e.screen.Due(e.now)
			for _, w := range intruders {
				e.accused[w.Alert.Record.RequestID] = at
			}
		})
	}
	slices.SortStableFunc(e.steps, byTime)
	for _, s := range e.steps {
		e.now = now.Add(s.at)
		s.do()
	}
	return e.accused
}

// conditions are the values to draw from, in milliseconds.
type conditions struct {
	clock, lag, pause, oneWay []time.Duration
	restarts                  bool
}

var (
	// With these, each record is nearer in time to its own request than to any other, and our address is known.
	calm = conditions{
		clock: []time.Duration{0, 50, -50}, lag: []time.Duration{0, 1000, 20_000},
		pause: []time.Duration{300, 1000, 20_000, 50_000}, oneWay: []time.Duration{1, 50},
	}
	rough = conditions{
		clock: []time.Duration{0, 2000, -2000, 40_000, -40_000, 3_600_000, -3_600_000}, lag: []time.Duration{0, 1000, 20_000, 50_000},
		pause: []time.Duration{1, 300, 1000, 20_000, 50_000}, oneWay: []time.Duration{1, 175, 2500}, restarts: true,
	}
)

// draw draws series of requests with these fates, and restarts between them. It also returns a time within them.
func (c conditions) draw(t *rapid.T, fates ...fate) (e *exchange, within time.Duration) {
	one := func(name string, choices []time.Duration) time.Duration {
		return rapid.SampledFrom(choices).Draw(t, name) * time.Millisecond
	}
	e = &exchange{lag: one("lag", c.lag), clock: one("clock", c.clock)}
	e.start(0)
	var end time.Duration
	for range rapid.IntRange(1, 6).Draw(t, "series") {
		f, pause, oneWay := rapid.SampledFrom(fates).Draw(t, "fate"), one("pause", c.pause), one("one way", c.oneWay)
		for range rapid.SampledFrom([]int{1, 2, 10, int(min(150, 150*time.Second/pause))}).Draw(t, "requests") {
			end += pause
			e.send(end, oneWay, f)
		}
		if c.restarts && rapid.IntRange(0, 4).Draw(t, "restart") == 4 {
			e.start(end)
		}
	}
	return e, end * time.Duration(rapid.IntRange(1, 100).Draw(t, "percent")) / 100
}

func TestNoRequestOfOursIsAccused(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		e, _ := rough.draw(t, allFates...)
		if accused := e.play(); len(accused) > 0 {
			t.Fatalf("accused: %v", accused)
		}
	})
}

func TestAThiefIsNamedWithinAMinute(t *testing.T) {
	t.Parallel()
	running := rough
	running.restarts, running.lag = false, calm.lag
	for name, c := range map[string]struct {
		conditions
		ours    []fate
		address string
		theft   fate
	}{
		"who learns something at another address": {running, allFates, "10.9.9.9", succeeds},
		"who learns something at our address":     {running, []fate{fails, succeeds, losesRecords}, ourAddress, succeeds},
		"who learns nothing at another address":   {calm, []fate{fails, succeeds, losesAnswer, losesError, neverArrives}, "10.9.9.9", fails},
	} {
		t.Run(name, rapid.MakeCheck(func(t *rapid.T) {
			e, at := c.draw(t, c.ours...)
			e.audit(at, "thief", c.address, c.theft)
			if accused := e.play(); len(accused) != 1 || accused["thief"] == 0 || accused["thief"] > at+time.Minute {
				t.Fatalf("the theft is at %s; accused: %v", at, accused)
			}
		}))
	}
}

func TestAThiefHidesBehindNoRequestThatReachedVault(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		e, at := rough.draw(t, fails, succeeds, losesAnswer, losesError)
		e.audit(at, "thief", rapid.SampledFrom([]string{ourAddress, "10.9.9.9"}).Draw(t, "address"), rapid.SampledFrom([]fate{fails, succeeds}).Draw(t, "theft"))
		if accused := e.play(); len(accused) == 0 {
			t.Fatalf("the theft at %s is not reported", at)
		}
	})
}

// Vault is 350 ms away, so each record is nearer in time to the next request than to its own.
func TestALongFloodOfFailedLookupsIsNoIntruder(t *testing.T) {
	t.Parallel()
	for _, length := range []time.Duration{3 * time.Minute, 20 * time.Minute} {
		e := &exchange{lag: time.Second}
		e.start(0)
		for at := time.Second; at < length; at += 200 * time.Millisecond {
			e.send(at, 175*time.Millisecond, fails)
		}
		e.at(19*time.Minute, func() { e.since = now.Add(4 * time.Minute) }) // the log is full
		if accused := e.play(); len(accused) > 0 {
			t.Errorf("after %s, accused: %v", length, accused)
		}
	}
}

func TestLaterRequestsDoNotDelayTheReportOfAThief(t *testing.T) {
	t.Parallel()
	for _, f := range []fate{succeeds, fails, losesAnswer, neverArrives} {
		e := &exchange{lag: 2 * time.Second}
		e.start(0)
		e.audit(time.Second, "thief", ourAddress, fails)
		for at := 5 * time.Second; at < 5*time.Minute; at += time.Second {
			e.send(at, 600*time.Millisecond, f)
		}
		if accused := e.play(); len(accused) != 1 || accused["thief"] == 0 || accused["thief"] > time.Minute {
			t.Errorf("each later request %s; accused: %v", f, accused)
		}
	}
}

func TestARequestThatNeverArrivedHidesNoThiefMinutesLater(t *testing.T) {
	t.Parallel()
	e := new(exchange)
	e.start(0)
	e.send(time.Second, time.Millisecond, neverArrives)
	for at := time.Second; at < 5*time.Minute; at += time.Second {
		e.send(at, time.Millisecond, succeeds)
	}
	e.audit(recordAfter+2*time.Second, "thief", ourAddress, fails)
	if accused := e.play(); len(accused) != 1 || accused["thief"] == 0 {
		t.Errorf("accused: %v", accused)
	}
}

func TestALostAnswerAmongManyErrorsIsNoIntruder(t *testing.T) {
	t.Parallel()
	for _, lag := range []time.Duration{time.Second, 50 * time.Second} {
		e := &exchange{lag: lag}
		e.start(0)
		e.send(time.Second, time.Millisecond, losesError)
		for at := 20 * time.Second; at < 5*time.Minute; at += 20 * time.Second {
			e.send(at, time.Millisecond, fails)
		}
		if accused := e.play(); len(accused) > 0 {
			t.Errorf("records come after %s; accused: %v", lag, accused)
		}
	}
}

// Our record is nearer to the request that never arrived. If it took that one, the failed one would explain the thief.
func TestOurRecordLeavesNoFailedRequestToAThief(t *testing.T) {
	t.Parallel()
	e := &exchange{lag: time.Second}
	e.start(0)
	e.send(time.Second, 175*time.Millisecond, fails)
	e.send(1200*time.Millisecond, time.Millisecond, neverArrives)
	e.audit(2*time.Second, "thief", "10.9.9.9", fails)
	if accused := e.play(); len(accused) != 1 || accused["thief"] == 0 {
		t.Errorf("accused: %v", accused)
	}
}

func TestSomebodyWithoutATokenAtOurAddressCannotHaveUsAccused(t *testing.T) {
	t.Parallel()
	e := &exchange{lag: time.Second}
	e.start(0)
	e.send(10*time.Second, time.Millisecond, fails)
	e.at(10500*time.Millisecond, func() {
		a := request("", "", "anonymous", "request")
		a.Record.Path, a.Record.HasAuth, a.Record.Auth = lookupPath, false, alert.Auth{}
		e.screen.Read(e.now)
		e.screen.Judge(a, "prod", e.now)
	})
	if accused := e.play(); len(accused) > 0 {
		t.Errorf("accused: %v", accused)
	}
}

func TestRecordsThatWereLostLongAgoHideNobodyAtAnotherAddress(t *testing.T) {
	t.Parallel()
	e := &exchange{lag: time.Second}
	e.start(0)
	e.send(time.Second, time.Millisecond, losesRecords)
	for at := 20 * time.Second; at < 10*time.Minute; at += 30 * time.Second {
		e.send(at, time.Millisecond, fails)
	}
	e.audit(5*time.Minute, "thief", "10.9.9.9", fails)
	if accused := e.play(); len(accused) != 1 || accused["thief"] == 0 {
		t.Errorf("accused: %v", accused)
	}
}

func TestARequestUnderWayWhileTheLogCannotBeReadIsNoIntruder(t *testing.T) {
	t.Parallel()
	e := &exchange{lag: time.Second}
	e.start(0)
	e.send(10*time.Second, 175*time.Millisecond, fails)
	e.at(10100*time.Millisecond, func() { e.since = e.now })
	if accused := e.play(); len(accused) > 0 {
		t.Errorf("accused: %v", accused)
	}
}

// Otherwise a thief could fill the log, and have the daemon forget the time of the theft.
func TestAWaitingThiefAddsNothingToTheLog(t *testing.T) {
	t.Parallel()
	e := new(exchange)
	e.start(0)
	e.send(time.Second, time.Second, losesRecords)
	e.audit(2*time.Second, "thief", ourAddress, succeeds)
	if accused := e.play(); accused["thief"] == 0 || len(e.log) != 4 || len(e.screen.requests.outcomes) > 0 {
		t.Errorf("accused: %v; log: %v; left: %v", accused, e.log, e.screen.requests.outcomes)
	}
}

func TestALookupThatVaultAnswersAMinuteLateIsNoIntruder(t *testing.T) {
	t.Parallel()
	e := &exchange{lag: 2 * time.Second}
	e.start(0)
	e.send(time.Second, time.Millisecond, neverArrives) // its records follow
	e.record(time.Second, "slow", ourAddress, "request", false)
	e.record(time.Minute, "slow", ourAddress, "response", false)
	e.send(2*time.Second, time.Millisecond, fails)
	if accused := e.play(); len(accused) > 0 {
		t.Errorf("accused: %v", accused)
	}
}
