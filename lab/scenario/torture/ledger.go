package torture

import (
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/tidwall/gjson"
)

// ledger holds what the receivers saw: analysisd, which wrote the alerts and took our events, and the API, which took
// our orders. It knows nothing of the product's own counters.
type ledger struct {
	bus *bus

	mu       sync.Mutex
	begun    bool
	ours     []string          // accessors of the product's tokens
	alerts   map[string]*alert // by the id of the event that each must lead to
	own      map[string]bool   // ids of events that may come: late ones, those about the product's own lookups, those from before the beginning
	byKey    map[[sha256.Size]byte]*alert
	events   map[string]*published
	gaps     int
	faults   int
	intruder int
	plans    map[string]*plan
	grounds  map[string][]string // alert → plans
	seals    map[string]bool     // alerts that the product says it seals for
	held     map[string]bool     // alerts whose response was held back afterwards
	steps    map[string]string   // plan and state → id of the event that tells it
	answers  map[string]string   // accessor of a thief → what was said of the theft
	otherIDs int                 // of events that tell the same step under another id
}

// alert is one alert of group vault that analysisd wrote.
type alert struct {
	id, rule  string
	bytes     int
	at        time.Time
	destroyed bool // by a truncation, before its event had come
}

// published is one event of ours that came back in alerts.json.
type published struct {
	kind     string
	times    int
	unproved bool // its echo was destroyed by a truncation, maybe before the product read it
}

type plan struct {
	orders int
	final  string // state of its last event
}

func newLedger(b *bus) *ledger {
	return &ledger{
		bus: b, alerts: make(map[string]*alert), own: make(map[string]bool), byKey: make(map[[sha256.Size]byte]*alert),
		events: make(map[string]*published), plans: make(map[string]*plan), grounds: make(map[string][]string),
		seals: make(map[string]bool), held: make(map[string]bool), answers: make(map[string]string), steps: make(map[string]string),
	}
}

// setOwn adds one of the product's own tokens.
func (l *ledger) setOwn(accessor string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.ours = append(l.ours, accessor)
}

// begin begins to count: what was written before the daemon first stood at the end of alerts.json is none of its.
func (l *ledger) begin() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.begun = true
}

// end ends counting, if nothing is missing: the daemon is stopped next, and cannot tell of what is written from then
// on.
func (l *ledger) end() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.missingNow() > 0 {
		return false
	}
	l.begun = false
	return true
}

// eventID is the id of the enriched event of a line of alerts.json, as package event of the product documents it.
func eventID(key [sha256.Size]byte) string { return idOf(hex.EncodeToString(key[:])) }

// laterIDs are those of further events that a line may lead to: its actor became known later, its rule's claim was
// proved, or the response that it was left to did not cover it.
func laterIDs(key [sha256.Size]byte) []string {
	var ids []string
	for _, cause := range []string{"late", "proved", "uncovered"} {
		ids = append(ids, idOf(hex.EncodeToString(key[:])+"\x00"+cause))
	}
	return ids
}

func idOf(cause string) string {
	sum := sha256.Sum256([]byte("custom-vault event\x00enriched\x00" + cause))
	return hex.EncodeToString(sum[:16])
}

// aboutSealing says whether an alert tells of a seal. Where the seal is the product's own, the events about the
// response tell of it, and none comes about the alert.
func aboutSealing(a gjson.Result) bool {
	message := a.Get("data.vault_message").String()
	return a.Get("data.request.path").String() == "sys/seal" || strings.Contains(message, "marked as sealed") ||
		strings.Contains(message, "vault is sealed") || strings.HasSuffix(a.Get("location").String(), "active-responses.log")
}

