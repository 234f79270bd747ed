package screen

import (
	"maps"
	"strings"
	"time"

	"custom-vault/internal/alert"
)

// Bounds on the time between a request of ours and its audit record. Vault ends what takes it longer than 90 s
// (DefaultMaxRequestDuration), also when we have given up long before. Clocks may differ by a minute.
const (
	recordBefore = time.Minute
	recordAfter  = 2 * time.Minute
)

// maxAddresses bounds the addresses of ours that are remembered for a cluster.
const maxAddresses = 256

// kind is what two requests have in common that cannot be told apart in the audit log but by their ids.
type kind struct{ cluster, operation, path string }

func kindOf(cluster, operation, path string) kind {
	return kind{cluster, operation, strings.Trim(path, "/")}
}

func (w PendingSuspect) kind() kind {
	return kindOf(w.Cluster, w.Alert.Record.Operation, w.Alert.Record.Path)
}

// open is a request of ours whose id is not known: it is under way, or its answer was an error, or was lost.
type open struct {
	Request
	position int  // among all requests, in the order in which they were read
	answered bool // so there is an audit record of it
}

func (o *open) kind() kind { return kindOf(o.Cluster, o.Operation, o.Path) }

// minute is a minute of Unix time, for one kind of request.
type minute struct {
	kind
	start int64 // seconds
}

func minuteOf(k kind, t time.Time) minute { return minute{k, t.Truncate(time.Minute).Unix()} }

// requests is what is known of our own requests.
type requests struct {
	known     map[string]time.Time // ids, and when they were sent
	byNumber  map[string]*open
	byKind    map[kind][]*open
	failed    map[minute]bool            // when requests were sent that Vault answered with an error
	sent      int                        // how many requests were read
	changed   bool                       // a record that had no explanation may have one now
	since     time.Time                  // all requests since then are known
	addresses map[string]map[string]bool // by cluster: where Vault saw requests of ours come from
}

func newRequests() requests {
	return requests{
		known: make(map[string]time.Time), byNumber: make(map[string]*open), byKind: make(map[kind][]*open),
		failed: make(map[minute]bool), addresses: make(map[string]map[string]bool),
	}
}

func (r *requests) add(n LogEntry, now time.Time) {
	if sent := n.Sent; sent != nil {
		o := &open{Request: *sent, position: r.sent}
		r.sent++
		r.byNumber[sent.Number] = o
		r.byKind[o.kind()] = append(r.byKind[o.kind()], o)
		return
	}
	r.changed = true
	o, waits := r.byNumber[n.Number]
	other, taken := r.known[n.ID]
	switch {
	case n.ID == "" && waits:
		o.answered = true
		r.failed[minuteOf(o.kind(), o.At)] = true
	case taken && waits: // its record came first, and was taken for that of another request: it stands for that one now
		o.At, o.answered = other, true
	case waits:
		r.known[n.ID] = o.At
		r.close(o)
	case n.ID != "" && !taken:
		r.known[n.ID] = now
	}
}

// close takes a request away from those whose id is not known.
func (r *requests) close(o *open) {
	delete(r.byNumber, o.Number)
	k := o.kind()
	left := r.byKind[k]
	for i := range left {
		if left[i] == o {
			left = append(left[:i:i], left[i+1:]...)
			break
		}
	}
	if r.byKind[k] = left; len(left) == 0 {
		delete(r.byKind, k)
	}
}

// forget forgets what was sent before a time.
func (r *requests) forget(since time.Time) {
	if !since.After(r.since) {
		return
	}
	r.since = since
	maps.DeleteFunc(r.known, func(_ string, at time.Time) bool { return at.Before(since) })
	maps.DeleteFunc(r.failed, func(m minute, _ bool) bool { return m.start < minuteOf(m.kind, since).start })
	for _, o := range r.byNumber {
		if o.At.Before(since) {
			r.close(o)
		}
	}
}

// remember says whether a record is from a time of which everything is known. What was done before may have been done
// by us.
func (r *requests) remember(a *alert.Alert) bool {
	return !a.Timestamp.Before(r.since) && (a.Record.Time.IsZero() || !a.Record.Time.Before(r.since))
}

// isKnown says whether the record is of a request whose id came with its answer, and learns from where it came.
func (r *requests) isKnown(record *alert.Record, cluster string) bool {
	if _, known := r.known[record.RequestID]; !known {
		return false
	}
	from := r.addresses[cluster]
	if from == nil {
		from = make(map[string]bool)
		r.addresses[cluster] = from
	}
	if len(from) < maxAddresses && !from[record.RemoteAddress] {
		from[record.RemoteAddress], r.changed = true, true
	}
	return true
}

// explain finds a request for a record with an unknown id, and takes it: it explains no second one.
//
// A failed request comes first, because it must have a record. At first it explains only a record from one of our
// addresses. With last, the record has waited, and no other record has come for that request. Then a failed request
// explains a record from any address, and a request without an answer explains one from our addresses.
func (r *requests) explain(w PendingSuspect, last bool) (number string, ok bool) {
	record, from := w.Alert.Record, r.addresses[w.Cluster]
	ours := from[record.RemoteAddress]
	if !ours && !last {
		return "", false
	}
	// Vault's clock may be wrong. Ours is right for an alert that came at once.
	for _, at := range []time.Time{record.Time, w.Alert.Timestamp} {
		found, unanswered := r.candidates(w, at, last)
		if found == nil && unanswered != nil && (ours || len(from) == 0) {
			if !last {
				return "", false
			}
			found = unanswered
		}
		if found != nil {
			r.close(found)
			r.known[record.RequestID] = found.At // its other records, and those of other audit devices
			return found.Number, true
		}
	}
	return "", false
}

// candidates returns the nearest failed request and the oldest request without an answer that fit a record of this
// time, or nil. A request that was sent after the record had come does not fit.
func (r *requests) candidates(w PendingSuspect, at time.Time, last bool) (failed, unanswered *open) {
	k := w.kind()
	earliest, latest := at.Add(-recordAfter), at.Add(recordBefore)
	if last {
		earliest = r.beforeSeries(k, at)
	}
	for _, o := range r.byKind[k] {
		switch {
		case o.position >= w.sentBefore || o.At.Before(earliest) || o.At.After(latest):
		case o.answered && (failed == nil || at.Sub(o.At).Abs() < at.Sub(failed.At).Abs()):
			failed = o
		case !o.answered && (unanswered == nil || o.At.Before(unanswered.At)):
			unanswered = o
		}
	}
	return failed, unanswered
}

// beforeSeries returns the time of the earliest request that can explain a record. A series has a failed request in
// each minute. In it, each record may have taken the request of the next record. That leaves the first request of the
// series for the last record.
func (r *requests) beforeSeries(k kind, at time.Time) time.Time {
	earliest := at.Add(-recordAfter)
	for t := at.Add(-time.Minute); r.failed[minuteOf(k, t)]; t = t.Add(-time.Minute) {
		earliest = t.Truncate(time.Minute).Add(-recordBefore)
	}
	return earliest
}

// sentUntil returns the position after the last open request of a kind that was sent until a time.
func (r *requests) sentUntil(k kind, t time.Time) (position int) {
	for _, o := range r.byKind[k] {
		if !o.At.After(t) {
			position = o.position + 1
		}
	}
	return position
}
