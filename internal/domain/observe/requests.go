package observe

import (
	"cmp"
	"slices"
	"time"

	"custom-vault/internal/domain/alert"
)

// maxRequests is how many requests are remembered for counting them again, 32 bytes each: at 100 a second those of the
// last five minutes.
const maxRequests = 1 << 15

// requests are the latest requests that frequency rules count, of all tokens and addresses. It is a ring: what a rule
// claims is rarely checked, and to read the whole ring then takes some microseconds.
type requests struct {
	ring []request
	next int
}

// request is one that was counted. What it has in common with others is a sum, like its id and its operation.
type request struct {
	common, id, operation uint64
	at                    int64 // Unix microseconds
}

func (r *requests) add(next request) {
	if len(r.ring) < maxRequests {
		r.ring = append(r.ring, next)
		return
	}
	r.ring[r.next] = next
	r.next = (r.next + 1) % maxRequests
}

// Note remembers a request that a frequency rule counts, by what it has in common with others.
func (w *Windows) Note(common string, record alert.Counted, accepted Times) {
	if accepted.Hold(record.Time) {
		w.requests.add(request{common: sumOf(common), id: sumOf(record.RequestID), operation: sumOf(record.Operation), at: record.Time.UnixMicro()})
	}
}

// MarkUntrusted remembers requests that a line has told of which did not come from Vault's logs. A frequency rule may
// have counted them beside true ones.
func (w *Windows) MarkUntrusted(record alert.Counted) {
	w.foreign.add(request{id: sumOf(record.RequestID), at: record.Time.UnixMicro()})
}

// moment is when a request was.
type moment struct {
	id      uint64
	at      int64 // Unix microseconds
	last    bool  // it has the operation that the last one of a claim has
	claimed bool
}

// second is in which second it was: analysisd measures its time in whole ones, too.
func (m moment) second() int64 { return m.at / int64(time.Second/time.Microsecond) }

// Together counts requests again, by Vault's clock and each once: those that were claimed, the latest first, and those
// that were noted with the same in common. The first result is how many lie within one span of that length, at the
// most, where the last one has that operation and a claimed one is among them; an empty operation is any. The second is
// how many there are at all. A claimed one that was disowned counts only if it was noted as well: whoever forges lines
// must not be able to take true ones away.
func (w *Windows) Together(common string, claimed []alert.Counted, operation string, span time.Duration) (together, known int) {
	sum, length := sumOf(common), int64(span/time.Second)
	moments := w.requests.moments(sum, operation, near(claimed, span))
	for _, c := range claimed {
		m := moment{id: sumOf(c.RequestID), at: written(c, claimed[0]), last: operation == "" || c.Operation == operation, claimed: true}
		if !w.foreign.has(m.id) || w.requests.hasOf(sum, m.id) {
			moments = append(moments, m)
		}
	}
	moments = once(moments)
	shown, first := 0, 0
	for i, m := range moments {
		if m.claimed {
			shown++
		}
		for ; m.second()-moments[first].second() > length; first++ {
			if moments[first].claimed {
				shown--
			}
		}
		if m.last && shown > 0 {
			together = max(together, i-first+1)
		}
	}
	return together, len(moments)
}

// written is when a claimed request was, and not after the latest one because of how Vault writes: it takes the time of
// a record first and waits for the file then, so that records of the same moment may change places.
func written(c, latest alert.Counted) int64 {
	if after := c.Time.Sub(latest.Time); after > 0 && after <= time.Second {
		return latest.Time.UnixMicro()
	}
	return c.Time.UnixMicro()
}

func (r *requests) has(id uint64) bool {
	return slices.ContainsFunc(r.ring, func(other request) bool { return other.id == id })
}

func (r *requests) hasOf(common, id uint64) bool {
	return slices.ContainsFunc(r.ring, func(other request) bool { return other.common == common && other.id == id })
}

// maxCounted bounds the requests that are counted again for one claim: somebody may make thousands in the time of a
// few, and each of his alerts would have them all sorted. It is far more than any rule claims, also where every request
// has several records.
const maxCounted = 256

// near tells the times that may lie within one span with a claimed request.
func near(claimed []alert.Counted, span time.Duration) func(at int64) bool {
	length := (span + time.Second).Microseconds() // whole seconds are compared
	var from, to int64
	for i, c := range claimed {
		at := c.Time.UnixMicro()
		if i == 0 {
			from, to = at, at
		}
		from, to = min(from, at), max(to, at)
	}
	return func(at int64) bool { return at >= from-length && at <= to+length }
}

// moments gives the requests that have something in common, at most so many of those near a claim and so many of the
// others, the latest of each.
func (r *requests) moments(common uint64, operation string, near func(at int64) bool) []moment {
	last := sumOf(operation)
	var found []moment
	var counted [2]int
	for _, part := range [][]request{r.ring[:r.next], r.ring[r.next:]} { // the latest stand before next
		for i := len(part) - 1; i >= 0; i-- {
			if part[i].common != common {
				continue
			}
			which := 0
			if near(part[i].at) {
				which = 1
			}
			if counted[which]++; counted[which] <= maxCounted {
				found = append(found, moment{id: part[i].id, at: part[i].at, last: operation == "" || part[i].operation == last})
			}
		}
	}
	return found
}

// once leaves one moment of each request, in the order of time. A request that several devices or nodes have logged was
// when the first of them wrote it.
func once(moments []moment) []moment {
	slices.SortFunc(moments, func(a, b moment) int { return cmp.Or(cmp.Compare(a.id, b.id), cmp.Compare(a.at, b.at)) })
	kept := moments[:0]
	for _, m := range moments {
		if n := len(kept); n > 0 && kept[n-1].id == m.id {
			kept[n-1].last = kept[n-1].last || m.last
			kept[n-1].claimed = kept[n-1].claimed || m.claimed
			continue
		}
		kept = append(kept, m)
	}
	slices.SortFunc(kept, func(a, b moment) int {
		switch {
		case a.at != b.at || a.last == b.last:
			return cmp.Compare(a.at, b.at)
		case b.last: // of the same time, any may have been the last
			return -1
		}
		return 1
	})
	return kept
}
