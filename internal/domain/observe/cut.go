package observe

import "time"

// AddCut remembers that a record of a subject was cut: it did at least one thing more than is counted. When that was by
// Vault's clock is not known, so the time is that of its arrival.
func (w *Windows) AddCut(cluster, subject string, arrived time.Time) {
	if subject == "" {
		return
	}
	s := w.touch([2]string{cluster, subject})
	s.Lost = max(s.Lost, arrived.UnixMicro())
}

// NoteCut remembers that a record was cut that has something in common with others. It may be one of those that a
// frequency rule claims.
func (w *Windows) NoteCut(common string, arrived time.Time) {
	w.cut.add(request{common: sumOf(common), at: arrived.UnixMicro()})
}

// Cut is how many such records arrived within a time of a moment.
func (w *Windows) Cut(common string, at time.Time, within time.Duration) int {
	sum, n := sumOf(common), 0
	for _, r := range w.cut.ring {
		if r.common == sum && at.Sub(time.UnixMicro(r.at)).Abs() <= within {
			n++
		}
	}
	return n
}
