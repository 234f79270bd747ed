package alert

import (
	"bytes"
	"encoding/json"
	"time"
)

// Counted is what matters of an audit record that a frequency rule has counted.
type Counted struct {
	Time         time.Time // Vault's clock
	RequestID    string
	Operation    string
	Accessor     string
	Address      string   // where it came from; empty where a load balancer hides that
	ForwardedFor []string // of earlier records, until Locate has read it
}

// Counted is the record as a frequency rule counts it. Without a request id or a time it can be told neither from
// another one nor when it was, and ok is false.
func (r *Record) Counted() (c Counted, ok bool) {
	c = Counted{Time: r.Time, RequestID: r.RequestID, Operation: r.Operation, Accessor: r.Auth.Accessor, Address: r.From()}
	return c, c.RequestID != "" && !c.Time.IsZero()
}

// maxEarlier is how many earlier events analysisd shows in previous_output (eventinfo.c).
const maxEarlier = 11

// earlierOf reads the records that a frequency rule has counted before the one that made the alert, the newest first: a
// line for each. What cannot be read is left out.
func earlierOf(previousOutput []byte) []Counted {
	var earlier []Counted
	for line := range bytes.Lines(previousOutput) {
		if len(earlier) == maxEarlier {
			break
		}
		body, inner := bodyOf(line)
		doc, ok := parseObject(body)
		if inner || !ok {
			continue
		}
		request := objectOf(doc.get("request"))
		record := Record{
			Time: stamp(doc.get("time")), RequestID: text(request.get("id"), maxName), Operation: text(request.get("operation"), maxName),
			RemoteAddress: text(request.get("remote_address"), maxName), Auth: Auth{Accessor: text(doc.get("auth").get("accessor"), maxName)},
		}
		if counted, _ := record.Counted(); counted.RequestID != "" { // see dateByAlert for those without a time
			counted.ForwardedFor = forwardedFor(request.get("headers").get("x-forwarded-for"))
			earlier = append(earlier, counted)
		}
	}
	return earlier
}

// Brief is the record with only what earlierOf reads of it, so that it can be kept at little cost until it is counted.
func (l *LogLine) Brief() string {
	var brief struct {
		Time string `json:"time"`
		Auth struct {
			Accessor string `json:"accessor"`
		} `json:"auth"`
		Request struct {
			ID        string              `json:"id"`
			Operation string              `json:"operation"`
			Address   string              `json:"remote_address"`
			Headers   map[string][]string `json:"headers,omitempty"`
		} `json:"request"`
	}
	brief.Time = text(l.doc.get("time"), maxName)
	brief.Auth.Accessor = text(l.auth.get("accessor"), maxName)
	brief.Request.ID = text(l.request.get("id"), maxName)
	brief.Request.Operation = text(l.request.get("operation"), maxName)
	brief.Request.Address = text(l.request.get("remote_address"), maxName)
	if hops := forwardedFor(l.request.get("headers").get("x-forwarded-for")); len(hops) > 0 {
		brief.Request.Headers = map[string][]string{"x-forwarded-for": hops}
	}
	encoded, _ := json.Marshal(brief) // strings cannot fail
	return string(encoded)
}
