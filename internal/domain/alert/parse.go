package alert

import (
	"bytes"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/tidwall/gjson"

	"custom-vault/internal/domain/wazuh"
	"custom-vault/internal/platform/display"
)

// Reasons why a line is refused. Each is counted under its own text.
var (
	ErrTooLong  = errors.New("alert line is too long")
	ErrNotJSON  = errors.New("alert line is not a JSON object")
	ErrNoRule   = errors.New("alert has no rule")
	ErrNotVault = errors.New("alert is neither of group vault nor about an event of ours")
)

// MayConcern is a cheap test that every line of ours passes and nearly every other line fails.
func MayConcern(line []byte) bool {
	return bytes.Contains(line, []byte(`"vault`)) || bytes.Contains(line, []byte(`Agent buffer: '`))
}

// TimeLayout is analysisd's form (format/to_json.c); it writes local time with its offset.
const TimeLayout = "2006-01-02T15:04:05.000-0700"

// Parse reads a line of alerts.json, with or without its newline. Its errors wrap one of the reasons above.
func Parse(line []byte) (*Alert, error) {
	line = bytes.TrimSuffix(line, []byte("\n"))
	if len(line) > MaxLine {
		return nil, fmt.Errorf("%w: %d bytes, at most %d", ErrTooLong, len(line), MaxLine)
	}
	doc, ok := parseObject(line)
	if !ok {
		return nil, ErrNotJSON
	}
	a, err := read(doc)
	if err != nil {
		return nil, err
	}
	a.Key = KeyOf(line)
	return a, nil
}

func read(doc object) (*Alert, error) {
	if !doc.get("rule").isObject() {
		return nil, ErrNoRule
	}
	rule, agent := objectOf(doc.get("rule")), objectOf(doc.get("agent"))
	a := &Alert{
		ID:       text(doc.get("id"), maxName),
		Node:     text(doc.get("cluster").get("node"), maxName),
		Decoder:  text(doc.get("decoder").get("name"), maxName),
		Location: text(doc.get("location"), maxPath),
		Agent: Agent{
			Name: text(agent.get("name"), maxName),
			IP:   text(agent.get("ip"), maxName),
		},
		Rule: Rule{
			ID:          text(rule.get("id"), maxName),
			Level:       int(bounded(rule.get("level").integer(), maxLevel)),
			Description: text(rule.get("description"), maxText),
			Groups:      list(rule.get("groups")),
			Frequency:   int(bounded(rule.get("frequency").integer(), maxCount)),
			Firedtimes:  int(bounded(rule.get("firedtimes").integer(), maxCount)),
			Techniques:  list(rule.get("mitre").get("id")),
		},
	}
	// analysisd takes any text for an id from whoever writes into its queue: such an alert is no agent's.
	a.Agent.ID, _ = wazuh.ParseAgentID(text(agent.get("id"), maxName))
	if a.Node == "" {
		a.Node = text(doc.get("manager").get("name"), maxName)
	}
	// A line without a time that can be read keeps the zero time: it is handled, and counts as stale.
	a.Timestamp, _ = time.Parse(TimeLayout, string(doc.get("timestamp").plain()))
	if a.echo(doc) {
		return a, nil
	}
	if !a.InGroup(GroupVault) {
		return nil, a.notVault(doc.get("data"))
	}
	a.classify(doc)
	return a, nil
}

// ownName is the value of integration in our events, and the location of the alerts about them.
const ownName = "custom-vault"

// echo finds out whether the alert is about an event that we published. Any agent can send a line that looks like one,
// so its text proves nothing: the rules that put an alert into our groups have looked at who sent the event.
func (a *Alert) echo(doc object) bool {
	data := doc.get("data")
	if !a.InGroup(GroupEnriched) && !a.InGroup(GroupResponse) || a.Location != ownName || string(data.get("integration").plain()) != ownName {
		return false
	}
	own := data.get("custom_vault")
	a.Kind, a.Own = KindOwn, &Own{Event: text(own.get("event"), maxName), EventID: text(own.get("event_id"), maxName)}
	if response := own.get("response"); text(response.get("state"), maxName) != "held" {
		a.Own.Plan = text(response.get("plan"), maxName)
	}
	return true
}

