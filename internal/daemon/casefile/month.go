package casefile

import (
	"context"
	"encoding/json"
	"slices"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/respond/ledger"
)

// Month is what became of the incidents that began in a month. Its JSON form is a contract: fields are only ever added.
type Month struct {
	Month     string         `json:"month"`     // 2026-11, in UTC
	Verdicts  map[string]int `json:"verdicts"`  // incidents by what people found them to be; open: nobody has closed them
	Responses map[string]int `json:"responses"` // incidents by what became of responses, see the constants
	Steps     []Pace         `json:"steps"`
	Incidents []Handled      `json:"incidents"` // the oldest first
	Lesser    int            `json:"lesser"`    // that are left out, since no rule asked to tell people
	Notes     []string       `json:"notes,omitempty"`

	Begin time.Time `json:"-"`
}

// Handled is an incident, and how long each step took.
type Handled struct {
	ID       string            `json:"id"`
	Cluster  string            `json:"cluster"`
	Name     string            `json:"name"`
	Asked    escalation.Action `json:"asked"`
	Begin    time.Time         `json:"begin"`
	Verdict  string            `json:"verdict"` // true, false, benign or open
	Response string            `json:"response"`
	// Times has each step that was taken, in seconds. It is nil where nobody knows how long that took.
	Times map[string]*Span `json:"times_s"`

	Subject string `json:"-"`
}

// Pace is how long a step took in a month.
type Pace struct {
	Step   string `json:"step"`
	Taken  int    `json:"taken"` // incidents that had the step
	Known  int    `json:"known"` // of them, those in which its time is known
	Median *Span  `json:"median_s"`
	P95    *Span  `json:"p95_s"` // by nearest rank: 95 of 100 were as fast, or faster
	Worst  *Span  `json:"worst_s"`
}

// Span is how long something took.
type Span time.Duration

// MarshalJSON gives seconds.
func (s Span) MarshalJSON() ([]byte, error) {
	return json.Marshal(time.Duration(s).Round(time.Millisecond).Seconds())
}

// The steps that take time.
const (
	ToDetect = "detected"
	ToDecide = "decided"
	ToAnswer = "answered"
	ToSeal   = "sealed"
	ToClose  = "closed"
)

// steps has the steps in their order.
var steps = []string{ToDetect, ToDecide, ToAnswer, ToSeal, ToClose}

// What became of responses to an incident, each word meaning more than the one before.
const (
	NoResponse   = "none"   // no rule asked for one
	LeftToPeople = "told"   // it is one that custom-vault leaves to people
	HeldBack     = "held"   // a guard or a person held it back, or it waits
	ActTaken     = "taken"  // orders were sent
	ActProved    = "proved" // and had their effect
)

// OpenVerdict stands for the verdict that nobody has given.
const OpenVerdict = "open"

// past is what is kept of an incident.
type past struct {
	incident.Incident
	entries   []ledger.Entry
	first     *seen // the alert with which it began; nil: it is not kept
	forgotten bool  // only the ledger knows of it
}

// ReadMonth reads the incidents that began in the month that begins then.
func ReadMonth(ctx context.Context, from Store, begin time.Time) (*Month, error) {
	rows, err := from.Incidents(ctx, time.Time{})
	if err != nil {
		return nil, err
	}
	within := func(at time.Time) bool { return !at.Before(begin) && at.Before(begin.AddDate(0, 1, 0)) }
	entries, damaged, loose := make(map[string][]ledger.Entry), 0, 0
	err = from.Ledger(ctx, 0, func(row ledger.Row) bool {
		switch e, err := row.Decode(); {
		case err != nil:
			damaged++
		case e.Incident != "":
			entries[e.Incident] = append(entries[e.Incident], e)
		case e.Kind == ledger.Planned && within(e.At):
			loose++
		}
		return true
	})
	if err != nil {
		return nil, err
	}
	var all []past
	for _, n := range rows {
		p := past{Incident: n, entries: entries[n.ID]}
		delete(entries, n.ID)
		if !within(n.Opened) {
			continue
		}
		if p.first, err = firstOf(ctx, from, n); err != nil {
			return nil, err
		}
		all = append(all, p)
	}
	forgotten := 0
	for id, history := range entries {
		if n := fromLedger(id, history); within(n.Opened) {
			forgotten++
			all = append(all, past{Incident: n, entries: history, forgotten: true})
		}
	}
	m := monthOf(begin, all)
	if len(rows) == 0 || begin.Before(rows[len(rows)-1].Last) {
		m.note("Incidents may be missing. The store deletes them after store.keep, and then only those count that the ledger names")
	}
	if forgotten > 0 {
		m.note("The store has deleted " + display.Count(forgotten, "incident") + " of these. The ledger still names them, and does not have all their times")
	}
	if loose > 0 {
		m.note(display.Count(loose, "response") + " belonged to no incident: enrich ledger show")
	}
	if damaged > 0 {
		m.note("The ledger is damaged, and some of it is missing here: enrich ledger verify")
	}
	return m, nil
}

func (m *Month) note(text string) { m.Notes = append(m.Notes, text) }

