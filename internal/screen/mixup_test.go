package screen

import (
	"fmt"
	"testing"
	"time"

	"custom-vault/internal/alert"
)

// alike plays requests of ours that differ only in their ids. The id of each is its number.
type alike struct {
	*Screen
	now     time.Time
	unread  []LogEntry
	accused []string
}

func newAlike() *alike {
	l := &alike{now: time.Date(2026, 12, 25, 10, 0, 0, 0, time.UTC)}
	l.Screen = New(func(string) Self { return Self{Accessors: []string{"ours"}} }, l)
	l.send("first") // the screen learns our address
	l.Found("first", "first")
	l.record("first", l.now)
	return l
}

func (l *alike) Read(time.Time) (entries []LogEntry, since time.Time) {
	entries, l.unread = l.unread, nil
	return entries, time.Time{}
}

func (l *alike) Found(number, id string) {
	l.unread = append(l.unread, LogEntry{Number: number, ID: id})
}

func (l *alike) send(number string) time.Time {
	l.unread = append(l.unread, LogEntry{Sent: &Request{Number: number, Cluster: "prod", Operation: "update", Path: "sys/capabilities-accessor", At: l.now}})
	return l.now
}

func (l *alike) record(id string, at time.Time) {
	l.pass(0)
	l.Judge(&alert.Alert{Kind: alert.KindAudit, Timestamp: l.now, Record: &alert.Record{
		Type: "request", Time: at, RequestID: id, Operation: "update", Path: "sys/capabilities-accessor", RemoteAddress: "10.0.0.1", HasAuth: true, Auth: alert.Auth{Accessor: "ours"},
	}}, "prod", l.now)
}

func (l *alike) pass(d time.Duration) {
	l.now = l.now.Add(d)
	intruders, _ := l.Due(l.now)
	for _, intruder := range intruders {
		l.accused = append(l.accused, intruder.Alert.Record.RequestID)
	}
}

// accusesOnlyAnIntruder checks that no request of ours is accused, and that none is left over to hide an intruder.
func (l *alike) accusesOnlyAnIntruder(t *testing.T) {
	t.Helper()
	l.pass(SuspectTimeout)
	l.record("intruder", l.now)
	if l.pass(SuspectTimeout); fmt.Sprint(l.accused) != "[intruder]" {
		t.Errorf("accused: %v", l.accused)
	}
}

// Each waiting record took the next failed request, whose own record then had to wait. Minutes later the request with
// the lost answer was too old to explain the last of them.
func TestALostAnswerAmongManyErrorsIsNoIntruder(t *testing.T) {
	t.Parallel()
	l := newAlike()
	l.record("lost", l.send("lost"))
	for i := range 10 {
		l.pass(20 * time.Second)
		at := l.send(fmt.Sprint(i))
		l.Found(fmt.Sprint(i), "")
		l.pass(time.Second)
		l.record(fmt.Sprint(i), at)
	}
	l.accusesOnlyAnIntruder(t)
}

func TestARecordThatComesBeforeItsAnswerUsesUpNoOtherRequest(t *testing.T) {
	t.Parallel()
	l := newAlike()
	l.send("slow")
	l.pass(time.Millisecond)
	at := l.send("failed")
	l.Found("failed", "")
	l.record("slow", at)
	l.Found("slow", "slow")
	l.record("failed", at)
	l.accusesOnlyAnIntruder(t)
}
