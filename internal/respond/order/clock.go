package order

import "time"

// MaxClockOffset is the largest difference between two clocks that an order allows for. A node reports its own clock,
// so without a bound one that lies could get an order that stays valid for years.
const MaxClockOffset = 2 * time.Hour

// ForClock returns the order for a host whose clock runs ahead of the manager's; negative: behind. The order then lives
// as long at that host as the manager means it to. Fence and step are not times of the host, and stay.
func (o Order) ForClock(ahead time.Duration) Order {
	o.Expires = o.Expires.Add(max(-MaxClockOffset, min(ahead, MaxClockOffset)))
	return o
}
