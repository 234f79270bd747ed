package main

import (
	"bytes"
	"slices"
	"time"

	"custom-vault/internal/respond/response"
	model "custom-vault/test/vaultmodel"
)

const (
	// slowLogDelay is how long each line takes in the setup slow-log.
	slowLogDelay = 2 * time.Second
	// slowRequestTime is how long a slow request is under way in Vault, before the record of its response is written.
	slowRequestTime = 20 * time.Second
)

// auditLog is what is on its way from Vault and the agents to the manager.
type auditLog struct {
	unread []line   // in the order in which they arrive
	late   [][]line // requests that later ones overtake
	last   []line   // the request that can arrive a second time
	// requests are those that Vault has logged, by their numbers.
	requests map[int]*loggedRequest
	// lostOf has the token of each request whose records are lost.
	lostOf []model.TokenID
	// next says what happens to the next request.
	next fate
}

type fate uint8

const (
	inOrder fate = iota
	overtaken
	slow
)

// loggedRequest is what is true of a request in the audit log.
type loggedRequest struct {
	model.Exchange
	alerted time.Time // by the manager's clock
	lost    bool
	// read is when the manager has read its last record; 0: not yet.
	read time.Duration
}

// line is an audit record, an agent's report, or the word that the last node was sealed.
type line struct {
	due     time.Duration
	record  []byte
	request *loggedRequest
	final   bool // the last record of its request
	report  *response.Report
	closed  time.Time
}

// audit is Vault's audit device, and Wazuh's agent behind it.
func (w *world) audit(e model.Exchange) {
	if e.From == managerHost && !worthLogging(&e) {
		return
	}
	request := &loggedRequest{Exchange: e, alerted: w.clock(), lost: lose(&w.faults.lostRecords)}
	w.log.requests[e.Number] = request
	fate := w.log.next
	w.log.next = inOrder
	if request.lost {
		w.log.lostOf = append(w.log.lostOf, e.Token)
		w.say("the records of %s are lost", model.RequestID(e.Number))
		return
	}
	lines := []line{w.render(request, false)}
	if e.HasResponse() {
		if fate == slow {
			request.At += slowRequestTime
			request.alerted = request.alerted.Add(slowRequestTime)
		}
		lines = append(lines, w.render(request, true))
	}
	if fate == overtaken {
		w.log.late = append(w.log.late, lines)
		return
	}
	w.writeLog(lines...)
}

// render writes a record, and cuts it where Wazuh would.
func (w *world) render(request *loggedRequest, isResponse bool) line {
	const usualLength = 1536
	record := w.vault.AppendRecord(make([]byte, 0, usualLength), &request.Exchange, isResponse)
	if at := bytes.Index(record, []byte(model.LongKey)); at >= 0 {
		record = record[:at+len(model.LongKey)]
	}
	return line{due: request.At, record: record, request: request, final: isResponse || !request.HasResponse()}
}

// writeLog sends lines on their way. Only the record of a slow request has to wait for later ones.
func (w *world) writeLog(lines ...line) {
	for _, l := range lines {
		l.due = max(l.due, w.vault.Now)
		if w.setup.has(slowLog) {
			l.due += slowLogDelay
		}
		at := len(w.log.unread)
		for at > 0 && w.log.unread[at-1].due > l.due {
			at--
		}
		w.log.unread = slices.Insert(w.log.unread, at, l)
	}
}

// takeArrived removes the lines that have reached the manager.
func (w *world) takeArrived() []line {
	count := 0
	for count < len(w.log.unread) && w.log.unread[count].due <= w.vault.Now {
		count++
	}
	arrived := w.log.unread[:count:count]
	w.log.unread = w.log.unread[count:]
	return arrived
}

// deliverLog has the manager read what has arrived. It reports whether there was anything.
func (w *world) deliverLog() bool {
	if w.manager == nil || !w.manager.readLog() {
		return false
	}
	w.manager.tick()
	return true
}

func deliver(w *world, s step) {
	switch {
	case s.variant == "doubled":
		w.writeLog(w.log.last...)
	case len(w.log.late) > 0:
		i := s.target % len(w.log.late)
		w.log.last = w.log.late[i]
		w.log.late = slices.Delete(w.log.late, i, i+1)
		w.writeLog(w.log.last...)
	}
}