func (a *Alert) classify(doc object) {
	data := doc.get("data")
	switch {
	case a.InGroup(GroupUnread):
		a.Kind = KindUnread
	case a.Decoder == "vault-audit":
		a.Kind = KindAudit
		a.Record = recordOf(doc.get("full_log").plain(), data)
		a.Earlier = earlierOf(doc.get("previous_output").plain())
		a.dateByAlert()
	case a.Decoder == "vault-seal":
		a.Kind = KindReport
		a.Report = &Report{
			Level:   text(data.get("vault_seal_level"), maxName),
			Message: text(data.get("vault_seal_message"), maxText),
			Plan:    named(data.get("vault_seal_plan")),
			Node:    named(data.get("vault_seal_node")),
		}
	case strings.HasPrefix(a.Decoder, "vault"):
		a.Kind = KindOperational
		a.Operational = &Operational{
			Level:     text(data.get("vault_level"), maxName),
			Component: text(data.get("vault_component"), maxName),
			Message:   text(data.get("vault_message"), maxText),
		}
	default:
		a.Kind = KindOther
	}
}

// named gives a name that vault-seal has written; it writes "none" where there is none.
func named(v value) string {
	if name := text(v, maxName); name != "none" {
		return name
	}
	return ""
}

// recordOf reads the audit record from the event's own text, which has Vault's types. Where that is missing (option
// no_full_log) or damaged, it reads the fields that analysisd decoded, in which every leaf is a string; and where
// analysisd has not read the record to its end either, what stands before the damage. Nothing is taken from a further
// part of a record: an object in it may be about anybody.
func recordOf(fullLog []byte, data value) *Record {
	body, inner := bodyOf(fullLog)
	if inner {
		return &Record{Cut: true}
	}
	if doc, ok := parseObject(body); ok {
		return newRecord(doc)
	}
	rest, whole := mended(body)
	if whole && !isInner(body[len(rest):]) { // a label or the end of a wrapper follows
		return newRecord(objectOf(rest))
	}
	if decoded := data.get("type").exists(); len(body) == 0 || decoded {
		record := newRecord(objectOf(data))
		record.cut(len(body) > 0 || !decoded)
		return record
	}
	if whole {
		return &Record{Cut: true}
	}
	record := newRecord(objectOf(rest))
	record.cut(true)
	return record
}

// text takes a string, or the text of another scalar; of arrays and objects it takes nothing. analysisd turns a string
// that begins with "[" and parses as JSON into an array, so the raw text of an array is what stood there.
func text(v value, n int) string {
	if !v.exists() || v.isObject() {
		return ""
	}
	return display.Clip(string(v.plain()), n)
}

// list takes an array of scalars; a single scalar is a list of one.
func list(v value) []string {
	var room [maxList]string
	out := room[:0]
	for item := range v.items() {
		if s := text(item, maxName); s != "" {
			if out = append(out, s); len(out) == maxList {
				break
			}
		}
	}
	return append([]string(nil), out...)
}

// pairs takes an object of scalars. Values of other kinds are kept as JSON, and marked.
func pairs(v value) map[string]string {
	var out map[string]string
	for key, member := range v.members() {
		if out == nil {
			out = make(map[string]string)
		}
		switch name := display.Clip(string(key), maxName); {
		case has(out, name): // of equal names the first counts
		case member.isObject() || member.isArray():
			out[name] = display.JSON(gjson.GetBytes(member, "@ugly").Raw, maxName)
		default:
			out[name] = text(member, maxName)
		}
		if len(out) == maxPairs {
			break
		}
	}
	return out
}

func has(m map[string]string, key string) bool {
	_, ok := m[key]
	return ok
}
