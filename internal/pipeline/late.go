package pipeline

import (
	"cmp"
	"slices"
	"sync"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/store"
)

// Bounds on alerts that wait for a better answer to who it was.
const (
	maxLate  = 2_000
	lateTime = 10 * time.Minute
	// keepInforming is how often the store is told which alerts wait that only inform. In a flood most of them are
	// given up before that, and cost it nothing.
	keepInforming = 30 * time.Second
)

// late holds decided alerts whose identity may still become better: Vault was away or had not been asked, or the index
// of hashed accessors had not caught up. The line adds to it, and retryLookups goes through it.
type late struct {
	mu       sync.Mutex
	waiting  map[string][]waiting // by the rule that could act on them, the oldest first; those that only inform under ""
	number   int
	dropped  int // given up since that was last reported
	first    alert.Key
	reported time.Time
	changed  waits     // what the store has yet to learn
	kept     time.Time // when it was last told of those that only inform
}

type waiting struct {
	decided Decided
	since   time.Time
	kept    bool // the store knows that it waits
}

// mayImprove says whether a better answer may come. About a hashed accessor none comes but from an index.
func (p *Pipeline) mayImprove(d *Decided) bool {
	return d.Alert.Record != nil && d.Identity.MayImprove() && (d.Identity.Why != identity.ReasonHashed || p.indexed[d.Cluster])
}

// add puts an alert on the list. Where it is full, the oldest alert that only informs is given up, and where there is
// none, the oldest of the rule that has the most: a flood drives out nothing but itself.
func (l *late) add(d Decided, now time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.number >= maxLate {
		l.giveUp()
	}
	if l.waiting == nil {
		l.waiting = make(map[string][]waiting)
	}
	w := waiting{decided: d, since: now}
	l.waiting[d.Rule] = append(l.waiting[d.Rule], w)
	l.changed.set(d.Alert.Key, w)
	l.number++
}

// giveUp drops one. l.mu is held.
func (l *late) giveUp() {
	most := ""
	if len(l.waiting[most]) == 0 {
		for rule, queue := range l.waiting {
			if len(queue) > len(l.waiting[most]) {
				most = rule
			}
		}
	}
	if l.dropped++; l.dropped == 1 {
		l.first = l.waiting[most][0].decided.Alert.Key
	}
	l.forget(l.waiting[most][0])
	l.waiting[most][0] = waiting{} // its alert is not held by the array
	l.waiting[most] = l.waiting[most][1:]
	l.number--
}

// all gives those that wait, the ones that a rule could act on first.
func (l *late) all() []waiting {
	l.mu.Lock()
	defer l.mu.Unlock()
	list := make([]waiting, 0, l.number)
	for rule, queue := range l.waiting {
		if rule != "" {
			list = append(list, queue...)
		}
	}
	return append(list, l.waiting[""]...)
}

// find gives an alert as it was decided on last; ok is false for one that does not wait any more.
func (l *late) find(a *alert.Alert, rule string) (d Decided, ok bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if i := l.place(a, rule); i >= 0 {
		return l.waiting[rule][i].decided, true
	}
	return Decided{}, false
}

// place is that of an alert in its queue; -1 if it is not there. l.mu is held.
func (l *late) place(a *alert.Alert, rule string) int {
	return slices.IndexFunc(l.waiting[rule], func(w waiting) bool { return w.decided.Alert == a })
}

// replace brings an alert that waits up to date.
func (l *late) replace(d Decided) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if i := l.place(d.Alert, d.Rule); i >= 0 {
		l.waiting[d.Rule][i].decided = d
		l.changed.set(d.Alert.Key, l.waiting[d.Rule][i])
	}
}

// done takes an alert off the list.
func (l *late) done(a *alert.Alert, rule string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if i := l.place(a, rule); i >= 0 {
		l.forget(l.waiting[rule][i])
		l.waiting[rule] = slices.Delete(l.waiting[rule], i, i+1)
		l.number--
	}
}

// forget notes that an alert waits no longer. l.mu is held.
func (l *late) forget(w waiting) {
	delete(l.changed, w.decided.Alert.Key)
	if w.kept {
		l.changed.set(w.decided.Alert.Key, waiting{})
	}
}

// takeChanged gives what the store has to learn now.
func (l *late) takeChanged(now time.Time) waits {
	l.mu.Lock()
	defer l.mu.Unlock()
	informing := now.Sub(l.kept).Abs() >= keepInforming
	if informing {
		l.kept = now
	}
	var taken waits
	for key, w := range l.changed {
		if w.decided.Alert == nil || w.decided.Rule != "" || informing {
			taken.set(key, w)
			delete(l.changed, key)
		}
	}
	if len(taken) > 0 {
		l.markKept(taken)
	}
	return taken
}

// restored notes that the store knows all that wait.
func (l *late) restored() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.markKept(l.changed)
	l.changed = nil
}

// markKept notes of which alerts the store knows. l.mu is held.
func (l *late) markKept(known waits) {
	for _, queue := range l.waiting {
		for i := range queue {
			if _, ok := known[queue[i].decided.Alert.Key]; ok {
				queue[i].kept = true
			}
		}
	}
}

// reportDroppedEvery is how often at the most it is reported that alerts were given up.
const reportDroppedEvery = lateTime

// takeDropped gives how many alerts were given up, if it is time to report them.
func (l *late) takeDropped(now time.Time) (dropped int, first alert.Key) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.dropped == 0 || now.Sub(l.reported) < reportDroppedEvery {
		return 0, alert.Key{}
	}
	dropped, first = l.dropped, l.first
	l.dropped, l.reported = 0, now
	return dropped, first
}

// reportDropped reports how many alerts were given up because too many waited.
func (p *Pipeline) reportDropped(j *job, now time.Time) {
	dropped, first := p.late.takeDropped(now)
	if dropped == 0 {
		return
	}
	p.report(Dropped{dropped})
	p.publish(j, event.Dropped(dropped, maxLate, first), nil)
}

// addLate gathers what an alert leads to that was decided about before: its row is brought up to date, one more event
// says so, and a response follows if the first decision asked for none. Its acts were counted then.
func (p *Pipeline) addLate(j *job, in Identified, snap *snapshot) {
	in.Identity.Login = cmp.Or(p.windows.LoginOf(in.Cluster, in.Alert.Record, in.Identity), in.before.Identity.Login)
	seen := in.before.Seen
	seen.Subject = in.subject()
	d := p.decide(Observed{Identified: in, Seen: seen, common: in.before.common}, snap)
	p.decided(j, &d, lateRow)
	if d.Event != nil {
		p.publish(j, *d.Event, d.Alert)
	}
	p.addResponses(j, &d, snap)
	if in.awaited == awaitsIdentity {
		j.commit.Waits = append(j.commit.Waits, store.Wait{Key: d.Alert.Key, Awaits: awaitsIdentity})
	} else { // it may still wait for a better identity
		p.late.replace(d)
	}
	p.awaitProof(&d)
	if in.awaited != awaitsResponse { // or else none was under way, and it is taken off the list when this is kept
		p.leaveToResponse(d)
	}
}
