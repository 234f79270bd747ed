package detector

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/baseline"
	"custom-vault/internal/domain/endpoint"
	"custom-vault/internal/platform/display"
)

// Tracker counts what sessions do, and runs the detectors. It is not safe for concurrent use.
type Tracker struct {
	state
	answers map[string]*answers // by cluster

	// These are reused for each request, so that they need no allocation.
	input     Input
	reference baseline.Reference
}

// NewTracker returns a tracker that has seen nothing.
func NewTracker() *Tracker {
	return &Tracker{state: newState(), answers: make(map[string]*answers)}
}

// Result is what the tracker says about a request.
type Result struct {
	Findings Findings
	// The released facts baseline.* and session.baseline.*.
	Facts, SessionFacts baseline.Facts
}

// Observe judges a request, and then lets the baselines learn from it. Only the record of Vault's answer counts,
// unless the cluster sends none.
func (t *Tracker) Observe(baselines *baseline.Baselines, r Request) Result {
	record := r.Record
	if record.Cut {
		return Result{}
	}
	isAnswer := record.Type == "response" && record.Outcome() != alert.Asked
	counts := t.answersOf(r.Cluster).observe(isAnswer, record.Time)
	switch acting := record.Actor().Acting; {
	case acting == alert.ActingLogin && isAnswer:
		return Result{Findings: t.observeFailedLogin(baselines, r)}
	case acting != alert.ActingToken && acting != alert.ActingLoggedIn && acting != alert.ActingJWT:
		return Result{}
	case !counts:
		facts := baseline.Facts{Covers: baselines.Covers(r.Cluster, r.Subject) && !r.exemptFromBaseline()}
		return Result{Findings: t.standingFindings(baselines, r), Facts: facts, SessionFacts: facts}
	}
	return t.observeAnswer(baselines, r)
}

// standingFindings returns what the session had before a request that Vault has not answered yet, and changes nothing.
// Some requests, such as the removal of an audit device, leave no other record.
func (t *Tracker) standingFindings(baselines *baseline.Baselines, r Request) Findings {
	token, found := t.tokens.Peek(tokenKey(r.Cluster, tokenName(r.Record)))
	if !found {
		return nil
	}
	t.input = Input{Request: r, Token: token, Origin: baselines.OriginOf(r.Record, r.Network)}
	own, found := t.activities.Peek(sessionKey(&t.input))
	if !found || own.isOver(r.Record.Time) {
		return nil
	}
	return slices.Clone(own.Findings)
}

// tokenName tells tokens apart. A batch token has no accessor.
func tokenName(record *alert.Record) string {
	return cmp.Or(record.Actor().Accessor, record.Auth.ClientToken, record.ClientToken)
}

func (t *Tracker) observeAnswer(baselines *baseline.Baselines, r Request) Result {
	in := t.inputOf(baselines, r)
	now := r.Record.Time
	sum, _ := t.activityOf(identityKey(in), now, r.Reset)
	own, isFirst := t.activityOf(sessionKey(in), now, time.Time{})
	in.IsFirst = isFirst
	requestID := baseline.NameKey(r.Record.RequestID)
	isDuplicate := r.Record.RequestID != "" && requestID == sum.LastRequest
	sum.LastRequest = requestID

	var updated Findings
	if !isDuplicate {
		t.countLogin(in)
		t.countInto(own, in, false)
		t.countInto(sum, in, true)
		updated = runDetectors(in, own, sum)
	}
	result := Result{Findings: withStanding(updated, own.Findings)}
	routine := isRoutine(in, sum, result.Findings)
	result.Facts = releasedFacts(in, result.Findings, routine)
	result.SessionFacts = releasedFacts(in, result.Findings.Actionable(), routine)

	learn(in, own, sum, result)
	t.finishRequest(in, own)
	return result
}

// inputOf finds the token and the baselines of a request.
func (t *Tracker) inputOf(baselines *baseline.Baselines, r Request) *Input {
	record := r.Record
	actor := record.Actor()
	t.input = Input{
		Request: r, Endpoint: endpoint.Of(record), Denied: record.Outcome() == alert.Denied,
		Origin: baselines.OriginOf(record, r.Network), Baseline: &t.reference,
	}
	in := &t.input
	in.Token = t.tokenOf(r.Cluster, tokenName(record))
	in.Token.settleAt(in.Origin, in.isExposed())
	if actor.EntityID == "" && in.Token.Subject != "" {
		in.Subject = in.Token.Subject
	}
	t.reference = baselines.ReferenceFor(r.Cluster, in.Subject, record, in.Endpoint, in.Origin)
	return in
}

func (t *Tracker) countInto(a *Activity, in *Input, isSum bool) {
	in.Activity = a
	in.IsSum = isSum
	if !isSum {
		countMovement(in)
	}
	seenBefore := len(a.Seen)
	count(in)
	a.Last = in.Record.Time
	t.addSeen(len(a.Seen) - seenBefore)
}

// runDetectors returns the findings that the request has created or added to.
func runDetectors(in *Input, own, sum *Activity) (updated Findings) {
	for _, d := range all {
		in.Activity = own
		in.IsSum = false
		if !d.runsOn(in) {
			continue
		}
		found := d.run(in)
		if d.sums {
			in.Activity = sum
			in.IsSum = true
			if summed := d.run(in); summed.Confidence > max(found.Confidence, own.confidenceOf(d.Kind)) {
				updated = appendIfChanged(updated, in, sum, summed)
				own.updateQuietly(found)
				continue
			}
		}
		updated = appendIfChanged(updated, in, own, found)
	}
	return updated
}

