package scan

import (
	"cmp"
	"errors"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/domain/coverage"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/incidentview"
	"custom-vault/internal/pipeline"
	"custom-vault/internal/pipeline/replay"
	"custom-vault/internal/wazuh/recorded"
)

// Report is what a scan has found. Its JSON form is a contract: fields are only ever added.
type Report struct {
	V          int            `json:"v" doc:"Version of this format: 1."`
	From       time.Time      `json:"from,omitzero" doc:"Time of the first record or alert."`
	To         time.Time      `json:"to,omitzero" doc:"Time of the last one."`
	Records    int            `json:"records" doc:"Number of audit records and other alerts about Vault. One that stands in two files counts once."`
	Rules      string         `json:"rules" doc:"Names of the sets and files of rules."`
	Incidents  []Incident     `json:"incidents" doc:"The incidents with a decision of notify or higher, the most severe first."`
	Overview   Overview       `json:"overview" doc:"Who uses this Vault."`
	Omitted    int            `json:"omitted,omitempty" doc:"Number of decisions that are not listed, because there are more than 10,000 incidents."`
	Unreadable int            `json:"unreadable,omitempty" doc:"Number of lines and files that could not be read."`
	Faults     []replay.Fault `json:"faults,omitempty" doc:"Each such file, and the first 100 such lines."`
	Disordered int            `json:"disordered,omitempty" doc:"Number of lines that could not be put in order, because there were too many."`
	TimedOut   int            `json:"timed_out,omitempty" doc:"How often a pattern of a Wazuh rule took too long for a record, and counted as no match."`

	Watched    []Watched       `json:"watched" doc:"Up to 100 observations, which would not have paged, the largest first."`
	AllWatched int             `json:"watched_total" doc:"Number of observations, counted up to 10,000."`
	Coverage   []coverage.Lack `json:"coverage" doc:"The signals that the log is missing."`

	Thefts int `json:"likely_thefts" doc:"Number of incidents whose type is a credential theft."`

	Hygiene Hygiene `json:"hygiene" doc:"The most widely read secrets, shared credentials, and what is unused."`
}

// Incident is what one actor did, from the first request that was worth watching.
type Incident struct {
	ID       string            `json:"id" doc:"Id of the incident, as in the decisions. Empty if the alerts name no actor."`
	Action   escalation.Action `json:"action" doc:"The highest action that would have followed: notify, revoke, disable or seal."`
	Severity int               `json:"severity" doc:"The highest severity of its decisions, 0 to 15."`
	Actor    string            `json:"actor" doc:"Name of the actor."`
	Subject  string            `json:"subject" doc:"Who acted: the entity, or else the accessor, or else the address."`
	From     time.Time         `json:"from" doc:"When it began."`
	To       time.Time         `json:"to" doc:"Time of its last decision of notify or higher."`
	Findings []Finding         `json:"findings" doc:"What each rule has found, the most severe first."`
	Signals  []string          `json:"signals,omitempty" doc:"Rules that had found something about the actor by the last new finding: names of the daemon's, and ids of Wazuh's."`
	Extent   string            `json:"extent,omitempty" doc:"The last strong anomaly of the actor, with its counts."`
	ExtentAt time.Time         `json:"extent_at,omitzero" doc:"Time of that anomaly."`
	Early    bool              `json:"early,omitempty" doc:"true: it began in the log's first two days, when nothing is learned yet."`

	View       incidentview.View `json:"view" doc:"The incident as every surface shows it: type, title, severity, evidence, exposed secrets and next steps."`
	Incomplete bool              `json:"incomplete,omitempty" doc:"true: the scan had no room for all of its alerts, so the view's totals are too low."`
}

// Finding is what one rule has led to in an incident.
type Finding struct {
	Action    escalation.Action `json:"action" doc:"notify, revoke, disable or seal."`
	Rule      string            `json:"rule" doc:"The rule that asked for it."`
	Times     int               `json:"times" doc:"Number of such decisions."`
	Time      time.Time         `json:"time" doc:"Time of the first one, which the other fields describe."`
	RequestID string            `json:"request_id,omitempty" doc:"Id of the request in Vault's audit record."`
	Operation string            `json:"operation,omitempty" doc:"Operation of the request."`
	Path      string            `json:"path,omitempty" doc:"Path of the request, with its namespace."`
	Address   string            `json:"address,omitempty" doc:"Where the request came from."`
	Reasons   []string          `json:"reasons" doc:"Why the rule asked for it."`
}

// maxIncidents bounds those that only notify. As many again may be kept that would have acted.
const maxIncidents = 10_000

const (
	strongDeed = 2 // as in baseline.Facts
	countsFrom = 8 // the severity from which a signal counts for a family
	earlyFor   = 48 * time.Hour
)

// tally gathers a report.
type tally struct {
	Report
	incidents map[string]*Incident
	census    *census
	watchlist *watchlist
	evidence  *evidence
	unread    error
}

func newTally() *tally {
	t := &tally{Report: Report{V: 1}, incidents: make(map[string]*Incident), census: newCensus(), watchlist: newWatchlist()}
	t.evidence = &evidence{dossiers: make(map[string]*dossier), onView: t.setView}
	return t
}

