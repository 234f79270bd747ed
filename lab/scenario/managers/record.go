package managers

import (
	"bytes"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/tidwall/gjson"
)

// record is what the three analysisd have written: the alerts about reads of secrets, and the product's events. An event that is sent
// again keeps its id, and is one event.
type record struct {
	mu        sync.Mutex
	reads     map[string]map[string]bool // manager and id of an alert → ids of the events about it
	lines     map[string][][]byte        // the last alerts of each manager
	perNode   map[string]int             // reads
	frequency int                        // alerts in which Wazuh itself has counted a theft
	ended     map[string]string          // plan → its last state
	revoking  map[string]string          // plan of a revocation → its alert
	accusing  []string                   // events that take one of our managers for an intruder
}

func newRecord() *record {
	return &record{
		reads: make(map[string]map[string]bool), lines: make(map[string][][]byte), perNode: make(map[string]int),
		ended: make(map[string]string), revoking: make(map[string]string),
	}
}

const (
	exfiltration = "100617" // the rule of the pack that counts reads
	keptLines    = 40
)

// at takes the alerts of one manager.
func (r *record) at(manager string) func(line []byte) {
	return func(line []byte) {
		a := gjson.ParseBytes(bytes.Clone(line))
		r.mu.Lock()
		defer r.mu.Unlock()
		if event := a.Get("data.custom_vault"); event.Exists() {
			r.event(event)
			return
		}
		if !strings.HasPrefix(a.Get("data.request.path").Str, "secret/") {
			return
		}
		r.reads[manager+" "+a.Get("id").Str] = make(map[string]bool)
		r.lines[manager] = append(r.lines[manager][max(0, len(r.lines[manager])+1-keptLines):], []byte(a.Raw))
		if a.Get("data.type").Str == "request" {
			r.perNode[manager]++
		}
		if a.Get("rule.id").Str == exfiltration {
			r.frequency++
		}
	}
}

func (r *record) event(event gjson.Result) {
	switch kind := event.Get("event").Str; {
	case kind == "response" && event.Get("response.action").Str == "seal" && event.Get("response.state").Str != "dispatched":
		r.ended[event.Get("response.plan").Str] = event.Get("response.state").Str
	case kind == "response" && event.Get("response.action").Str == "revoke":
		r.revoking[event.Get("response.plan").Str] = event.Get("manager").Str + " " + event.Get("alert_id").Str
	case kind == "other-manager", kind == "intruder":
		r.accusing = append(r.accusing, event.Get("sentence").Str)
	case kind == "enriched" && !event.Get("late").Bool(): // a late one follows the first, once Vault has named the actor
		if events := r.reads[event.Get("manager").Str+" "+event.Get("alert_id").Str]; events != nil {
			events[event.Get("event_id").Str] = true
		}
	}
}

// count says how many alerts there were, and how many have no event or several.
func (r *record) count() (all, unanswered, twice int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, events := range r.reads {
		switch {
		case len(events) == 0:
			unanswered++
		case len(events) > 1:
			twice++
		}
	}
	return len(r.reads), unanswered, twice
}

// repeatedRevocations counts the revocations whose alert has already led to another one.
func (r *record) repeatedRevocations() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	alerts := slices.Compact(slices.Sorted(maps.Values(r.revoking)))
	return len(r.revoking) - len(alerts)
}

func (r *record) plans() map[string]string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return maps.Clone(r.ended)
}

func (r *record) lastLines(manager string) []byte {
	r.mu.Lock()
	defer r.mu.Unlock()
	return append(bytes.Join(r.lines[manager], []byte("\n")), '\n')
}

var success = regexp.MustCompile(`vault-seal: SUCCESS - .* plan=(\S+) `)

// obeyed lists the plans for which vault-seal says that it has sealed Vault, once for each time.
func obeyed(reports string) (plans []string) {
	text, _ := os.ReadFile(reports) // there is none before the first order
	for _, m := range success.FindAllSubmatch(text, -1) {
		plans = append(plans, string(m[1]))
	}
	return plans
}
