package alert

import (
	"slices"
	"time"
)

// SetClock tells the times of the alert's records by the manager's clock. ahead is by how much Vault's runs ahead of
// it; negative: behind.
func (a *Alert) SetClock(ahead time.Duration) {
	if a.Record == nil || a.Record.Undated || ahead == 0 {
		return
	}
	if !a.Record.Time.IsZero() {
		a.Record.Time, a.Record.Ahead = a.Record.Time.Add(-ahead), ahead
	}
	for i := range a.Earlier {
		a.Earlier[i].Time = a.Earlier[i].Time.Add(-ahead)
	}
}

// dateByAlert gives records the time of the alert if a log shipper has taken the key time out of them. Of a record that
// is cut, the time may be in the missing part, and stays unknown.
func (a *Alert) dateByAlert() {
	if !a.Record.Undated {
		a.Earlier = slices.DeleteFunc(a.Earlier, func(c Counted) bool { return c.Time.IsZero() })
		return
	}
	a.Record.Time = a.Timestamp
	for i := range a.Earlier {
		if a.Earlier[i].Time.IsZero() {
			a.Earlier[i].Time = a.Timestamp
		}
	}
}

// Written is the record's time as Vault wrote it, by which people find it in the audit log.
func (r *Record) Written() time.Time {
	if r.Time.IsZero() {
		return r.Time
	}
	return r.Time.Add(r.Ahead)
}