// setView keeps an incident's first view. Only a log whose time goes back gives it a second, of a few stragglers.
func (t *tally) setView(key string, view incidentview.View, incomplete bool) {
	switch n := t.incidents[key]; {
	case n == nil:
	case n.View.Title != "":
		n.Incomplete = true
	default:
		n.View = view
		n.Incomplete = incomplete
	}
}

// keyOf names a decision's incident. Decisions without one are grouped by actor and day.
func keyOf(d Decision) string { return cmp.Or(d.Incident, d.Actor+d.Time.Format(time.DateOnly)) }

func (t *tally) note(faults []recorded.Fault) {
	t.Unreadable, t.Faults = t.Unreadable+len(faults), replay.AddFaults(t.Faults, faults)
	if i := slices.IndexFunc(faults, func(f recorded.Fault) bool { return f.Rest }); i >= 0 && t.unread == nil {
		t.unread = errors.New(faults[i].String())
	}
}

// add takes a decision. It is not the first where the alert is decided again.
func (t *tally) add(d *pipeline.Decided, first bool) {
	if first {
		t.Records++
		t.census.add(d)
		t.watchlist.add(d)
		if at := d.Alert.Timestamp.UTC(); !at.IsZero() {
			if t.From.IsZero() || at.Before(t.From) {
				t.From = at
			}
			if at.After(t.To) {
				t.To = at
			}
		}
	}
	if d.Decision.Action >= escalation.Notify {
		t.addFinding(d)
	}
	t.evidence.add(d, first)
	if learned := d.Seen.Baseline; learned.Deed >= strongDeed && d.Incident != nil {
		if n := t.incidents[d.Incident.ID]; n != nil && n.Extent != string(learned.Why) {
			n.Extent, n.ExtentAt = string(learned.Why), escalation.EvidenceTime(d.Alert).UTC()
		}
	}
}

func (t *tally) addFinding(d *pipeline.Decided) {
	decision := decisionOf(d)
	key := keyOf(decision)
	n := t.incidents[key]
	if n == nil {
		if len(t.incidents) >= maxIncidents && decision.Action == escalation.Notify || len(t.incidents) >= 2*maxIncidents {
			t.Omitted++
			return
		}
		n = &Incident{ID: decision.Incident, Actor: decision.Actor, Subject: d.Seen.Subject, From: decision.Time}
		if d.Incident != nil && d.Incident.Opened.Before(n.From) {
			n.From = d.Incident.Opened.UTC()
		}
		t.incidents[key], n.Early = n, n.From.Sub(t.From) < earlyFor
	}
	n.Action, n.Severity = max(n.Action, decision.Action), max(n.Severity, d.Decision.Severity)
	if decision.Time.After(n.To) {
		n.To = decision.Time
	}
	if i := slices.IndexFunc(n.Findings, func(f Finding) bool { return f.Rule == decision.Rule && f.Action == decision.Action }); i >= 0 {
		n.Findings[i].Times++
		return
	}
	f := Finding{Action: decision.Action, Rule: decision.Rule, Times: 1, Time: decision.Time, RequestID: decision.RequestID, Reasons: decision.Reasons}
	if r := d.Alert.Record; r != nil {
		f.Operation, f.Path, f.Address = r.Operation, r.Namespace+r.Path, r.From()
	}
	n.Findings = append(n.Findings, f)
	for _, signal := range slices.Concat(d.Input.Past.Of(d.Cluster, d.Seen.Subject, decision.Time).Signals, d.Decision.Found) {
		if signal.Severity >= countsFrom && !slices.Contains(n.Signals, signal.Rule) {
			n.Signals = append(n.Signals, signal.Rule)
		}
	}
}

// report fails where there was nothing to decide about: that must not look like a quiet Vault.
func (t *tally) report() (Report, error) {
	r := t.Report
	if r.Records == 0 {
		text := "there is no audit record and no alert about Vault to scan"
		for _, f := range r.Faults {
			text += "\n" + f.String()
		}
		return r, errors.New(text)
	}
	t.evidence.finishAll(r.To)
	r.Watched, r.AllWatched = t.watchlist.report(t.incidents)
	r.Overview = t.census.overview()
	r.Incidents = make([]Incident, 0, len(t.incidents))
	for _, n := range t.incidents {
		slices.SortStableFunc(n.Findings, func(a, b Finding) int { return cmp.Compare(b.Action, a.Action) })
		r.Incidents = append(r.Incidents, *n)
		if n.View.Type.IsTheft() {
			r.Thefts++
		}
	}
	slices.SortFunc(r.Incidents, mostSevereFirst)
	return r, nil
}

func mostSevereFirst(a, b Incident) int {
	return cmp.Or(
		cmp.Compare(b.View.Severity, a.View.Severity), cmp.Compare(b.Action, a.Action),
		cmp.Compare(b.View.Totals.SecretsRead, a.View.Totals.SecretsRead), b.Severity-a.Severity,
		a.From.Compare(b.From), strings.Compare(a.ID+a.Actor, b.ID+b.Actor),
	)
}
