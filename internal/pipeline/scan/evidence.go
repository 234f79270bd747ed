package scan

import (
	"slices"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/declared"
	"custom-vault/internal/domain/detector"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/domain/incidentview"
	"custom-vault/internal/pipeline"
	"custom-vault/internal/store"
	"custom-vault/internal/vaultlookup"
)

// Bounds on the alerts that a scan holds for its views.
const (
	maxRecent   = 4096   // outside incidents, as the lead-up of one that has yet to begin
	maxObserved = 10_000 // in all, beyond which observations get no more
	maxOrdinary = 30_000 // in all, beyond which only alerts that page are held
	maxHeldAll  = 40_000
)

// sighting is an alert as the store would keep it: an ordinary one is only a brief.
type sighting struct {
	alert    *alert.Alert
	subject  string
	place    declared.Place
	login    *identity.Login
	findings detector.Findings
	whole    *incidentview.Alert // nil: it is ordinary
	before   bool                // it precedes its incident
}

func sightingOf(d *pipeline.Decided) sighting {
	s := sighting{alert: d.Alert, subject: d.Seen.Subject, place: d.Input.Place, login: d.Identity.Login, findings: d.Seen.Findings}
	if d.Decision.Wanted >= escalation.Watch || d.Alert.Record == nil {
		s.whole = &incidentview.Alert{Input: d.Input, Decision: d.Decision}
		s.whole.Input.Past = nil // it is the pipeline's live memory
	}
	return s
}

func (s *sighting) restore() incidentview.Alert {
	if s.whole != nil {
		return *s.whole
	}
	in := escalation.Input{Alert: s.alert, Identity: vaultlookup.FromRecord(s.alert), Place: s.place, Now: s.alert.Timestamp}
	in.Identity.Login = s.login
	in.Seen.Subject = s.subject
	in.Seen.Findings = s.findings
	return incidentview.Alert{Input: in, Before: s.before}
}

// dossier holds the alerts of an incident that can still grow.
type dossier struct {
	incident   incident.Incident
	alerts     []sighting
	incomplete bool
}

// evidence gathers the alerts of each incident, and hands its view over when it has ended.
type evidence struct {
	dossiers map[string]*dossier
	held     int        // alerts in them
	recent   []sighting // the oldest first
	swept    time.Time
	onView   func(key string, view incidentview.View, incomplete bool)
}

// add takes a decision. It is not the first if the alert is decided again.
func (e *evidence) add(d *pipeline.Decided, first bool) {
	now := d.Alert.Timestamp
	if now.Sub(e.swept).Abs() >= incident.Idle {
		e.sweep(now)
	}
	switch {
	case d.Incident != nil:
		file := e.dossierOf(d.Incident.ID, d)
		file.incident = *d.Incident
		e.hold(file, d, first)
	case d.Decision.Action >= escalation.Notify: // it has no subject
		file := e.dossierOf(keyOf(decisionOf(d)), d)
		file.joinUnattributed(d)
		e.hold(file, d, first)
	case first && d.Alert.Record != nil && d.Seen.Subject != "":
		e.remember(d)
	}
}

func (f *dossier) joinUnattributed(d *pipeline.Decided) {
	n := &f.incident
	if n.Opened.IsZero() {
		n.Opened = d.Alert.Timestamp
	}
	n.Cluster = d.Cluster
	n.Name = decisionOf(d).Actor
	n.Last = d.Alert.Timestamp
	n.Grave = n.Last
	n.Highest = max(n.Highest, d.Decision.Wanted)
	n.Alerts++
	n.Grade(incident.Sighting{Decision: d.Decision, Type: incident.Classify(&d.Input, &d.Decision)})
}

// remember keeps the last hour's ordinary requests. A detector fires only after some of an attack's requests.
func (e *evidence) remember(d *pipeline.Decided) {
	for len(e.recent) >= maxRecent || (len(e.recent) > 0 && d.Alert.Timestamp.Sub(e.recent[0].alert.Timestamp) > store.LookBack) {
		e.recent[0] = sighting{}
		e.recent = e.recent[1:]
	}
	e.recent = append(e.recent, sightingOf(d))
}

// dossierOf returns the dossier of an incident. A new one begins with the subject's recent requests.
func (e *evidence) dossierOf(key string, d *pipeline.Decided) *dossier {
	if file := e.dossiers[key]; file != nil {
		return file
	}
	file := new(dossier)
	e.dossiers[key] = file
	if !e.hasRoom(d) {
		return file
	}
	for i := len(e.recent) - 1; i >= 0 && len(file.alerts) < store.MaxBefore; i-- {
		if s := &e.recent[i]; s.subject == d.Seen.Subject && d.Alert.Timestamp.Sub(s.alert.Timestamp) <= store.LookBack {
			file.alerts = append(file.alerts, *s)
			file.alerts[len(file.alerts)-1].before = true
		}
	}
	slices.Reverse(file.alerts)
	e.held += len(file.alerts)
	return file
}

func (e *evidence) hasRoom(d *pipeline.Decided) bool {
	switch {
	case d.Decision.Action >= escalation.Notify:
		return e.held < maxHeldAll
	case d.Incident.Highest >= escalation.Notify:
		return e.held < maxOrdinary
	}
	return e.held < maxObserved
}

func (e *evidence) hold(file *dossier, d *pipeline.Decided, first bool) {
	if !first {
		for i := len(file.alerts) - 1; i >= 0; i-- {
			if file.alerts[i].alert.Key == d.Alert.Key {
				file.alerts[i] = sightingOf(d)
				return
			}
		}
	}
	if d.Decision.Wanted < escalation.Watch && !file.incident.Keeps(d.Alert.Timestamp) {
		return
	}
	if !e.hasRoom(d) {
		file.incomplete = true
		return
	}
	file.alerts = append(file.alerts, sightingOf(d))
	e.held++
}

// sweep ends the incidents that no further alert can join.
func (e *evidence) sweep(now time.Time) {
	e.swept = now
	for key, file := range e.dossiers {
		if !file.incident.Open(now) && !file.incident.AwaitsVerdict(now) {
			e.finish(key, now)
		}
	}
}

func (e *evidence) finishAll(now time.Time) {
	for key := range e.dossiers {
		e.finish(key, now)
	}
}

func (e *evidence) finish(key string, now time.Time) {
	file := e.dossiers[key]
	delete(e.dossiers, key)
	e.held -= len(file.alerts)
	if file.incident.Highest < escalation.Notify {
		return
	}
	facts := incidentview.Facts{Incident: file.incident, Alerts: make([]incidentview.Alert, len(file.alerts)), Now: now, Replayed: true}
	slices.SortStableFunc(file.alerts, func(a, b sighting) int {
		return escalation.EvidenceTime(a.alert).Compare(escalation.EvidenceTime(b.alert))
	})
	for i := range file.alerts {
		facts.Alerts[i] = file.alerts[i].restore()
	}
	e.onView(key, incidentview.Build(facts), file.incomplete)
}
