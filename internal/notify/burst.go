package notify

import (
	"maps"
	"time"
)

// gatherFor is how long events that only repeat a message are gathered, before one message counts them.
const gatherFor = 30 * time.Second

// bursts are the messages of the last gatherFor that later events can repeat, by incident. The pace of the destination
// bounds their number. Only the publisher's goroutine uses them.
type bursts map[string]burst

type burst struct {
	first Item
	sent  time.Time
}

// note remembers a message that has arrived.
func (b bursts) note(n Notice, now time.Time) {
	maps.DeleteFunc(b, func(_ string, old burst) bool { return now.Sub(old.sent) >= gatherFor })
	if n[0].AboutAlerts() {
		b[n[0].Incident] = burst{n[0], now}
	}
}

// gathers reports whether a notice may wait for more of its kind. It may not if later notices of its incident would
// overtake it.
func (b bursts) gathers(n Notice, later []Notice, now time.Time) bool {
	for _, other := range later {
		if other.Thread() == n.Thread() {
			return false
		}
	}
	last, known := b[n[0].Incident]
	return known && now.Sub(last.sent) < gatherFor && n[0].Repeats(last.first)
}