// run calls the detector, and fills in what all findings have.
func (d *Detector) run(in *Input) Finding {
	f := d.detect(in)
	if f.Confidence == None {
		return Finding{}
	}
	f.Kind = d.Kind
	f.Detail = clipDetail(f.Detail)
	f.First = in.Record.Time
	f.Last = in.Record.Time
	if in.IsSum || f.isAboutOrigin() {
		f.AlertOnly = true
	} else {
		f.Session = in.Session
	}
	return f
}

// appendIfChanged keeps a detector's result in an activity, and appends it to updated if the request has changed it.
func appendIfChanged(updated Findings, in *Input, a *Activity, found Finding) Findings {
	if found.Confidence == None {
		return updated
	}
	if found.isAboutOrigin() {
		return appendIfNews(updated, in.Logins, found)
	}
	current, changed := a.update(found)
	if !changed {
		return updated
	}
	current.Updated = true
	if current.Confidence >= Medium {
		current = recordAlarm(in, a, current)
	}
	return append(updated, current)
}

// recordAlarm compares a finding that pages with those that the identity was reported for.
func recordAlarm(in *Input, a *Activity, f Finding) Finding {
	recurrence := in.Baseline.RecordAlarm(baseline.Alarm{
		Kind: string(f.Kind), Rank: int(f.Confidence), Size: f.Observed,
		AboutOrigin: f.Category() == Credential, Excused: f.AlertOnly && f.Session != 0,
	})
	f.Escalates = recurrence == baseline.FirstTime
	f.Repeats = recurrence == baseline.EarlierDay
	if f.Repeats && in.Baseline.IsExcused(string(f.Kind)) { // a new task goes on
		f.AlertOnly = true
	}
	kept := &a.Findings[a.Findings.indexOf(f.Kind)]
	kept.Repeats = f.Repeats
	kept.AlertOnly = f.AlertOnly
	return f
}

func appendIfNews(updated Findings, logins *Logins, found Finding) Findings {
	if !logins.report(found) {
		return updated
	}
	found.Updated = true
	found.Escalates = found.Confidence >= Medium
	return append(updated, found)
}

// withStanding adds the session's earlier findings to those that the request has updated.
func withStanding(updated, standing Findings) Findings {
	for _, f := range standing {
		isListed := slices.ContainsFunc(updated, func(u Finding) bool { return u.Kind == f.Kind && u.Session == f.Session })
		if !isListed {
			updated = append(updated, f)
		}
	}
	return updated
}

func learn(in *Input, own, sum *Activity, result Result) {
	pages := slices.ContainsFunc(result.Findings, func(f Finding) bool { return f.Confidence >= Medium })
	sum.Watched = sum.Watched || pages
	in.Baseline.Learn(baseline.Observation{
		Amount:       sum.Amount(in.Baseline.Activity),
		SessionReads: own.Reads.Secrets,
		TokenMoved:   own.Abrupt || own.Alternations > 0 || (in.Baseline.Machine && in.Token.IsAway(in.Origin)),
		Policy:       writtenPolicy(in),
		Crawling:     in.Baseline.Machine && own.Search.Folders > 0,
		Routine:      result.Facts.Routine,
		Suspicious:   isSuspicious(result.Findings),
	})
}

// isSuspicious reports whether findings show more than a move would. The first services that move must not hold back
// what the site learns about the move.
func isSuspicious(findings Findings) bool {
	return slices.ContainsFunc(findings, func(f Finding) bool {
		if f.Category() == Credential {
			return f.Confidence == High
		}
		return f.Confidence >= Medium
	})
}

// finishRequest notes what the request means for its token, and for later logins.
func (t *Tracker) finishRequest(in *Input, own *Activity) {
	record := in.Record
	if !in.Token.IsAway(in.Origin) {
		in.Token.AtHome = record.Time
	}
	if in.Endpoint.Verb == endpoint.Mint && !in.Denied {
		in.Token.HasMinted = true
	}
	in.Token.Dormant = max(in.Token.Dormant, own.confidenceOf(dormantToken.Kind))
	if child := record.Response.AuthAccessor; child != "" && record.CreatesToken() {
		t.tokens.Add(tokenKey(in.Cluster, child), in.Token.child(strings.Clone(in.Subject), in.Origin))
	}
	if in.Logins != nil {
		in.Logins.forgive(loginName(record))
		t.keepLogins(in)
	}
}

// countLogin sets in.Logins for a successful login.
func (t *Tracker) countLogin(in *Input) {
	if in.Record.Actor().Acting != alert.ActingLoggedIn {
		return
	}
	in.Logins = t.loginsOf(in)
	usual := in.Baseline
	if usual.Machine && usual.HasOwnHistory() && usual.IsFirstUseOfClient() {
		in.Logins.Identities = addAttempt(in.Logins.Identities, in.Subject, in.Record.Time)
	}
}

// observeFailedLogin has no identity, and so no baseline: only the origin is known.
func (t *Tracker) observeFailedLogin(baselines *baseline.Baselines, r Request) Findings {
	name := loginName(r.Record)
	if name == "" || r.Record.Outcome() == alert.Done { // a login that waits for its second factor has not failed
		return nil
	}
	t.input = Input{Request: r, Denied: true, Origin: baselines.OriginOf(r.Record, r.Network)}
	in := &t.input
	in.Logins = t.loginsOf(in)
	in.Logins.Failed = addAttempt(in.Logins.Failed, name, r.Record.Time)
	defer t.keepLogins(in)

	found := passwordGuessing.run(in)
	if found.Confidence == None {
		return nil
	}
	return appendIfNews(nil, in.Logins, found)
}

// clipDetail also frees the alert that a text was cut from.
func clipDetail(text string) string { return strings.Clone(display.Clip(text, maxDetail)) }
