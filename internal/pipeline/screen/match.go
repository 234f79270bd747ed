package screen

import (
	"slices"
	"strings"
	"time"

	"custom-vault/internal/domain/alert"
)

// Bounds on the time between a request of ours and its audit record. Vault ends what takes it longer than 90 s
// (DefaultMaxRequestDuration), also when we have given up long before. Clocks may differ by a minute.
const (
	recordBefore = time.Minute
	recordAfter  = 2 * time.Minute
)

// shortestLog is less than the request log holds in the worst flood.
const shortestLog = 10 * time.Minute

func (w PendingSuspect) kind() kind {
	return kindOf(w.Cluster, w.Alert.Record.Operation, w.Alert.Record.Path)
}

// times are when the request of a record may have been. Vault's clock may be wrong. Ours is right for an alert that
// came at once.
func (w PendingSuspect) times() []time.Time {
	return []time.Time{w.Alert.Record.Time, w.Alert.Timestamp}
}

// follows says whether a request was sent before the record came.
func (w PendingSuspect) follows(o *open) bool { return o.position < w.sentBefore }

// succeeded says whether Vault has told somebody about a token. No failed request explains such a record. Other paths
// do not count: there a 404 or a 204 brings no id, and its record shows no error.
func (r *requests) succeeded(record *alert.Record) bool {
	if r.outcomes[record.RequestID] == alert.Done {
		return true
	}
	return asksAboutToken(record) && (record.Cut || record.Outcome() == alert.Done)
}

func asksAboutToken(record *alert.Record) bool {
	path := strings.Trim(record.Path, "/")
	return path == "auth/token/lookup-accessor" || path == "sys/capabilities-accessor"
}

// mayStall says whether a record may be the beginning of a lookup that has timed out and will still succeed: a request
// without an answer is as near to it as the failed one.
func (r *requests) mayStall(w PendingSuspect, at time.Time, failed *open) bool {
	distance := at.Sub(failed.at).Abs()
	return asksAboutToken(w.Alert.Record) && w.Alert.Record.Outcome() == alert.Asked && r.outcomes[w.Alert.Record.RequestID] != alert.Failed &&
		slices.ContainsFunc(r.unanswered.between(w.kind(), at.Add(-distance), at.Add(min(distance, recordBefore))), w.follows)
}

// match finds a request for a record with an unknown id, or nil.
//
// A failed request comes first, because it must have a record. At first it explains only a record from one of our
// addresses. With last, the record has waited, and no other record has come for that request. Then a failed request
// explains a record from any address, and a request without an answer explains one from our addresses.
func (r *requests) match(w PendingSuspect, last bool) *open {
	from, mayHaveFailed := r.addresses[w.Cluster], !r.succeeded(w.Alert.Record)
	ours := from[w.Alert.Record.RemoteAddress]
	if !last && (!ours || !mayHaveFailed) {
		return nil
	}
	ours = ours || len(from) == 0
	for _, at := range w.times() {
		earliest, latest := at.Add(-recordAfter), at.Add(recordBefore)
		if mayHaveFailed {
			if last && ours {
				earliest = r.beforeSeries(w.kind(), at)
			}
			if o := nearest(r.failed.between(w.kind(), earliest, latest), at, w.follows); o != nil && (!ours || !r.mayStall(w, at, o)) {
				return o
			}
		}
		if o := first(r.unanswered.between(w.kind(), earliest, latest), w.follows); o != nil && ours {
			if !last {
				return nil // its answer may still come
			}
			return o
		}
	}
	return nil
}

// matchAnonymous says whether a failed request explains a record without a token. Anybody behind our load balancer can
// make such a record. So it leaves the request for a record with our token.
func (r *requests) matchAnonymous(w PendingSuspect) bool {
	if w.Alert.Record.RequestID == "" || !r.remember(w.Alert) || !r.addresses[w.Cluster][w.Alert.Record.RemoteAddress] {
		return false
	}
	for _, at := range w.times() {
		if o := first(r.failed.between(w.kind(), at.Add(-recordAfter), at.Add(recordBefore)), func(o *open) bool { return !o.anonymous }); o != nil {
			o.anonymous = true
			r.know(w.Alert.Record.RequestID, o.at)
			return true
		}
	}
	return false
}

func first(list []*open, fits func(*open) bool) *open {
	if i := slices.IndexFunc(list, fits); i >= 0 {
		return list[i]
	}
	return nil
}

func nearest(list []*open, at time.Time, fits func(*open) bool) *open {
	i := indexAt(list, at)
	after := first(list[i:], fits)
	for _, before := range slices.Backward(list[:i]) {
		if after != nil && after.at.Sub(at) < at.Sub(before.at) {
			break
		}
		if fits(before) {
			return before
		}
	}
	return after
}

// beforeSeries returns the time of the earliest request that can explain a record. A series has a failed request in
// each minute. In it, each record may have taken the request of the next record. That leaves the first request of the
// series for the last record.
func (r *requests) beforeSeries(k kind, at time.Time) time.Time {
	earliest := at.Add(-recordAfter)
	for t := at.Add(-time.Minute); r.failing[minuteOf(k, t)]; t = t.Add(-time.Minute) {
		earliest = t.Truncate(time.Minute).Add(-recordBefore)
	}
	return earliest
}

// forgotSeries says whether the request for a record may be forgotten, because its series is longer than the log.
func (r *requests) forgotSeries(w PendingSuspect) bool {
	return !r.succeeded(w.Alert.Record) && r.addresses[w.Cluster][w.Alert.Record.RemoteAddress] &&
		slices.ContainsFunc(w.times(), func(at time.Time) bool {
			return at.Sub(r.since) > shortestLog && r.beforeSeries(w.kind(), at).Before(r.since)
		})
}

// sentUntil returns the position after the last request of a kind that was sent until a time and is not taken.
func (r *requests) sentUntil(k kind, t time.Time) (position int) {
	for _, list := range [][]*open{r.failed[k], r.unanswered[k]} {
		for _, o := range list[:indexAt(list, t.Add(1))] {
			position = max(position, o.position+1)
		}
	}
	return position
}
