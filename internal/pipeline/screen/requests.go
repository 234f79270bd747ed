package screen

import (
	"maps"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/vault/conn"
)

// maxAddresses bounds the addresses of ours that are remembered for a cluster.
const maxAddresses = 256

// kind is what two requests have in common that cannot be told apart in the audit log but by their ids.
type kind struct{ cluster, operation, path string }

func kindOf(cluster, operation, path string) kind {
	return kind{cluster, operation, strings.Trim(path, "/")}
}

// open is a request of ours whose answer brought no id: it is under way, or its answer was an error, or was lost.
type open struct {
	kind
	number    string
	at        time.Time
	position  int    // among all requests, in the order in which they were read
	failed    bool   // Vault has answered, so there is an audit record of it
	guess     string // id of the record that has taken this failed request
	anonymous bool   // it has explained a record without a token
}

// timeline holds the requests that no record has taken, each kind in the order of time.
type timeline map[kind][]*open

// indexAt returns the index of the first request that was not sent before a time.
func indexAt(list []*open, at time.Time) int {
	i, _ := slices.BinarySearchFunc(list, at, func(o *open, at time.Time) int { return o.at.Compare(at) })
	return i
}

func (t timeline) between(k kind, earliest, latest time.Time) []*open {
	return t[k][indexAt(t[k], earliest):indexAt(t[k], latest.Add(1))]
}

func (t timeline) add(o *open) {
	t[o.kind] = slices.Insert(t[o.kind], indexAt(t[o.kind], o.at.Add(1)), o)
}

func (t timeline) remove(o *open) {
	from := indexAt(t[o.kind], o.at)
	if i := slices.Index(t[o.kind][from:], o); i >= 0 {
		t.cut(o.kind, from+i, from+i+1)
	}
}

func (t timeline) forget(before time.Time) {
	for k, list := range t {
		t.cut(k, 0, indexAt(list, before))
	}
}

func (t timeline) cut(k kind, from, to int) {
	if t[k] = slices.Delete(t[k], from, to); len(t[k]) == 0 {
		delete(t, k)
	}
}

// minute is a minute of Unix time, for one kind of request.
type minute struct {
	kind
	start int64 // seconds
}

func minuteOf(k kind, t time.Time) minute { return minute{k, t.Truncate(time.Minute).Unix()} }

// requests is what is known of our own requests.
type requests struct {
	known      map[string]time.Time     // ids, and when they were sent
	guessed    map[string]*open         // ids of records that have taken a failed request
	outcomes   map[string]alert.Outcome // Done or Failed, for the ids of responses that wait as suspects
	byNumber   map[string]*open
	failed     timeline
	unanswered timeline
	uncopied   timeline                   // all requests that have not explained a standby's copy yet
	failing    map[minute]bool            // when failed requests were sent
	addresses  map[string]map[string]bool // by cluster: where Vault saw requests of ours come from
	since      time.Time                  // all requests since then are known
	sent       int                        // how many requests were read
	changed    bool                       // a record that had no explanation may have one now
}

func newRequests() requests {
	return requests{
		known: make(map[string]time.Time), guessed: make(map[string]*open), outcomes: make(map[string]alert.Outcome), byNumber: make(map[string]*open),
		failed: make(timeline), unanswered: make(timeline), uncopied: make(timeline),
		failing: make(map[minute]bool), addresses: make(map[string]map[string]bool),
	}
}

func (r *requests) addSent(sent *conn.Request) {
	o := &open{kind: kindOf(sent.Cluster, sent.Operation, sent.Path), number: sent.Number, at: sent.At, position: r.sent}
	if r.sent++; sent.Relayed {
		o.position = -1
	}
	r.byNumber[o.number] = o
	r.unanswered.add(o)
	r.uncopied.add(o)
}

// setID notes the id of a request. For a failed request it is a guess, which an empty id takes back.
func (r *requests) setID(number, id string, now time.Time) {
	o := r.byNumber[number]
	switch _, known := r.known[id]; {
	case o == nil:
		if id != "" && !known {
			r.know(id, now)
		}
	case o.failed:
		if r.release(o); id != "" && !known {
			r.release(r.guessed[id])
			r.failed.remove(o)
			o.guess, r.guessed[id] = id, o
		}
	case id == "":
		r.unanswered.remove(o)
		o.failed, r.failing[minuteOf(o.kind, o.at)] = true, true
		r.failed.add(o)
	default:
		r.unanswered.remove(o)
		delete(r.byNumber, number)
		r.know(id, o.at)
	}
}

// know notes an id of ours. Its record may have come before the answer, and taken a failed request.
func (r *requests) know(id string, sent time.Time) {
	r.known[id] = sent
	r.release(r.guessed[id])
}

// release gives a failed request back that a record has taken. o may be nil.
func (r *requests) release(o *open) {
	if o != nil && o.guess != "" {
		delete(r.guessed, o.guess)
		o.guess, r.changed = "", true
		r.failed.add(o)
	}
}

// forget forgets the requests that explain no record since a time.
func (r *requests) forget(since time.Time) {
	if !since.After(r.since) {
		return
	}
	r.since = since
	before := since.Add(-recordAfter)
	old := func(_ string, o *open) bool { return o.at.Before(before) }
	maps.DeleteFunc(r.byNumber, old)
	maps.DeleteFunc(r.guessed, old)
	maps.DeleteFunc(r.known, func(_ string, at time.Time) bool { return at.Before(before) })
	maps.DeleteFunc(r.failing, func(m minute, _ bool) bool { return m.start < minuteOf(m.kind, before).start })
	r.failed.forget(before)
	r.unanswered.forget(before)
	r.uncopied.forget(before)
}

// remember says whether a record is from a time of which everything is known. What was done before may have been done
// by us.
func (r *requests) remember(a *alert.Alert) bool {
	return !a.Timestamp.Before(r.since) && (a.Record.Time.IsZero() || !a.Record.Time.Before(r.since))
}

// isKnown says whether the id of a record is one of ours, and learns from where it came.
func (r *requests) isKnown(record *alert.Record, cluster string) bool {
	if _, known := r.known[record.RequestID]; !known && (r.guessed[record.RequestID] == nil || r.succeeded(record)) {
		return false
	}
	if r.addresses[cluster] == nil {
		r.addresses[cluster] = make(map[string]bool)
	}
	from := r.addresses[cluster]
	if !from[record.RemoteAddress] {
		for other := range from { // the next record brings back an address that is still in use
			if len(from) >= maxAddresses {
				delete(from, other)
			}
		}
		from[record.RemoteAddress], r.changed = true, true
	}
	return true
}