// firstOf finds the alert with which an incident began; nil: it is not kept, or not as it was.
func firstOf(ctx context.Context, from Store, n incident.Incident) (*seen, error) {
	rows, err := from.AlertsOf(ctx, n.ID, 1)
	if err != nil || len(rows) == 0 || rows[0].At.After(n.Opened) {
		return nil, err
	}
	s, err := decode(rows[0])
	if err != nil || s.in.Alert == nil {
		return nil, nil
	}
	return &s, nil
}

// monthOf puts a month together. It is pure.
func monthOf(begin time.Time, all []past) *Month {
	m := &Month{
		Month: begin.Format("2006-01"), Begin: begin, Incidents: []Handled{},
		Verdicts:  map[string]int{string(incident.Attack): 0, string(incident.FalseAlarm): 0, string(incident.Benign): 0, OpenVerdict: 0},
		Responses: map[string]int{NoResponse: 0, LeftToPeople: 0, HeldBack: 0, ActTaken: 0, ActProved: 0},
	}
	slices.SortFunc(all, func(a, b past) int {
		if order := a.Opened.Compare(b.Opened); order != 0 {
			return order
		}
		return slices.Compare([]byte(a.ID), []byte(b.ID))
	})
	for _, p := range all {
		if p.Highest < escalation.Notify && len(p.entries) == 0 {
			m.Lesser++
			continue
		}
		n := Handled{
			ID: p.ID, Cluster: p.Cluster, Name: p.Name, Asked: p.Highest, Begin: p.Opened.UTC(), Verdict: OpenVerdict, Response: responseTo(p.entries), Times: p.times(), Subject: p.Subject,
		}
		for _, e := range p.entries {
			if e.Kind == ledger.Closed {
				n.Verdict = e.Outcome
			}
		}
		m.Verdicts[n.Verdict]++
		m.Responses[n.Response]++
		m.Incidents = append(m.Incidents, n)
	}
	for _, step := range steps {
		m.Steps = append(m.Steps, paceOf(step, m.Incidents))
	}
	return m
}

// responseTo says how far responses to an incident have come.
func responseTo(entries []ledger.Entry) string {
	ranks := []string{NoResponse, LeftToPeople, HeldBack, ActTaken, ActProved}
	far := 0
	for _, e := range entries {
		rank := 0
		switch e.Kind {
		case ledger.Decided, ledger.Asked, ledger.Dropped:
			if rank = 2; e.Outcome == LeftToPeople {
				rank = 1
			}
		case ledger.Planned, ledger.Sent, ledger.Unproved:
			rank = 3
		case ledger.Proved:
			rank = 4
		default:
		}
		far = max(far, rank)
	}
	return ranks[far]
}

// between is nil where one of the times is not known, or where clocks disagree so much that the second comes first.
// Times of alerts are cut to milliseconds.
func between(since, until time.Time) *Span {
	since, until = since.Truncate(time.Millisecond), until.Truncate(time.Millisecond)
	if since.IsZero() || until.Before(since) {
		return nil
	}
	span := Span(until.Sub(since))
	return &span
}

// times says how long each step took. Of several of a kind the first one counts.
func (p past) times() map[string]*Span {
	took := map[string]*Span{ToDetect: nil, ToDecide: nil}
	if p.first != nil && p.first.in.Alert.Record != nil {
		request := p.first.in.Alert.Record.Time
		took[ToDetect] = between(request, p.first.in.Alert.Timestamp)
		if p.first.in.Again == nil { // else it is not kept when it was decided first
			took[ToDecide] = between(request, p.first.in.Now)
		}
	}
	begun := make(map[string]time.Time) // acts
	responds := false
	for _, e := range p.entries {
		if e.Kind == ledger.Planned || e.Kind == ledger.Proved {
			if act, _ := escalation.ParseAction(e.Action); act == escalation.Revoke || act == escalation.Disable {
				continue
			}
		}
		switch e.Kind {
		case ledger.Decided, ledger.Asked:
			if !responds {
				responds, took[ToDecide] = true, between(e.Happened, e.At)
			}
			if e.Act != "" {
				begun[e.Act] = e.At
			}
		case ledger.Answered:
			people := e.Outcome == event.ApprovalApproved || e.Outcome == event.ApprovalDenied
			if _, known := took[ToAnswer]; people && !known {
				took[ToAnswer] = between(begun[e.Act], e.At)
			}
		case ledger.Planned:
			if _, known := took[ToSeal]; !known {
				took[ToSeal] = nil // until it is proved
			}
		case ledger.Proved:
			if took[ToSeal] == nil {
				took[ToSeal] = between(begun[e.Act], e.At)
			}
		case ledger.Closed:
			since := p.Opened
			if p.forgotten {
				since = e.Happened
			}
			if _, known := took[ToClose]; !known {
				took[ToClose] = between(since, e.At)
			}
		default:
		}
	}
	return took
}

func paceOf(step string, all []Handled) Pace {
	p := Pace{Step: step}
	var known []Span
	for _, n := range all {
		span, had := n.Times[step]
		if had {
			p.Taken++
		}
		if span != nil {
			known = append(known, *span)
		}
	}
	slices.Sort(known)
	if p.Known = len(known); p.Known > 0 {
		median := (known[(p.Known-1)/2] + known[p.Known/2]) / 2
		p.Median, p.P95, p.Worst = &median, &known[(95*p.Known+99)/100-1], &known[p.Known-1]
	}
	return p
}
