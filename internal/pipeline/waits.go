package pipeline

import (
	"encoding/json"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/domain/observe"
	"custom-vault/internal/pipeline/screen"
	"custom-vault/internal/platform/report"
	"custom-vault/internal/store"
)

// What an alert waits for that was decided on.
const (
	awaitsIdentity = "identity"
	awaitsProof    = "proof"
	awaitsResponse = "response" // that is under way to end
)

// waits are alerts whose waiting the store has yet to learn of; without an alert: that it is over.
type waits map[alert.Key]waiting

// keptWait is what the store keeps of an alert that waits.
type keptWait struct {
	Alert     *alert.Alert        `json:"alert"`
	Verdict   screen.Verdict      `json:"verdict"`
	Identity  identity.Identity   `json:"identity"`
	Decision  escalation.Decision `json:"decision"`
	Subject   string              `json:"subject,omitempty"` // of its incident; empty: it has none
	Published bool                `json:"told"`              // by an event

	Seen   observe.Observations `json:"seen"`
	Recent [4]observe.Span      `json:"recent"` // what Seen's own JSON leaves out, and rules go by
	Usual  observe.Usual        `json:"usual"`
	New    observe.Novelty      `json:"new"`
	Shape  observe.Pattern      `json:"pattern"`
}

func kept(d *Decided) keptWait {
	k := keptWait{
		Alert: d.Alert, Verdict: d.Verdict, Identity: d.Identity, Decision: d.Decision, Published: d.Event != nil, Seen: d.Seen,
		Recent: [4]observe.Span{d.Seen.Last1m, d.Seen.Last5m, d.Seen.Last10m, d.Seen.Last1h}, Usual: d.Seen.Usual, New: d.Seen.New, Shape: d.Seen.Pattern,
	}
	if d.Incident != nil {
		k.Subject = d.Incident.Subject
	}
	return k
}

// takeUp makes of it what was decided on. While the daemon was down the alert grew older, and may be too old to act on.
func (p *Pipeline) takeUp(k *keptWait, now time.Time) Decided {
	var d Decided
	d.Alert, d.Verdict, d.Identity, d.Decision, d.Seen = k.Alert, k.Verdict, k.Identity, k.Decision, k.Seen
	d.Seen.Last1m, d.Seen.Last5m, d.Seen.Last10m, d.Seen.Last1h = k.Recent[0], k.Recent[1], k.Recent[2], k.Recent[3]
	d.Seen.Usual, d.Seen.New, d.Seen.Pattern = k.Usual, k.New, k.Shape
	d.Origin, d.Rule, d.Arrived = p.originOf(k.Alert), p.deps.Rules.MayAct(k.Alert, p.cfg.Declared.PlaceOf(k.Alert.Record)), now
	d.common = escalation.Note(p.windows, d.Cluster, k.Alert, p.accepted(now))
	d.addGoals()
	if k.Subject != "" {
		d.Incident = &incident.Incident{Cluster: d.Cluster, Subject: k.Subject}
	}
	if k.Published {
		d.Event = new(event.Event)
	}
	return d
}

// restoreWaits lets alerts wait on that waited when the process before ended. The first pipeline of a process does so
// when it begins to run: a later one is made while the one before still uses the memory.
func (p *Pipeline) restoreWaits() {
	all := p.restored
	if len(all) == 0 {
		return
	}
	p.restored = nil
	now := p.deps.Now()
	var over []store.Wait
	for _, wait := range all {
		var k keptWait
		err := json.Unmarshal([]byte(wait.Detail), &k)
		switch {
		case err != nil || k.Alert == nil || k.Alert.Record == nil:
			p.report(report.Failure("late: a waiting alert cannot be read from the store; it keeps its first answer", err, report.Fields{"key": wait.Key.String()}))
			over = append(over, wait)
		case wait.Awaits == awaitsIdentity:
			p.late.add(p.takeUp(&k, now), wait.Since)
		case wait.Awaits == awaitsResponse:
			p.left = append(p.left, p.takeUp(&k, now))
		case p.accepted(now).Hold(k.Alert.Timestamp):
			p.unproved = append(p.unproved, p.takeUp(&k, now))
		default: // too old to act on
			over = append(over, wait)
		}
	}
	p.late.restored() // the store knows them
	sortByEvidence(p.left)
	for _, wait := range over {
		switch wait.Awaits {
		case awaitsIdentity:
			p.late.changed.set(wait.Key, waiting{})
		case awaitsResponse:
			p.leaving.set(wait.Key, waiting{})
		default:
			p.proving.set(wait.Key, waiting{})
		}
	}
}

// addWaits tells the store what waits since the last commit, and what does not any more.
func (p *Pipeline) addWaits(j *job) {
	p.addChangedWaits(j, awaitsIdentity, p.late.takeChanged(j.commit.At))
	p.addChangedWaits(j, awaitsProof, p.proving)
	p.addChangedWaits(j, awaitsResponse, p.leaving)
	p.proving, p.leaving = nil, nil
}

func (p *Pipeline) addChangedWaits(j *job, awaits string, changed waits) {
	for key, w := range changed {
		wait := store.Wait{Key: key, Awaits: awaits, Since: w.since}
		if w.decided.Alert != nil {
			text, err := json.Marshal(kept(&w.decided))
			if err != nil {
				p.report(encodeFailure(&w.decided, err))
			}
			wait.Detail = string(text)
		}
		j.commit.Waits = append(j.commit.Waits, wait)
	}
}

// set notes that an alert waits, or with the zero value that it does not any more.
func (w *waits) set(key alert.Key, now waiting) {
	if *w == nil {
		*w = make(waits)
	}
	(*w)[key] = now
}
