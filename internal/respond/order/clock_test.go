package order

import (
	"testing"
	"time"
)

func TestAnOrderLivesOneMinuteWhateverTheHostsClockShows(t *testing.T) {
	t.Parallel()
	now := time.Unix(1_800_000_000, 0)
	for _, action := range []string{Seal, Drill} {
		made := Order{Plan: "p", Step: 1, Agent: "001", Action: action, Expires: now.Add(time.Minute), Fence: 7}
		for _, ahead := range []time.Duration{0, 75 * time.Second, -75 * time.Second, time.Hour, -time.Hour} {
			o := made.ForClock(ahead)
			after := func(d time.Duration, last Mark) string {
				return o.Refusal(Host{Agent: "001", Now: now.Add(ahead + d), Last: last})
			}
			if why := after(59*time.Second, Mark{}); why != "" {
				t.Errorf("%s, %s ahead: refused in time: %s", action, ahead, why)
			}
			if after(time.Minute, Mark{}) == "" || after(time.Second, made.Mark()) != Repeated {
				t.Errorf("%s, %s ahead: obeyed late, or twice", action, ahead)
			}
		}
		if life := made.ForClock(1000 * time.Hour).Expires.Sub(now); life != MaxClockOffset+time.Minute {
			t.Errorf("a node that lies about its clock gets an order for %s", life)
		}
	}
}
