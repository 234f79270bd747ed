package screen

import (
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

// open is a request of ours whose id is not known: it is under way, or its answer was an error, or was lost.
type open struct {
	Request
	answered bool // so there is an audit record of it
}

// requests is what is known of our own requests.
type requests struct {
	known     map[string]time.Time // ids, and when they were sent
	byNumber  map[string]*open
	byKind    map[kind][]*open
	since     time.Time                  // all requests since then are known
	addresses map[string]map[string]bool // by cluster: where Vault saw requests of ours come from
}

func newRequests() requests {
	return requests{
		known: make(map[string]time.Time), byNumber: make(map[string]*open), byKind: make(map[kind][]*open),
		addresses: make(map[string]map[string]bool),
	}
}

func (r *requests) add(n LogEntry, now time.Time) {
	if sent := n.Sent; sent != nil {
		o := &open{Request: *sent}
		r.byNumber[sent.Number] = o
		k := kindOf(sent.Cluster, sent.Operation, sent.Path)
		r.byKind[k] = append(r.byKind[k], o)
		return
	}
	o, waits := r.byNumber[n.Number]
	other, taken := r.known[n.ID]
	switch {
	case n.ID == "" && waits:
		o.answered = true
	case taken && waits: // its record came first, and was taken for that of another request: it stands for that one now
		o.At, o.answered = other, true
	case n.ID != "":
		r.known[n.ID] = now
		if waits {
			r.known[n.ID] = o.At
			r.close(o)
		}
	}
}

// close takes a request away from those whose id is not known.
func (r *requests) close(o *open) {
	delete(r.byNumber, o.Number)
	k := kindOf(o.Cluster, o.Operation, o.Path)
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
	for id, at := range r.known {
		if at.Before(since) {
			delete(r.known, id)
		}
	}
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
	if len(from) < maxAddresses {
		from[record.RemoteAddress] = true
	}
	return true
}

// explain finds the request that a record with an unknown id is of, the nearest in time, and takes it: it explains no
// second one. At first only a request will do that has been answered, and a record from an address that is known as
// ours. With last, a request that was not answered will do as well, and an answered one explains a record from any
// address: its record must have come by now, and no other one did. A record that is nearest to a request without an
// answer waits for that one: the failed request that it could take has a record of its own.
func (r *requests) explain(a *alert.Alert, cluster string, last bool) (number string, ok bool) {
	from := r.addresses[cluster]
	ours := from[a.Record.RemoteAddress]
	var nearest *open
	var distance time.Duration
	for _, o := range r.byKind[kindOf(cluster, a.Record.Operation, a.Record.Path)] {
		switch {
		case o.answered && (ours || last):
		case !o.answered && (ours || len(from) == 0):
		default:
			continue
		}
		if d := a.Record.Time.Sub(o.At).Abs(); o.explains(a) && (nearest == nil || d < distance) {
			nearest, distance = o, d
		}
	}
	if nearest == nil || !nearest.answered && !last {
		return "", false
	}
	r.close(nearest)
	r.known[a.Record.RequestID] = nearest.At // its other records, and those of other audit devices
	return nearest.Number, true
}

// explains goes by Vault's clock, and by ours for alerts that came at once: Vault's may be wrong.
func (o *open) explains(a *alert.Alert) bool {
	near := func(t time.Time) bool {
		after := t.Sub(o.At)
		return after >= -recordBefore && after <= recordAfter
	}
	return near(a.Record.Time) || near(a.Timestamp)
}