// wrote is told each line that analysisd appended to alerts.json.
func (l *ledger) wrote(line []byte) {
	a := gjson.ParseBytes(line)
	groups := a.Get("rule.groups").Array()
	in := func(group string) bool {
		return slices.ContainsFunc(groups, func(g gjson.Result) bool { return g.String() == group })
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	switch event := a.Get("data.custom_vault"); {
	case in("vault_enriched"), in("vault_response"):
		l.came(event, in("vault"))
		l.bus.tell(topicEcho)
	case in("vault"):
		key := sha256.Sum256(line)
		id := eventID(key)
		for _, later := range laterIDs(key) {
			l.own[later] = true
		}
		if !l.begun || slices.Contains(l.ours, a.Get("data.auth.accessor").String()) || aboutSealing(a) {
			l.own[id] = true
			return
		}
		if accessor := a.Get("data.auth.accessor").String(); a.Get("rule.id").String() == exfiltration {
			l.answers[accessor] = "rule " + exfiltration + " fired, and no event about it came"
		}
		w := &alert{id: a.Get("id").String(), rule: a.Get("rule.id").String(), bytes: len(line), at: time.Now()}
		l.alerts[id], l.byKey[key] = w, w
		l.bus.tell(topicAlert)
	}
}

func (l *ledger) came(event gjson.Result, loops bool) {
	id, kind := event.Get("event_id").String(), event.Get("event").String()
	p := l.events[id]
	if p == nil {
		p = &published{kind: kind}
		l.events[id] = p
	}
	p.times++
	if loops {
		p.kind = "loop"
	}
	if p.times > 1 {
		return
	}
	about := event.Get("agent.id").String() + " " + event.Get("alert_id").String()
	switch kind {
	case "enriched":
		if event.Get("rule.id").String() == exfiltration {
			l.answers[event.Get("actor.accessor").String()] = event.Get("sentence").String()
		}
		if event.Get("decision.action").String() == "seal" {
			l.seals[about] = true
		}
	case "response":
		l.responded(event, about)
	case "gap":
		l.gaps++
	case "fault":
		l.faults++
	case "intruder":
		l.intruder++
	}
}

func (l *ledger) responded(event gjson.Result, about string) {
	id, state := event.Get("response.plan").String(), event.Get("response.state").String()
	if state == "held" {
		l.held[about] = true
		return
	}
	step, own := id+" "+state, event.Get("event_id").String()
	if before, told := l.steps[step]; told && before != own {
		l.otherIDs++
	}
	l.steps[step] = own
	p := l.plan(id)
	if state != "dispatched" {
		p.final = state
	}
	if !slices.Contains(l.grounds[about], id) {
		l.grounds[about] = append(l.grounds[about], id)
	}
	l.bus.tell(topicResponse)
}

func (l *ledger) plan(id string) *plan {
	p := l.plans[id]
	if p == nil {
		p = &plan{}
		l.plans[id] = p
	}
	return p
}

// ordered is told each message for an agent's execd.
func (l *ledger) ordered(_ string, message []byte) {
	for _, argument := range gjson.GetBytes(message, "parameters.extra_args").Array() {
		if id, ok := strings.CutPrefix(argument.String(), "plan="); ok {
			l.mu.Lock()
			l.plan(id).orders++
			l.mu.Unlock()
		}
	}
	l.bus.tell(topicOrder)
}

// destroy notes which lines a truncation took away whose event had not come by then, and which of our own events lay
// there: the product may not have read them, so it may send them again.
func (l *ledger) destroy(lines [][]byte) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, line := range lines {
		key := sha256.Sum256(line)
		if w, ok := l.byKey[key]; ok && l.events[eventID(key)] == nil {
			w.destroyed = true
			if w.rule == exfiltration { // an event that comes all the same, through the journal, has the last word
				l.answers[gjson.GetBytes(line, "data.auth.accessor").String()] = "its alert was truncated away before anybody had read it"
			}
			continue
		}
		if id := gjson.GetBytes(line, "data.custom_vault.event_id").String(); id != "" && l.events[id] != nil {
			l.events[id].unproved = true
		}
	}
}

// survived says which lines the hook's journal has: their events must come, though a truncation took the lines from
// alerts.json.
func (l *ledger) survived(journal map[[sha256.Size]byte]bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for key, w := range l.byKey {
		w.destroyed = w.destroyed && !journal[key]
	}
}

// exfiltration is the rule that a theft trips.
const exfiltration = "100617"

// answer is what was said of a theft.
func (l *ledger) answer(accessor string) string {
	l.mu.Lock()
	defer l.mu.Unlock()
	if said, ok := l.answers[accessor]; ok {
		return said
	}
	return "rule " + exfiltration + " did not fire: it remembers nothing over a restart of analysisd, which came in between"
}

// missing counts the alerts whose event has not come.
func (l *ledger) missing() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.missingNow()
}

// missingNow is missing for whoever holds l.mu.
func (l *ledger) missingNow() int {
	n := 0
	for id, w := range l.alerts {
		if l.events[id] == nil && !w.destroyed {
			n++
		}
	}
	return n
}

// unfinished counts plans that have not ended.
func (l *ledger) unfinished() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	n := 0
	for _, p := range l.plans {
		if p.final == "" {
			n++
		}
	}
	return n
}

// ended counts plans whose end was told.
func (l *ledger) ended() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	n := 0
	for _, p := range l.plans {
		if p.final != "" {
			n++
		}
	}
	return n
}
