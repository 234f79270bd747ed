package metrics

import (
	"sync"
	"time"
)

// notUnderstood counts lines that were not understood, for each cluster and hour of the last day. The names are those
// of the configuration.
type notUnderstood struct {
	mu    sync.Mutex
	hours map[hourOf]int
}

type hourOf struct {
	cluster string
	hour    int64 // since 1970
}

const day = 24 // hours

func hour(at time.Time) int64 { return at.Unix() / 3600 }

func (u *notUnderstood) note(cluster string, at time.Time) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.hours == nil {
		u.hours = make(map[hourOf]int)
	}
	u.hours[hourOf{cluster, hour(at)}]++
}

// recent is how many there were within the last day, by cluster, and forgets those of before.
func (u *notUnderstood) recent(now time.Time) map[string]int {
	u.mu.Lock()
	defer u.mu.Unlock()
	var sum map[string]int
	for of, lines := range u.hours {
		if hour(now)-of.hour >= day {
			delete(u.hours, of)
			continue
		}
		if sum == nil {
			sum = make(map[string]int)
		}
		sum[of.cluster] += lines
	}
	return sum
}
